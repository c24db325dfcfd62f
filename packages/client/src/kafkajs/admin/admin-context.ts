import type { Client } from '../../client.ts'
import type { Connection } from '../../connection/connection.ts'
import type { CoreLink } from '../core-link.ts'
import { KafkaJSConnectionError, KafkaJSNonRetriableError, KafkaJSRequestTimeoutError } from '../errors.ts'

/** Answers that are others a moment later, when an election is over or a coordinator has loaded its groups. */
const passing = new Set([
  ...['NOT_CONTROLLER', 'LEADER_NOT_AVAILABLE', 'NOT_LEADER_FOR_PARTITION'],
  ...['NOT_COORDINATOR_FOR_GROUP', 'GROUP_COORDINATOR_NOT_AVAILABLE', 'GROUP_LOAD_IN_PROGRESS'],
])

function isPassing(error: Error & { readonly type?: string }): boolean {
  if (error instanceof KafkaJSConnectionError || error instanceof KafkaJSRequestTimeoutError) return true
  return passing.has(error.type ?? '')
}

/** What the methods of an admin share. */
export class AdminContext {
  readonly #link: CoreLink

  constructor(link: CoreLink) {
    this.#link = link
  }

  /** Runs an attempt again while brokers cannot be reached, or are busy with themselves. */
  retrying<T>(attempt: (client: Client) => Promise<T>): Promise<T> {
    return this.#link.retrying(attempt, isPassing)
  }

  /** The same for what only the controller does, unless brokers hand it on. */
  atController<T>(attempt: (controller: Connection, client: Client) => Promise<T>): Promise<T> {
    return this.retrying(async (client) => {
      await client.metadata.refresh(await client.anyConnection(), [])
      const { controllerId, brokers } = client.cluster.metadata
      const isKnown = brokers.has(controllerId)
      return attempt(isKnown ? await client.connectionTo(controllerId) : await client.anyConnection(), client)
    })
  }
}

/** Names what is wrong with an argument. */
export function demand(isRight: boolean, text: string): asserts isRight {
  if (!isRight) throw new KafkaJSNonRetriableError(text)
}

/** Checks that `entries` is an array in which each entry names another topic. `noun` is the name of the array in messages. */
export function demandTopics(entries: unknown, noun = 'topics'): void {
  demand(Array.isArray(entries), `Invalid ${noun} array ${entries}`)
  const names = entries.map((entry: { readonly topic?: unknown }) => entry?.topic)
  demand(
    names.every((name) => typeof name === 'string'),
    `Invalid ${noun} array, the topic names have to be a valid string`,
  )
  demand(
    new Set(names).size === names.length,
    `Invalid ${noun} array, it cannot have multiple entries for the same topic`,
  )
}

/** Throws with the message for the first entry that is not valid. */
export function demandEach<Entry>(
  entries: readonly Entry[],
  isValid: (entry: Entry) => boolean,
  describe: (entry: Entry) => string,
): void {
  for (const entry of entries) if (!isValid(entry)) throw new KafkaJSNonRetriableError(describe(entry))
}
