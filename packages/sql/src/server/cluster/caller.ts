import { type Client, type Operation, type Producer, succeeded } from '@ottla/client'
import { findSecretTopic, findServiceTopic, type ServiceTopic, serviceTopicNamed } from '@ottla/client/service-topics'
import { RecentMap } from '@ottla/platform'
import type { RegistryClient } from '@ottla/serdes'
import { fetchSubjects } from '../../formats/registry-schemas.ts'
import { ServiceError } from '../service-error.ts'
import type { SqlSettings } from '../settings/sql-settings.ts'

/** The user who sent a request. The brokers apply the user's ACLs to everything that `client` does. */
export interface SqlCaller {
  readonly client: Client
  /** The `Authorization` header that is passed on to other servers and to Connect. */
  readonly authorization: string | undefined
  withProducer<T>(work: (producer: Producer) => Promise<T>): Promise<T>
}

interface Granted {
  readonly operations: readonly Operation[]
  readonly untilMs: number
}

const TOPICS_KEPT = { sizeMax: 1000, idleMsMax: 600_000 }

/**
 * Checks a user's ACLs before the server acts for the user with its own login, as it does to run a persistent query or
 * to read a state store.
 */
export class Permissions {
  readonly #isEnforced: boolean
  readonly #validMs: number
  readonly #readOnlyTopics: readonly RegExp[]
  readonly #allowsSecrets: boolean
  readonly #granted = new WeakMap<SqlCaller, RecentMap<Granted>>()

  /** `isEnforced` is false if all callers share the server's login. */
  constructor(settings: SqlSettings, isEnforced: boolean) {
    this.#isEnforced = isEnforced
    this.#validMs = settings.get('ksql.authorization.cache.expiry.time.secs') * 1000
    this.#readOnlyTopics = compileTopicPatterns(settings, 'ksql.readonly.topics')
    this.#allowsSecrets = settings.get('ksql.secret.topics.readable')
  }

  /** Throws unless the user may perform the operation on the topic. */
  async require(
    caller: SqlCaller,
    operation: 'read' | 'write' | 'delete',
    topic: string,
    check: 'allows' | 'allowsOrIsMissing' = 'allows',
  ): Promise<void> {
    if (operation !== 'read') this.checkChangeable(topic)
    // Every query passes here, so only the name is checked. Ending an old query uses the other check, and stays possible.
    if (operation === 'read' && check === 'allows' && !this.#allowsSecrets)
      rejectSecrets(topic, serviceTopicNamed(topic))
    const service = operation === 'delete' ? await findServiceTopic(caller.client, topic) : undefined
    if (service !== undefined && !service.isLog) {
      throw new ServiceError('badStatement', `The topic ${topic} cannot be deleted, because it holds ${service.holds}.`)
    }
    if (await this[check](caller, operation, topic)) return
    throw new ServiceError(
      'deniedByKafka',
      `The brokers' ACLs do not allow this user to ${operation} the topic ${topic}.`,
    )
  }

  /** Throws unless the user may write the topic, or create it if it is missing. It creates nothing. */
  async requireOutput(caller: SqlCaller, topic: string): Promise<void> {
    await this.require(caller, 'write', topic, 'allowsOrIsMissing')
    if (await this.allows(caller, 'write', topic)) return
    const [outcome] = await caller.client.admin.topics.create([{ name: topic }], { validateOnly: true })
    if (outcome?.error?.errorName === 'TOPIC_AUTHORIZATION_FAILED')
      throw new ServiceError('deniedByKafka', `The brokers' ACLs do not allow this user to create the topic ${topic}.`)
  }

  /** Throws if the topic holds the secrets of a service, whatever its name, unless the operator allows that. */
  async requireNoSecrets(caller: Pick<SqlCaller, 'client'>, topic: string): Promise<void> {
    if (!this.#allowsSecrets) rejectSecrets(topic, await findSecretTopic(caller.client, topic))
  }

  /** Applies the registry's rule, because the server reads schemas with its own login: a subject needs Describe on its topic. */
  async allowsSubject(caller: SqlCaller, subject: string): Promise<boolean> {
    const topic = subject.replace(/-(key|value)$/, '')
    return (
      !this.#isEnforced || (/^[\w.-]{1,249}$/.test(topic) && (await this.allowsOrIsMissing(caller, 'describe', topic)))
    )
  }

  /** Returns those of the topics that the user may describe. One request covers all that are not cached. */
  async filterDescribable(caller: SqlCaller, topics: Iterable<string>): Promise<Set<string>> {
    const allowed = new Set(topics)
    const unknown = [...allowed].filter((topic) => !this.isKnownToAllow(caller, 'describe', topic))
    const found = unknown.length === 0 ? [] : await this.#lookUpAll(caller, unknown)
    for (const [index, operations] of found.entries())
      if (operations?.includes('describe') === false) allowed.delete(unknown[index]!)
    return allowed
  }

  async allowsDescribing(caller: SqlCaller, topics: readonly string[]): Promise<boolean> {
    const allowed = await this.filterDescribable(caller, topics)
    return topics.every((topic) => allowed.has(topic))
  }

  async allowsSchema(caller: SqlCaller, registry: RegistryClient | undefined, id: number): Promise<boolean> {
    if (!this.#isEnforced || registry === undefined) return true
    for (const subject of await fetchSubjects(registry, id)) if (await this.allowsSubject(caller, subject)) return true
    return false
  }

  /** Throws if the operator has made a topic read-only. */
  checkChangeable(topic: string): void {
    if (!this.#readOnlyTopics.some((pattern) => pattern.test(topic))) return
    throw new ServiceError('badStatement', `The topic ${topic} is read-only, because it matches ksql.readonly.topics.`)
  }

  /** Returns true if the operation is allowed without asking the brokers. A denial is never cached, so a new ACL applies at once. */
  isKnownToAllow(caller: SqlCaller, operation: Operation, topic: string): boolean {
    if (!this.#isEnforced) return true
    const nowMs = caller.client.clock.monotonicMs()
    const granted = this.#granted.get(caller)?.get(topic, nowMs)
    return granted !== undefined && nowMs < granted.untilMs && granted.operations.includes(operation)
  }

  async allows(caller: SqlCaller, operation: Operation, topic: string): Promise<boolean> {
    if (this.isKnownToAllow(caller, operation, topic)) return true
    return (await this.#lookUp(caller, topic))?.includes(operation) === true
  }

  /**
   * Like `allows`, but also true if the user can see that the topic does not exist. Such a topic has no data to protect.
   * Both facts come from one response, because another server may create the topic between two requests.
   */
  async allowsOrIsMissing(caller: SqlCaller, operation: Operation, topic: string): Promise<boolean> {
    if (this.isKnownToAllow(caller, operation, topic)) return true
    return (await this.#lookUp(caller, topic))?.includes(operation) ?? true
  }

  /** Fetches and caches the operations that the user may perform. Returns undefined if the topic does not exist. */
  async #lookUp(caller: SqlCaller, topic: string): Promise<readonly Operation[] | undefined> {
    return (await this.#lookUpAll(caller, [topic]))[0]
  }

  async #lookUpAll(caller: SqlCaller, topics: readonly string[]): Promise<(readonly Operation[] | undefined)[]> {
    const nowMs = caller.client.clock.monotonicMs()
    const known = this.#granted.get(caller) ?? new RecentMap<Granted>(TOPICS_KEPT)
    this.#granted.set(caller, known)
    const outcomes = await caller.client.admin.topics.describe(topics, { includeAuthorizedOperations: true })
    return outcomes.map((outcome, index) => {
      const operations = operationsOf(outcome)
      known.set(topics[index]!, { operations: operations ?? [], untilMs: nowMs + this.#validMs }, nowMs)
      return operations
    })
  }
}

function rejectSecrets(topic: string, service: ServiceTopic | undefined): void {
  if (!service?.hasSecrets) return
  throw new ServiceError(
    'badStatement',
    `The topic ${topic} holds ${service.holds}. It can only be read if the server sets ksql.secret.topics.readable=true.`,
  )
}

type TopicOutcome = Awaited<ReturnType<Client['admin']['topics']['describe']>>[number]

function operationsOf(outcome: TopicOutcome): readonly Operation[] | undefined {
  const errorName = outcome.error?.errorName
  if (errorName === 'UNKNOWN_TOPIC_OR_PARTITION') return undefined
  return errorName === 'TOPIC_AUTHORIZATION_FAILED' ? [] : (succeeded([outcome])[0]?.authorizedOperations ?? [])
}

export function compileTopicPatterns(
  settings: SqlSettings,
  name: 'ksql.readonly.topics' | 'ksql.hidden.topics',
): RegExp[] {
  return settings.get(name).map((pattern) => new RegExp(`^(?:${pattern})$`))
}
