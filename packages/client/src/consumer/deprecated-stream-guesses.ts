/**
 * Deprecated: guesses which records still wait in a Node.js stream, for programs that pass a consumer to `Readable.from`
 * or `pipeline` without marking their records. Nothing else lets a stack trace affect an offset. With `autoCommitMarks`,
 * this module is not used.
 */
import type { Logger } from '@ottla/platform'
import { type CallSite, captureCallSites, identifyFunction } from './callbacks/own-caller.ts'
import type { ConsumerParts } from './consumer-parts.ts'
import type { AssignedPartition } from './fetch/assigned-partition.ts'
import type { Taken } from './fetch/record-source.ts'
import type { TopicPartition } from './offsets/topic-partition.ts'
import type { RecordWaiter } from './record-waiter.ts'

/** How many records a failed stream is assumed to have buffered at most: twice as many as `createWriteStream` does. */
const BUFFERED_MAX = 2_000

/** Returns how many records are known to have reached a stream's last stage, or 'all' if no buffer is visible. */
export type CountArrived = () => number | 'all'

type Loop<Item> = AsyncIterator<Item, undefined>

interface LoopState {
  /** Whether this loop is still the consumer's reader. */
  isActive(): boolean
  /** Whether the consumer has no reader. */
  isIdle(): boolean
  countDelivered(): number
}

/** Tracks the records that were passed to a stream. Its request for more does not prove that they were processed. */
export class StreamGuesses {
  readonly #parts: ConsumerParts
  readonly #waiter: RecordWaiter
  readonly #logger: Logger | undefined
  readonly #streamedFrom = new WeakMap<object, AssignedPartition>()
  #stream: { readonly countArrived: CountArrived; deliveredCount: number; hasWarned?: true } | undefined
  /** The latest deliveries to the current stream, oldest first. */
  #recent: (Pick<Taken<unknown>, 'partition' | 'progress' | 'offset'> & { readonly idleMs: number })[] | undefined
  /** Whether the stream's records may have been committed without being named. */
  #isCommittedBlindly = false
  /** Whether the loop itself has called `commit` since the last delivery, as it should before a `break`. */
  #hasLoopCommitted = false
  #loopFunction: string | undefined

  constructor(parts: ConsumerParts, waiter: RecordWaiter, logger: Logger | undefined) {
    this.#parts = parts
    this.#waiter = waiter
    this.#logger = logger
  }

  /** Whether the latest reader is a stream. Its last stage may still be working after the stream has ended. */
  get isStreamed(): boolean {
    return this.#stream !== undefined
  }

  /** Returns the loop to give to its caller, whose stack frames are `sites`. */
  watch<Item>(loop: Loop<Item>, sites: readonly CallSite[], state: LoopState): Loop<Item> {
    const { streamModule, isGeneratorStage } = classify(sites)
    this.#loopFunction = sites[0] && identifyFunction(sites[0])
    if (isGeneratorStage) return this.#feedGenerator(loop, state)
    return streamModule === undefined ? loop : this.#feedStream(loop, state, streamModule === 'pipeline')
  }

  /** Declares the current reader a stream. */
  beginStream(countArrived: CountArrived): void {
    const { groupId, enableAutoCommit } = this.#parts.config
    if (groupId === undefined) return
    this.#recent = []
    this.#isCommittedBlindly = enableAutoCommit
    if (!enableAutoCommit) this.#stream = { countArrived, deliveredCount: 0 }
    else {
      this.#logger?.warn(
        { groupId },
        'auto-commit can lose records that wait in a stream: set autoCommitMarks: true, and call markProcessed(record) in the last stage',
      )
    }
  }

  /** Declares the current reader a generator that passes its results to a stream. */
  #beginGenerator(): void {
    const { groupId, enableAutoCommit } = this.#parts.config
    if (groupId === undefined) return
    this.#recent = []
    this.#isCommittedBlindly = enableAutoCommit
    this.#logger?.warn(
      { groupId },
      'the consumer cannot see which records of a generator still wait in a stream: set autoCommitMarks: true, and call markProcessed(record) in the last stage',
    )
  }

  /**
   * Returns each partition's first offset that may still wait in a stream. The buffers count as empty once the stream
   * has waited for more records for `max.poll.interval.ms`, which is the time that processing may take.
   */
  findBuffered(): Map<AssignedPartition, number> {
    const sinceMs = this.#waiter.idleMs - this.#parts.config.maxPollIntervalMs
    const first = new Map<AssignedPartition, number>()
    for (const { partition, progress, offset, idleMs } of this.#recent?.slice(-BUFFERED_MAX) ?? []) {
      if (idleMs <= sinceMs || progress !== partition.position.progress || first.has(partition)) continue
      first.set(partition, Math.max(offset, progress.confirmedOffset, partition.position.committedOffset ?? 0))
    }
    return first
  }

  /** Rewinds to the records that the previous reader has not committed, if it was a stream. */
  endStream(): void {
    this.#recent = undefined
    if (this.#stream === undefined) return
    this.#stream = undefined
    for (const partition of this.#parts.assignment.partitions) this.#parts.rewindUnconfirmed(partition)
  }

  addDelivered(taken: readonly Taken<unknown>[]): void {
    if (this.#recent === undefined) return
    this.#hasLoopCommitted = false
    for (const { item, partition, progress, offset } of taken) {
      if (this.#recent.push({ partition, progress, offset, idleMs: this.#waiter.idleMs }) > 2 * BUFFERED_MAX)
        this.#recent.splice(0, BUFFERED_MAX)
      if (this.#stream === undefined) continue
      this.#stream.deliveredCount += 1
      this.#streamedFrom.set(item as object, partition)
      if (progress === partition.position.progress) partition.position.holdFrom(offset)
    }
  }

  /** Moves the committed offsets back before the latest records of a destroyed stream, which may have dropped them. */
  takeBack({ count = BUFFERED_MAX, mayBeBreak = false } = {}): void {
    if (this.#recent === undefined || !this.#isCommittedBlindly || (mayBeBreak && this.#hasLoopCommitted)) return
    const { assignment, committer, config } = this.#parts
    const { groupId } = config
    const dropped = this.#recent
      .slice(-count)
      .filter(({ partition, progress }) => !partition.isLost && progress === partition.position.progress)
    // Only a stream with manual commits still needs the list.
    if (!this.isStreamed) this.#recent = undefined
    if (dropped.length === 0) return
    for (const { partition, offset } of dropped) partition.position.holdFrom(offset)
    if (mayBeBreak ? this.#parts.redelivers : !this.isStreamed)
      for (const partition of new Set(dropped.map((one) => one.partition))) this.#parts.rewindUnconfirmed(partition)
    this.#logger?.warn(
      { groupId, count: dropped.length },
      'a stream was destroyed, and its latest records will be delivered again: to repeat only unprocessed ones, set autoCommitMarks: true, and call markProcessed(record) in the last stage',
    )
    committer?.commitHandled(assignment.partitions).catch((error: unknown) => {
      this.#logger?.warn(
        { groupId, error },
        'could not move the committed offsets back before the records of a destroyed stream',
      )
    })
  }

  /** Whether this record's partition was revoked while the record was in a stream, so that it is delivered again. */
  isRevoked(record: object): boolean {
    return this.#streamedFrom.get(record)?.isLost === true
  }

  /** Whether a commit of this record or offset could overwrite that of the partition's next owner. */
  hasMoved(given: TopicPartition): boolean {
    const { assignment, membership } = this.#parts
    return membership() !== undefined && (this.isRevoked(given) || !assignment.has(given))
  }

  /** Called for a `commit` without offsets, which cannot speak for records that the application has not seen yet. */
  confirmAll(): void {
    if (this.#recent !== undefined && !this.isStreamed)
      this.#hasLoopCommitted ||= captureCallSites(captureCallSites).some(
        (site) => identifyFunction(site) === this.#loopFunction,
      )
    const { assignment, config } = this.#parts
    if (this.#stream !== undefined && !this.#stream.hasWarned) {
      this.#stream.hasWarned = true
      this.#logger?.warn(
        { groupId: config.groupId },
        'commit() cannot always tell which records still wait in a stream, and may commit none: set autoCommitMarks: true, and call markProcessed(record) in the last stage',
      )
    }
    const arrived = this.#stream?.countArrived() ?? 'all'
    if (arrived === 'all') {
      this.#isCommittedBlindly = true
      for (const partition of assignment.partitions) partition.position.release()
      return
    }
    const recent = this.#recent!
    const waitingCount = this.#stream!.deliveredCount - arrived
    for (const { partition, progress, offset } of recent.splice(0, recent.length - waitingCount)) {
      if (progress === partition.position.progress) partition.position.confirm(offset + 1)
    }
  }

  /**
   * A generator ends its loop by its own `break`, or because a later stage has failed. It is a `break` if the generator
   * has just received a record, or has just been asked for the next. Otherwise it can be either.
   */
  #feedGenerator<Item>(loop: Loop<Item>, state: LoopState): Loop<Item> {
    let hasJustReceived = false
    const onReceived = () => {
      hasJustReceived = true
      queueMicrotask(() => {
        hasJustReceived = false
      })
    }
    const next = () => {
      const result = loop.next()
      // The generator gets the same promise, and with it any error.
      result.then(onReceived, onReceived)
      return result
    }
    const end = () => {
      const mayHaveFailed = state.isActive() && !hasJustReceived && !classify(captureCallSites(end, 3)).isGeneratorStage
      const ending = loop.return!()
      if (mayHaveFailed) this.takeBack({ mayBeBreak: true })
      return ending
    }
    this.#beginGenerator()
    return { next, return: end }
  }

  /** `Readable.from` passes its error to `throw`, while `pipeline` calls `return` only after an error. */
  #feedStream<Item>(loop: Loop<Item>, state: LoopState, isPipeline: boolean): Loop<Item> {
    const { groupId, enableAutoCommit } = this.#parts.config
    const commitsAutomatically = groupId !== undefined && enableAutoCommit
    this.beginStream(() => (this.#waiter.isEnding ? 'all' : 0))
    const stop = (hasFailed: boolean) => {
      const isActive = state.isActive()
      const ending = loop.return!()
      // The consumer's own error has ended the loop already, and also discards the stream's buffers.
      if (hasFailed && (isActive || (commitsAutomatically && state.isIdle()))) this.takeBack()
      // A loop over the Readable has exited, one record behind this one.
      else if (isActive && commitsAutomatically) this.takeBack({ count: state.countDelivered() + 1 })
      return ending
    }
    return { next: loop.next, return: () => stop(isPipeline), throw: (error) => stop(!isLoopExit(error)) }
  }
}

function classify([site, caller, outer]: readonly CallSite[]) {
  const isGeneratorStage = caller?.getFunctionName() === 'next' && findStreamModule(outer) !== undefined
  return { streamModule: findStreamModule(site), isGeneratorStage }
}

export function findStreamModule(site: CallSite | undefined): string | undefined {
  return /^(?:node:)?internal[/:]streams\/(\w+)/.exec(site?.getFileName() ?? '')?.[1]
}

/** Node.js destroys a stream with an AbortError when a loop over it exits. That of an aborted signal has a cause. */
function isLoopExit(error: Error | undefined): boolean {
  return error?.name === 'AbortError' && !('cause' in error)
}
