import type { Client } from '../../client.ts'
import type { Connection } from '../../connection/connection.ts'
import type { CoreLink } from '../core-link.ts'
import { KafkaJSConnectionError, KafkaJSNonRetriableError, KafkaJSRequestTimeoutError } from '../errors.ts'
import { exceeded, withCodeOfCause } from '../retry.ts'

/** Error types that clear up when an election completes or a coordinator has loaded its groups. */
const transientTypes = new Set([
  ...['NOT_CONTROLLER', 'LEADER_NOT_AVAILABLE', 'NOT_LEADER_FOR_PARTITION'],
  ...['NOT_COORDINATOR_FOR_GROUP', 'GROUP_COORDINATOR_NOT_AVAILABLE', 'GROUP_LOAD_IN_PROGRESS'],
])

function isTransient(error: Error & { readonly type?: string }): boolean {
  if (error instanceof KafkaJSConnectionError || error instanceof KafkaJSRequestTimeoutError) return true
  return transientTypes.has(error.type ?? '')
}

function isUnknownTopic(error: Error & { readonly type?: string }): boolean {
  return error.type === 'UNKNOWN_TOPIC_OR_PARTITION'
}

/** The retry and routing logic that the admin's methods share. */
export class AdminContext {
  readonly #link: CoreLink

  constructor(link: CoreLink) {
    this.#link = link
  }

  /** Runs an attempt, and retries it after connection failures and transient broker errors. */
  retrying<T>(attempt: (client: Client) => Promise<T>): Promise<T> {
    return this.#link.retrying(attempt, isTransient)
  }

  /** Like `retrying`, and also while the topic is unknown, because another client may be creating it. */
  async awaitingTopic<T>(attempt: (client: Client) => Promise<T>): Promise<T> {
    try {
      return await this.#link.retrying(attempt, (error) => isTransient(error) || isUnknownTopic(error))
    } catch (error) {
      throw withCodeOfCause(error)
    }
  }

  /** Returns the error that KafkaJS's retries end with if a topic is unknown. Returns other errors unchanged. */
  withoutAwaitingTopic(error: Error): Error {
    return isUnknownTopic(error) ? withCodeOfCause(exceeded(error, this.#link.retry)) : error
  }

  /** Like `retrying`, on a connection to the controller, or to any broker if the controller is unknown. */
  atController<T>(attempt: (controller: Connection, client: Client) => Promise<T>): Promise<T> {
    return this.retrying(async (client) => {
      await client.metadata.refresh(await client.anyConnection(), [])
      const { controllerId, brokers } = client.cluster.metadata
      const isKnown = brokers.has(controllerId)
      return attempt(isKnown ? await client.connectionTo(controllerId) : await client.anyConnection(), client)
    })
  }
}

/** Throws a `KafkaJSNonRetriableError` with this message if an argument check fails. */
export function checkArgument(isRight: boolean, text: string): asserts isRight {
  if (!isRight) throw new KafkaJSNonRetriableError(text)
}

/** Checks that `entries` is an array of distinct topics. `noun` is the name of the array in messages. */
export function checkTopics(entries: unknown, noun = 'topics'): void {
  checkArgument(Array.isArray(entries), `Invalid ${noun} array ${entries}`)
  const names = entries.map((entry: { readonly topic?: unknown }) => entry?.topic)
  checkArgument(
    names.every((name) => typeof name === 'string'),
    `Invalid ${noun} array, the topic names have to be a valid string`,
  )
  checkArgument(
    new Set(names).size === names.length,
    `Invalid ${noun} array, it cannot have multiple entries for the same topic`,
  )
}

/** Throws with the message for the first entry that is not valid. */
export function checkEach<Entry>(
  entries: readonly Entry[],
  isValid: (entry: Entry) => boolean,
  describe: (entry: Entry) => string,
): void {
  for (const entry of entries) if (!isValid(entry)) throw new KafkaJSNonRetriableError(describe(entry))
}
