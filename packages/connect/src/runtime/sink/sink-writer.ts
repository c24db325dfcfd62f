import { type Call, CallSchedule } from '@ottla/client/internal/user-code'
import { ConnectError, RetriableError } from '@ottla/connect-data'
import { messageOf } from '@ottla/platform'
import { isTimeout } from '@ottla/platform/internal/failure-details'
import { addRemedy } from '../../error-text.ts'
import type { SinkRecord } from '../../record.ts'
import { delayAfter, diagnose, finalError, isBad } from '../outage-policy.ts'
import type { TaskScope } from '../task-scope.ts'
import type { SinkPositions } from './positions/sink-positions.ts'
import { keyOf, nameOf, type SinkPartitions } from './sink-partitions.ts'
import type { TaskSlot } from './task-slot.ts'

const PARTITIONS_SHOWN = 10

/** A batch, or after its split the records that one consumed record has become. */
type Item = readonly SinkRecord[]

export interface WriterParts {
  readonly scope: TaskScope
  readonly partitions: SinkPartitions
  readonly positions: SinkPositions
  readonly slot: TaskSlot
}

/** Passes a batch to a sink's `put`, and decides what a failure means: a retry, a split, a dead letter or the end of the run. */
export class SinkWriter {
  /** The backoff that the task has asked for. */
  askedMs: number | undefined
  /** Whether the task may have lost records that it had accepted, so that its last flush proves nothing. */
  isSuspect = false
  readonly #parts: WriterParts
  readonly #schedule: CallSchedule<Item>
  #retry: { readonly atMs: number; readonly failureCount: number } | undefined

  constructor(parts: WriterParts) {
    this.#parts = parts
    this.#schedule = new CallSchedule<Item>({
      laneOf: () => this,
      passing: 'none',
      keyOf: () => undefined,
      sizeOf: () => 0,
      split: groupByOrigin,
      concurrency: 1,
      attempts: 1,
      backoffMs: 0,
      needsEvidence: false,
      consecutiveDeadLettersMax: parts.scope.badRecords.max,
      attemptsMsMax: Infinity,
    })
  }

  get isEmpty(): boolean {
    return this.#schedule.isEmpty
  }

  /** When the failed `put` is repeated, on the monotonic clock. */
  get retryAtMs(): number | undefined {
    return this.#retry?.atMs
  }

  get #handlesFailures(): boolean {
    return this.#parts.positions.handlesFailures
  }

  add(records: readonly SinkRecord[]): void {
    if (records.length > 0) this.#schedule.add([records])
  }

  /** Throws if the sink would keep only one of the records that a transform has made from one. */
  checkOffsets(records: readonly SinkRecord[]): void {
    if (!this.#parts.positions.needsDistinctOffsets) return
    const [first] = groupByOrigin(records).find((group) => group.length > 1) ?? []
    if (first === undefined) return
    throw new ConnectError(
      `a transform has made several records of ${originOf(first)}, offset ${first.originalOffset}, but this sink needs an offset for each record. Apply the transform in the source of that topic`,
    )
  }

  /** Forgets the records of the partitions with these keys. */
  drop(keys: ReadonlySet<string>): void {
    const isKept = (record: SinkRecord) => !keys.has(originOf(record))
    if (this.#schedule.listItems().flat().every(isKept)) return
    this.add(
      this.#schedule
        .remove(() => true)
        .flat()
        .filter(isKept),
    )
  }

  /** Makes one call, and returns the records that the task has accepted, or undefined if the call has failed. */
  async put(): Promise<readonly SinkRecord[] | undefined> {
    const { scope, slot, partitions } = this.#parts
    // The runner keeps the time of a retry, because a connector's settings can choose it.
    const call = this.#schedule.next(Infinity)
    const records = call === undefined ? [] : call.items.length === 1 ? call.items[0]! : call.items.flat()
    const flushes =
      slot.buffering === 'flush' && partitions.all.some(({ taken, suspectUntil = 0 }) => taken < suspectUntil)
    try {
      if (slot.isRetired) {
        await slot.start()
        // The new task's `open` may have moved a partition.
        if (partitions.all.some(({ seekTo }) => seekTo !== undefined)) return this.#cancel(call)
      }
    } catch (error) {
      this.#cancel(call)
      await this.#awaitOutage(error)
      return undefined
    }
    try {
      await this.#invoke(records, flushes)
    } catch (error) {
      if (isBad(error) && !this.#handlesFailures && !scope.isClosed) await this.#onBad(call, error, flushes)
      else await this.#onFailed(call, error)
      return undefined
    }
    // A task that has caught the error of a gap has not written its batch.
    if (scope.gaps.stopError !== undefined) return this.#cancel(call)
    if (records.length > 0 && slot.buffering === 'none') scope.noteLogin('connector')
    if (records.length > 0) scope.badRecords.end('call')
    this.#finish(call, records, flushes)
    return records
  }

  /** The records since the last flush are already about to be delivered again. */
  async onFlushFailed(error: unknown): Promise<void> {
    const { scope, slot } = this.#parts
    if (this.#handlesFailures || error instanceof RetriableError) return
    if (isBad(error) && slot.buffering === 'flush') await this.#searchBuffer()
    else if (scope.policy.awaits(diagnose(error))) {
      // Only a new task gets new connections.
      this.isSuspect = true
      throw error
    }
  }

  async #invoke(records: readonly SinkRecord[], flushes: boolean): Promise<void> {
    const { scope, slot, partitions } = this.#parts
    const { task } = slot
    // An idle task's calls would dilute the handler metrics.
    await scope.call('put', () =>
      records.length === 0
        ? task.put(records, { signal: scope.closing })
        : scope.handle('put', (call) => slot.put(records, call)),
    )
    if (!flushes) return
    const ends = findEnds(records)
    const offsets = partitions.all.map((state) => ({ ...nameOf(state), offset: ends.get(keyOf(state)) ?? state.taken }))
    await scope.call('flush', () => task.flush?.(offsets))
  }

  #cancel(call: Call<Item> | undefined): undefined {
    if (call !== undefined) this.#schedule.cancel(call)
  }

  #finish(call: Call<Item> | undefined, records: readonly SinkRecord[], isFlushed: boolean): void {
    const { scope, partitions } = this.#parts
    if (call !== undefined) this.#schedule.onSucceeded(call, true)
    this.#retry = undefined
    scope.waits.set('call', null)
    const ends = this.isEmpty ? undefined : findEnds(records)
    for (const state of partitions.all) {
      state.taken = ends === undefined ? state.read : (ends.get(keyOf(state)) ?? state.taken)
      if (isFlushed) state.flushed = state.taken
    }
  }

  async #onBad(call: Call<Item> | undefined, error: Error, isFlushed: boolean): Promise<void> {
    const { scope, slot, partitions } = this.#parts
    const { intake } = this.#parts.positions
    const obstacle = intake.hidesErrors
      ? 'To set such records aside, set errors.deadletterqueue.topic.name or errors.log.enable=true'
      : slot.buffering === 'preCommit' && 'A task with preCommit must pass a bad record to context.reportError'
    this.isSuspect = slot.buffering !== 'none'
    if (obstacle) throw finalError(addRemedy(messageOf(error), obstacle), error)
    const hasBuffered = slot.buffering === 'flush' && !isFlushed
    if (call === undefined && !(hasBuffered && partitions.all.some(({ taken, flushed }) => taken > flushed)))
      throw error
    if (hasBuffered) {
      this.#cancel(call)
      await this.#searchBuffer()
    } else if (slot.buffering === 'flush') await slot.retire()
    this.isSuspect = false
    if (hasBuffered || call === undefined) return
    const failure = { kind: 'bad', error, isTimeout: false, retryAfterMs: 0 } as const
    const position = formatBatch(call.items.flat())
    const wasAtLimit = scope.badRecords.wasReachedAt(position)
    if (wasAtLimit) this.#cancel(call)
    const decision = wasAtLimit ? undefined : this.#schedule.onFailed(call, failure, true, scope.clock.monotonicMs())
    if (wasAtLimit || decision === 'dead-letter-limit') {
      scope.badRecords.report('call', position, error)
      this.#backOff((failureCount) => delayAfter(diagnose(error), failureCount))
    } else if (decision === 'set-aside') {
      const records = this.#schedule.next(Infinity)!.items[0]!
      await intake.report(records[0]!, error)
      this.#finish(call, records, isFlushed)
    }
  }

  /** The error may concern any buffered record, so a new task gets them all again, and flushes after each call. */
  async #searchBuffer(): Promise<void> {
    for (const state of this.#parts.partitions.all) {
      state.suspectUntil = Math.max(state.suspectUntil ?? 0, state.read)
      state.seekTo ??= state.flushed
    }
    await this.#parts.slot.retire()
  }

  async #onFailed(call: Call<Item> | undefined, error: unknown): Promise<void> {
    const { scope, slot } = this.#parts
    const isRepeatable = !this.#handlesFailures && slot.buffering === 'none'
    // An unknown error can be a bug that one record triggers, and the user then has to find that record.
    const batch = call !== undefined && diagnose(error).kind === 'unknown' ? formatBatch(call.items.flat()) : undefined
    if (call !== undefined && isRepeatable && isTimeout(error)) {
      const failure = { kind: 'outage', error, isTimeout: true, retryAfterMs: 0 } as const
      this.#schedule.onFailed(call, failure, true, scope.clock.monotonicMs())
    } else this.#cancel(call)
    if (error instanceof RetriableError)
      this.#backOff((failureCount) => scope.planRetry('put', error, failureCount, this.askedMs))
    else if (isRepeatable) await this.#awaitOutage(error, batch)
    else {
      if (batch !== undefined && !scope.signal.aborted) scope.logger.warn({ error, batch }, 'a put failed')
      // A call that has timed out may still be running.
      this.isSuspect = !this.#handlesFailures || isTimeout(error)
      throw error
    }
  }

  /** Repeats the call with a new task, because the connections of this one may be broken. Or else it ends the run. */
  async #awaitOutage(error: unknown, batch?: string): Promise<void> {
    const { scope, slot } = this.#parts
    const failure = diagnose(error, 'connector', scope.clock.now())
    if (!scope.policy.awaits(failure) || scope.signal.aborted) throw error
    const reason = failure.reason || 'a put failed'
    scope.waits.set('call', batch === undefined ? reason : `${reason} (in the batch of ${batch})`)
    await slot.retire()
    const delayMs = this.#backOff((failureCount) => delayAfter(failure, failureCount))
    scope.logger.warn({ error, delayMs, batch }, 'a put failed; retrying with a new task')
  }

  #backOff(findDelayMs: (failureCount: number) => number): number {
    const failureCount = (this.#retry?.failureCount ?? 0) + 1
    const delayMs = findDelayMs(failureCount)
    this.#retry = { atMs: this.#parts.scope.clock.monotonicMs() + delayMs, failureCount }
    return delayMs
  }
}

export function originOf({ originalTopic: topic, originalPartition: partition }: SinkRecord): string {
  return keyOf({ topic, partition })
}

/** Returns the offset after the last record of each partition. */
function findEnds(records: readonly SinkRecord[]): Map<string, number> {
  return new Map(records.map((record) => [originOf(record), record.originalOffset + 1]))
}

/** Names the offsets of a batch, without revealing its keys or values. */
function formatBatch(records: readonly SinkRecord[]): string {
  const starts = new Map(records.toReversed().map((record) => [originOf(record), record]))
  const ranges = [...findEnds(records)].map(([key, end]) => {
    const { originalTopic, originalPartition, originalOffset: first } = starts.get(key)!
    return `${originalTopic}-${originalPartition}, ${first === end - 1 ? `offset ${first}` : `offsets ${first} to ${end - 1}`}`
  })
  const more = ranges.length > PARTITIONS_SHOWN ? `; and ${ranges.length - PARTITIONS_SHOWN} more partitions` : ''
  return ranges.slice(0, PARTITIONS_SHOWN).join('; ') + more
}

function groupByOrigin(records: Item): Item[] {
  const groups: SinkRecord[][] = []
  for (const record of records) {
    const [first] = groups.at(-1) ?? []
    if (first?.originalOffset === record.originalOffset && originOf(first) === originOf(record))
      groups.at(-1)!.push(record)
    else groups.push([record])
  }
  return groups
}
