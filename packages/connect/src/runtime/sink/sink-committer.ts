import type { Consumer } from '@ottla/client'
import { AssertionError, messageOf } from '@ottla/platform'
import type { PartitionOffset, SinkTask } from '../../define/connector.ts'
import type { TaskScope } from '../task-scope.ts'
import { within } from '../waiting.ts'
import type { SinkPositions } from './positions/sink-positions.ts'
import { formatOrigin, nameOf, type SinkPartition, type SinkPartitions } from './sink-partitions.ts'

/** Flushes a sink task and commits the flushed offsets. */
export class SinkCommitter {
  readonly #scope: TaskScope
  readonly #partitions: SinkPartitions
  readonly #positions: SinkPositions

  constructor(scope: TaskScope, partitions: SinkPartitions, positions: SinkPositions) {
    this.#positions = positions
    this.#scope = scope
    this.#partitions = partitions
  }

  /**
   * Returns the partitions whose offsets may be committed. If the flush fails, all records since the last flush are
   * redelivered, and `onFailed` is called.
   */
  async flush(
    task: SinkTask,
    partitions: readonly SinkPartition[],
    onFailed?: (error: unknown) => Promise<void>,
  ): Promise<SinkPartition[]> {
    const { counters, logger } = this.#scope
    const offsets = partitions.map((state) => ({ ...nameOf(state), offset: state.taken }))
    try {
      const safe = await this.#scope.call('flush', async () => {
        if (task.preCommit !== undefined) return task.preCommit(offsets)
        await task.flush?.(offsets)
        return offsets
      })
      this.#scope.waits.set('flush', null)
      return safe.flatMap((offset) => this.#markFlushed(offset) ?? [])
    } catch (error) {
      counters.add('commitFailures')
      if (error instanceof AssertionError) throw error
      this.#scope.waits.set('flush', `the task could not flush: ${messageOf(error)}`)
      logger.error({ error }, 'the task could not flush; its records since the last flush are put again')
      for (const state of this.#partitions.all) state.seekTo ??= state.flushed
      await onFailed?.(error)
      return []
    }
  }

  /** Commits flushed offsets. It never rejects, because the next commit covers the same records. */
  async commit(consumer: Consumer, flushed: readonly SinkPartition[]): Promise<void> {
    const { clock, config, counters, logger } = this.#scope
    // After a reset, the consumer may be reading a new topic of the same name.
    const valid = flushed.filter(({ lost }) => lost === undefined)
    const changed = valid.filter((state) => state.flushed !== state.committed)
    const offsets = changed.map((state) => ({
      ...nameOf(state),
      offset: state.flushed,
      metadata: formatOrigin(state.identity),
    }))
    let isCommitted = false
    const commit = async () => {
      if (offsets.length === 0) counters.add('commitSkips')
      else {
        const sinceMs = clock.monotonicMs()
        await this.#scope.gaps.afterStored(() => consumer.commit(offsets))
        for (const [index, state] of changed.entries()) state.committed = offsets[index]!.offset
        counters.record('commitMs', clock.monotonicMs() - sinceMs)
      }
      isCommitted = true
    }
    try {
      const work = (valid.length > 0 && this.#positions.aroundCommit?.(valid, commit)) || commit()
      await within(clock, { timeoutMs: config['offset.flush.timeout.ms'], what: 'the commit' }, work)
    } catch (error) {
      if (!isCommitted) counters.add('commitFailures')
      logger.warn({ error }, isCommitted ? 'could not measure the lag of a commit' : 'could not commit offsets')
    }
  }

  #markFlushed(safe: PartitionOffset): SinkPartition | undefined {
    const state = this.#partitions.find(safe)
    if (state === undefined || !(safe.offset >= 0 && safe.offset <= state.taken)) {
      this.#scope.logger.warn({ ...safe }, 'ignored an offset that the task has not been given')
      return undefined
    }
    // A `put` may only buffer its records, so only a flush proves that the target has accepted them.
    if (safe.offset > state.flushed && this.#scope.counters.get('written') > 0) this.#scope.noteLogin('connector')
    // If the task has requested a seek backwards, the records from that offset on do not count as flushed.
    state.flushed = Math.min(safe.offset, state.seekTo ?? Infinity)
    return state
  }
}
