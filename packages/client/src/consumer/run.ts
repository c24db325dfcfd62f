import type { DefaultsName } from '@ottla/platform/internal/defaults'
import { rejectUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'
import type { Producer, Transaction } from '../producer/producer.ts'
import { type CallContext, checkTimeout } from '../user-code/call-context.ts'
import { completePolicy, type FailurePolicy } from '../user-code/failure-policy.ts'
import type { MaybeTaken } from './fetch/record-source.ts'
import { BatchCollector, type BatchLimits, parseBatchLimits } from './handlers/batch-collector.ts'
import { ItemFeed } from './handlers/feed.ts'
import { type Handler, HandlerRun } from './handlers/handler-run.ts'
import { type AnyRecord, fetchedBatches, recordSlices, singleRecords } from './handlers/item-kinds.ts'
import type { RunReader } from './handlers/run-reader.ts'
import { DeadLetters } from './records/dead-letters.ts'
import { isPromise } from './records/record-decoder.ts'

/** The handler and options of `consumer.run`. */
export interface RunOptions<R, B> {
  /**
   * The handler for batches, which span partitions and keep the order of each. If it fails, it is called again with the
   * same records or a part of them. Set exactly one of the three handlers.
   */
  readonly eachRecords?: ((records: R[], context: CallContext) => unknown) | undefined
  /** The limits of those batches. */
  readonly batch?: BatchLimits | undefined
  /** The handler for single records. */
  readonly eachRecord?: ((record: R, context: CallContext) => unknown) | undefined
  /** The handler for the records of one partition as they were fetched. Any error of it ends `run`. */
  readonly eachBatch?: ((batch: B, context: CallContext) => unknown) | undefined
  /** The maximum number of concurrent handler calls. Defaults to 1. */
  readonly concurrency?: number | undefined
  /**
   * The unit of ordering with `concurrency`: each `partition`, or only records with the same `key`. The default is the
   * partition, except that other keys may pass a record that is held for `needsEvidence`.
   */
  readonly by?: 'partition' | 'key' | undefined
  /**
   * How long one call may take, in milliseconds. Its signal then aborts, and the call counts as failed even if it goes on.
   * There is no limit by default.
   */
  readonly timeoutMs?: number | undefined
  /**
   * Lets long-running handlers report progress. Returns the monotonic time since which a handler has made no progress,
   * or `undefined` if none is running; `max.poll.interval.ms` counts from that time. Defaults to the start of the
   * oldest running call.
   */
  readonly busySince?: (() => number | undefined) | undefined
  /** Set to `false` to skip the OpenTelemetry span for each call, if the handler creates its own. */
  readonly isTraced?: boolean | undefined
  /**
   * What happens to a record whose handler fails. Without it, `run` ends with the error. Its `deadLetterTopic` also takes the
   * records that cannot be deserialized, unless the consumer has the option `undecodable`.
   */
  readonly onFailure?: FailurePolicy | undefined
}

/** The options of a `run` that commits its output and its offsets together, in one transaction for each batch. */
export interface TransactionalRunOptions<R>
  extends Pick<RunOptions<R, never>, 'batch' | 'busySince' | 'isTraced' | 'onFailure' | 'timeoutMs'> {
  /** A producer with a `transactionalId` that nothing else uses. */
  readonly producer: Producer
  /** The handler for batches. Set either this or `eachRecord`. */
  readonly eachRecords?: ((records: R[], transaction: Transaction, context: CallContext) => unknown) | undefined
  /** The handler for each record of a batch in turn. */
  readonly eachRecord?: ((record: R, transaction: Transaction, context: CallContext) => unknown) | undefined
}

export type AnyRunOptions<R, B> = RunOptions<R, B> & { readonly producer?: Producer | undefined }

const optionNames: readonly (keyof AnyRunOptions<unknown, unknown>)[] = [
  'eachRecord',
  'eachBatch',
  'concurrency',
  'by',
  'busySince',
  'isTraced',
  'onFailure',
  'eachRecords',
  'batch',
  'producer',
  'timeoutMs',
]

/**
 * Calls the handler until the consumer ends. Rejects with the first handler error after the other calls have finished.
 */
export async function runHandlers<R, B>(
  options: AnyRunOptions<R, B>,
  reader: RunReader<R, B>,
  defaults: DefaultsName | undefined,
): Promise<void> {
  const { eachRecord, eachRecords, eachBatch, producer, concurrency = 1, by, timeoutMs } = options
  const given = (eachRecord ?? eachRecords ?? eachBatch) as Handler
  // A released handler may have an optional parameter of its own after the record.
  const takesContext = timeoutMs !== undefined || given.length > (producer === undefined ? 1 : 2)
  const shared = { reader, concurrency, by, timeoutMs, producer, takesContext, handler: given }
  if (eachBatch !== undefined) {
    const feed = new ItemFeed(reader, () => reader.takeBatch(), undefined)
    return await new HandlerRun<unknown>({ ...shared, feed, kind: fetchedBatches }).run()
  }
  const limits = (eachRecords ?? producer) && parseBatchLimits(options.batch)
  const policy = completePolicy(options.onFailure, { defaults, hasBatches: limits !== undefined })
  const deadLetters =
    policy?.deadLetterTopic === undefined ? undefined : new DeadLetters(policy.deadLetterTopic, policy, reader)
  if (deadLetters !== undefined) reader.addRetryTopics(deadLetters.retryTopics)
  if (policy !== undefined) reader.usePolicy(policy)
  if (limits === undefined) {
    const feed = new ItemFeed(reader, () => reader.takeRecord() as MaybeTaken<AnyRecord>, deadLetters)
    return await new HandlerRun({ ...shared, policy, deadLetters, feed, kind: singleRecords }).run()
  }
  const feed = new BatchCollector(reader, limits, deadLetters)
  const handler = eachRecords === undefined ? handleInTurn(given) : given
  await new HandlerRun({ ...shared, handler, policy, deadLetters, feed, kind: recordSlices }).run()
}

export function checkRunOptions<R, B>(options: AnyRunOptions<R, B>): void {
  rejectUnknownOptions('run', options, optionNames)
  checkTimeout(options.timeoutMs)
  const problem = describeProblem(options)
  if (problem !== undefined) throw new ClientError('invalid-argument', problem)
}

function describeProblem<R, B>(options: AnyRunOptions<R, B>): string | undefined {
  const { eachRecord, eachRecords, eachBatch, batch, producer, concurrency = 1, by = 'partition', onFailure } = options
  const handlers = [eachRecord, eachRecords, eachBatch].filter((one) => one !== undefined)
  if (by !== 'partition' && by !== 'key') return `by=${JSON.stringify(by)}: expected 'partition' or 'key'`
  if (handlers.length !== 1) return 'run needs exactly one of eachRecord, eachRecords and eachBatch'
  if (typeof handlers[0] !== 'function') return 'the handler of run is not a function'
  if (!Number.isInteger(concurrency) || concurrency < 1)
    return `concurrency=${concurrency}: expected an integer of at least 1`
  if (by === 'key' && eachRecord === undefined) return "by: 'key' is for eachRecord: a batch has many keys"
  if (eachBatch !== undefined && (onFailure !== undefined || producer !== undefined))
    return `${producer ? 'producer' : 'onFailure'} works only with eachRecord and eachRecords, not with eachBatch`
  if (producer === undefined)
    return batch !== undefined && eachRecords === undefined ? 'batch needs the handler eachRecords' : undefined
  if (producer?.canTransact !== true)
    return 'the producer of run needs a transactionalId, and must not be closed or fenced'
  if (concurrency > 1) return 'a producer has one transaction at a time: remove concurrency, and run more consumers'
  if (onFailure?.waitsForOutages === false)
    return 'a run with a producer must wait for outages, because any rebalance can abort a transaction'
  return undefined
}

function handleInTurn(eachRecord: Handler): Handler {
  return async (records, ...rest) => {
    for (const record of records as unknown[]) {
      const result = eachRecord(record, ...rest)
      if (isPromise(result)) await result
    }
  }
}
