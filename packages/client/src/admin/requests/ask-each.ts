import { type ErrorName, KafkaError } from '@ottla/protocol'
import type { Connection } from '../../connection/connection.ts'
import { ConnectionError } from '../../connection/connection-error.ts'
import type { TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { type CoordinatorKind, findCoordinators, goneCoordinator } from '../../coordinator.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import type { Router } from '../../routing.ts'

/** The target of a request: a broker id, or `any` broker. */
export type Place = number | 'any'

export interface Asking<Item, Value> {
  /**
   * Returns the target broker of each item, or an error if there is none. Called before every attempt; `attempt` starts
   * at 0.
   */
  place(items: readonly Item[], attempt: number): Promise<readonly (Place | KafkaError)[]>
  /**
   * Sends one request for `items` to the broker `place`. Returns the results in item order, with `undefined` for items
   * that the response omits.
   */
  ask(
    connection: Connection,
    items: readonly Item[],
    place: Place,
  ): Promise<readonly (Value | KafkaError | undefined)[]>
  /**
   * Whether `place` looks up partition leaders. A leader that does not know its partition is then asked again, because it
   * may learn of a new topic later than the broker that named it.
   */
  readonly asksLeaders?: boolean
}

/**
 * Transient errors, which a retry on the same or another broker can resolve. Other errors that Kafka marks as retriable
 * are omitted on purpose: an unknown topic is far more often the caller's mistake than a topic that is being created.
 */
const transientErrors: ReadonlySet<ErrorName> = new Set<ErrorName>([
  ...(['NOT_CONTROLLER', 'THROTTLING_QUOTA_EXCEEDED', 'NETWORK_EXCEPTION'] as const),
  ...([
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'CONCURRENT_TRANSACTIONS',
  ] as const),
  ...(['NOT_LEADER_OR_FOLLOWER', 'LEADER_NOT_AVAILABLE', 'FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH'] as const),
  ...(['OFFSET_NOT_AVAILABLE', 'KAFKA_STORAGE_ERROR'] as const),
])

export function isTransientError(error: unknown): boolean {
  return error instanceof KafkaError && transientErrors.has(error.errorName)
}

/**
 * Groups items by target broker, sends the requests in parallel, and retries the items that fail with a transient
 * error. Returns a value or an error for each item, in item order. Rejects only if no broker responds at all.
 */
export async function askEach<Item, Value>(
  router: Router,
  items: readonly Item[],
  { place, ask, asksLeaders }: Asking<Item, Value>,
): Promise<(Value | KafkaError)[]> {
  checkArray(items)
  const results = new Map<number, Value | KafkaError>()
  let open = items.map((_item, index) => index)
  let attempt = 0
  /** The last transient error among the items that still need a retry; `undefined` if no item needs one. */
  let transientError: KafkaError | undefined

  const tryOnce = async () => {
    transientError = undefined
    if (open.length === 0) return
    const itemsOf = (indexes: readonly number[]) => indexes.map((index) => items[index]!)
    const places = await place(itemsOf(open), attempt++)
    const groups = new Map<Place, number[]>()
    open.forEach((index, position) => {
      const found = places[position]!
      if (found instanceof KafkaError) results.set(index, found)
      else if (groups.has(found)) groups.get(found)!.push(index)
      else groups.set(found, [index])
    })
    const askGroup = async ([target, indexes]: [Place, number[]]) => {
      const answers = await askAt(router, target, (connection) => ask(connection, itemsOf(indexes), target))
      indexes.forEach((index, position) => {
        results.set(index, answers instanceof KafkaError ? answers : (answers[position] ?? missingResultError()))
      })
    }
    await Promise.all([...groups].map(askGroup))
    open = open.filter((index, position) => {
      const result = results.get(index)
      if (!(result instanceof KafkaError)) return false
      const isFromLeader = asksLeaders && result !== places[position]
      const isLeaderBehind = isFromLeader && result.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
      if (!isLeaderBehind && !isTransientError(result)) return false
      transientError = result
      return true
    })
    if (transientError !== undefined) throw transientError
  }

  try {
    await router.retrying(tryOnce)
  } catch (error) {
    // The retry time has run out. The remaining items keep their last errors.
    if (error !== transientError) throw error
  }
  return items.map((_item, index) => results.get(index)!)
}

function missingResultError(): KafkaError {
  return new KafkaError('UNKNOWN_SERVER_ERROR', "the broker's response has no result for this item")
}

/** Returns one broker's response, or an error that applies to all items sent to that broker. */
async function askAt<T>(
  router: Router,
  target: Place,
  ask: (connection: Connection) => Promise<T>,
): Promise<T | KafkaError> {
  try {
    return await ask(target === 'any' ? await router.anyConnection() : await router.connectionTo(target))
  } catch (error) {
    if (error instanceof KafkaError) return error
    if (target === 'any' || !(error instanceof ConnectionError) || !isRetriableError(error)) throw error
    return new KafkaError('NETWORK_EXCEPTION', `broker ${target}: ${error.message}`, { cause: error })
  }
}

/** Routes requests that any broker can serve. */
export async function atAny(items: readonly unknown[]): Promise<Place[]> {
  return items.map(() => 'any')
}

/**
 * Routes controller requests. The first attempt goes to any broker, which forwards it. Retries go to the controller,
 * because brokers of ZooKeeper clusters do not forward.
 */
export function atController(router: Router): Asking<unknown, unknown>['place'] {
  return async (items, attempt) => {
    if (attempt === 0) return atAny(items)
    await router.metadata.refresh(await router.anyConnection(), [])
    const { controllerId, brokers } = router.metadata
    return items.map(() => (brokers.has(controllerId) ? controllerId : 'any'))
  }
}

/**
 * How many attempts treat an unknown topic as transient, because a new topic takes a moment to reach every broker.
 * After that, the error is reported.
 */
const ATTEMPTS_UNKNOWN = 3

/** Routes each partition to its leader. */
export function atLeaders(router: Router): Omit<Asking<TopicPartition, unknown>, 'ask'> {
  const place = async (items: readonly TopicPartition[], attempt: number) => {
    const { metadata } = router
    const leaderOf = ({ topic, partition }: TopicPartition) => metadata.snapshot.partition(topic, partition)?.leader
    const stale = items.filter((item) => attempt > 0 || (leaderOf(item) ?? -1) < 0).map(({ topic }) => topic)
    if (stale.length > 0) await metadata.ask(await router.anyConnection(), [...new Set(stale)])
    return items.map((item) => {
      const leader = leaderOf(item)
      const name = `${item.topic}-${item.partition}`
      if (leader !== undefined && metadata.brokers.has(leader)) return leader
      if (leader !== undefined || attempt < ATTEMPTS_UNKNOWN) {
        return new KafkaError('LEADER_NOT_AVAILABLE', `${name} has no leader at the moment`)
      }
      return (
        metadata.snapshot.errors.get(item.topic) ??
        new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `partition ${name} does not exist`)
      )
    })
  }
  return { place, asksLeaders: true }
}

/** Routes each item to the coordinator of its group or transactional id. */
export function atCoordinators<Item>(
  router: Router,
  kind: CoordinatorKind,
  keyOf: (item: Item) => string,
): Asking<Item, unknown>['place'] {
  return async (items, attempt) => {
    const keys = [...new Set(items.map(keyOf))]
    const found = await findCoordinators(await router.anyConnection(), kind, keys)
    const isKnown = (id: number | KafkaError) => id instanceof KafkaError || router.metadata.brokers.has(id)
    // After a failure, a coordinator may have returned at another address.
    if (attempt > 0 || !found.every(isKnown)) await router.metadata.refresh(await router.anyConnection(), [])
    const checkCoordinator = (id: number | KafkaError) => (isKnown(id) ? id : goneCoordinator(id as number))
    const byKey = new Map(keys.map((key, index) => [key, checkCoordinator(found[index]!)]))
    return items.map((item) => byKey.get(keyOf(item))!)
  }
}

export function checkArray(items: unknown): void {
  if (!Array.isArray(items))
    throw new ClientError('invalid-argument', 'this admin call takes an array, even for one item')
}
