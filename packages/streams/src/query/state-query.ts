import { messageOf } from '@ottla/platform'
import { StreamsError } from '../errors.ts'
import { rejectMisspelt } from '../option-names.ts'
import type { RecordMetadata } from '../record.ts'
import type { InstanceView, LocalStore } from '../runtime/instance-view.ts'
import { toQueryError } from './entries.ts'
import { requireStore } from './local-store.ts'
import type { Query } from './queries.ts'

export const NO_COMMITTED_READS =
  'stores keep no separate committed copy; to use only committed values, await whenCommitted(store, partition) after the read'

/** The offsets of the last input records that a result reflects. It can be serialized as JSON. */
export type Position = readonly RecordMetadata[]

/** A query and the store and partitions to run it on. */
export interface StateQueryRequest<R> {
  /** The name of the store. */
  readonly store: string
  /** The query, from a function such as `keyQuery`. */
  readonly query: Query<R>
  /** The partitions to query. The default is all partitions on this instance. */
  readonly partitions?: readonly number[] | undefined
  /** Fails partitions that have not processed their input up to these offsets. */
  readonly positionBound?: Position | undefined
  /** Fails standbys and partitions that are still restoring. */
  readonly requireActive?: boolean | undefined
}

/** Why a query failed on a partition, under Kafka's names. */
export type FailureReason =
  'UNKNOWN_QUERY_TYPE' | 'NOT_ACTIVE' | 'NOT_UP_TO_BOUND' | 'NOT_PRESENT' | 'DOES_NOT_EXIST' | 'STORE_EXCEPTION'

/** The result of a query that succeeded on one partition. */
export interface QuerySuccess<R> {
  /** True, because the partition has answered. */
  readonly isSuccess: true
  /** The answer of this partition. */
  readonly result: R
  /** The input offsets that the store had reached. */
  readonly position: Position
  /** The task and role of the store copy that produced the result. */
  readonly executionInfo: Pick<LocalStore, 'taskId' | 'role'>
}

/** The result of a query that failed on one partition. */
export interface QueryFailure {
  /** False, because the partition could not answer. */
  readonly isSuccess: false
  /** Why the query has failed. */
  readonly failureReason: FailureReason
  /** A description of the failure. */
  readonly failureMessage: string
  /** The error that the store has thrown, if any. */
  readonly cause?: unknown
}

/** The result of a query on one partition. Check `isSuccess` first. */
export type QueryResult<R> = QuerySuccess<R> | QueryFailure

export const GLOBAL_PARTITION = -1

/** The results of `KafkaStreams.query` by partition. */
export class StateQueryResult<R> {
  /** The result of each partition. A global store is reported as partition -1. */
  readonly partitionResults: ReadonlyMap<number, QueryResult<R>>

  constructor(partitionResults: ReadonlyMap<number, QueryResult<R>>) {
    this.partitionResults = partitionResults
  }

  /** The result of a global store, which has no partitions. */
  get globalResult(): QueryResult<R> | undefined {
    return this.partitionResults.get(GLOBAL_PARTITION)
  }

  /** The combined position of the results. Pass it as the next `positionBound` to avoid reading older state. */
  get position(): Position {
    return [...this.partitionResults.values()].flatMap((result) => (result.isSuccess ? result.position : []))
  }

  /**
   * Returns the only non-null result, and throws if there are several. If there is none, returns any failure, since
   * that partition might have the key.
   */
  getOnlyPartitionResult(): QueryResult<R> | undefined {
    const results = [...this.partitionResults.values()]
    const found = results.filter((one) => one.isSuccess && one.result !== null)
    if (found.length > 1) throw new StreamsError('state', `the query has results in ${found.length} partitions`)
    return found[0] ?? results.find(({ isSuccess }) => !isSuccess)
  }
}

export function runQuery<R>(view: InstanceView, request: StateQueryRequest<R>): StateQueryResult<R> {
  const { store } = request
  rejectMisspelt('query', request, ['store', 'query', 'partitions', 'positionBound', 'requireActive', 'isolationLevel'])
  if ('isolationLevel' in request && /^read.committed$/i.test(String(request.isolationLevel)))
    throw new StreamsError('config', `isolationLevel: ${NO_COMMITTED_READS}`)
  const { isGlobal } = requireStore(view, store)
  const input = view.inputOf(store)
  const locals = new Map(view.localStores(store).map((local) => [local.partition, local]))
  const answer = (partition: number): QueryResult<R> => {
    const local = locals.get(partition)
    if (local !== undefined)
      return checkPreconditions(local, input?.topics ?? [], request) ?? runOn(local, request.query)
    if (input !== undefined && !(partition >= 0 && partition < input.partitionCount)) {
      return failure('DOES_NOT_EXIST', `the store ${store} has no partition ${partition}`)
    }
    return failure('NOT_PRESENT', `partition ${partition} of the store ${store} is not on this instance`)
  }
  const partitions = isGlobal ? [GLOBAL_PARTITION] : (request.partitions ?? [...locals.keys()].sort((a, b) => a - b))
  return new StateQueryResult(new Map(partitions.map((partition) => [partition, answer(partition)])))
}

function checkPreconditions(
  local: LocalStore,
  topics: readonly string[],
  { requireActive, positionBound = [] }: StateQueryRequest<unknown>,
): QueryFailure | undefined {
  const { role, taskId, position } = local
  if (requireActive && (role === 'standby' || role === 'restoring')) {
    return failure('NOT_ACTIVE', `the task ${taskId} is ${role === 'standby' ? 'a standby' : 'restoring'}`)
  }
  for (const { topic, partition, offset } of positionBound) {
    const reached = position.find((one) => one.topic === topic && one.partition === partition)?.offset
    const isInput = reached !== undefined || (partition === local.partition && topics.includes(topic))
    if (isInput && (reached ?? -1) < offset) {
      return failure('NOT_UP_TO_BOUND', `the task ${taskId} has not reached offset ${offset} of ${topic}-${partition}`)
    }
  }
  return undefined
}

function runOn<R>({ store, position, taskId, role }: LocalStore, query: Query<R>): QueryResult<R> {
  try {
    const result = query.run(store)
    if (result === undefined)
      return failure('UNKNOWN_QUERY_TYPE', `the store ${store.name} does not support a ${query.type}`)
    return { isSuccess: true, result, position, executionInfo: { taskId, role } }
  } catch (error) {
    const cause = toQueryError(error)
    return { ...failure('STORE_EXCEPTION', messageOf(cause)), cause }
  }
}

function failure(failureReason: FailureReason, failureMessage: string): QueryFailure {
  return { isSuccess: false, failureReason, failureMessage }
}
