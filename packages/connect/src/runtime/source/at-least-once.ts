import { endsWithin } from '@ottla/platform'
import type { Properties } from '../../config/config-def.ts'
import type { PlaceOffset, SourceTask } from '../../define/connector.ts'
import type { SourceRecord } from '../../record.ts'
import type { TaskScope } from '../task-scope.ts'
import type { Tolerance } from '../tolerance.ts'
import { pause, within } from '../waiting.ts'
import { BatchSender, isSkipped } from './batch-sender.ts'
import { commitRecords, type Delivery, isEmpty, lastOffsets, type SourceBatch } from './delivery.ts'

/**
 * At-least-once delivery: an offset is stored only after the brokers have acknowledged its record and all earlier
 * records.
 */
export class AtLeastOnce implements Delivery {
  readonly #scope: TaskScope
  readonly #sender: BatchSender
  readonly #acknowledged = new Map<string, PlaceOffset>()
  #task!: SourceTask
  #flushing: Promise<void> | undefined

  constructor(scope: TaskScope, producerDefaults: Properties, tolerance: Tolerance<SourceRecord>) {
    this.#scope = scope
    // A failed record is sent again after a restart, so no later one may be written before it.
    const producer = scope.producer(producerDefaults, { stopsPartitionAt: (error) => !isSkipped(error, tolerance) })
    this.#sender = new BatchSender(scope, producer, producerDefaults, tolerance)
  }

  begin(task: SourceTask): void {
    this.#task = task
    this.#flushing = this.#flushRegularly()
  }

  async send(batch: SourceBatch): Promise<void> {
    if (isEmpty(batch)) return
    const offsets = lastOffsets(batch)
    await this.#sender.send(batch, this.#task, (written) => {
      for (const [id, offset] of offsets) this.#acknowledged.set(id, offset)
      return commitRecords(this.#scope, this.#task, written)
    })
  }

  idle(): Promise<void> {
    return Promise.resolve()
  }

  async end(): Promise<void> {
    const { clock, config } = this.#scope
    const drained = this.#sender.drain().catch((error: unknown) => this.#scope.fail(error))
    await endsWithin(clock, config['offset.flush.timeout.ms'], drained)
    await this.#flushing
    await this.#flush()
  }

  /** Flushes offsets periodically. It runs concurrently with polling, because a poll may block for a long time. */
  async #flushRegularly(): Promise<void> {
    const { clock, config, signal } = this.#scope
    while (!signal.aborted) {
      await pause(clock, Math.max(1, config['offset.flush.interval.ms']), signal)
      // When the task is stopping, this flush stores the acknowledged offsets even if the task's `poll` never returns.
      if (!signal.aborted || this.#acknowledged.size > 0) await this.#flush()
    }
  }

  async #flush(): Promise<void> {
    const { clock, config, counters, gaps, host, logger, isClosed, isBroken } = this.#scope
    if (isClosed || isBroken) return
    const sinceMs = clock.monotonicMs()
    const offsets = new Map(this.#acknowledged)
    try {
      const limit = { timeoutMs: config['offset.flush.timeout.ms'], what: 'storing offsets' }
      if (offsets.size > 0)
        await within(
          clock,
          limit,
          gaps.afterStored(() => host.storeOffsets([...offsets.values()])),
        )
    } catch (error) {
      counters.add('commitFailures')
      logger.error({ error }, 'could not store offsets; the next flush covers them')
      return
    }
    for (const [id, offset] of offsets) if (this.#acknowledged.get(id) === offset) this.#acknowledged.delete(id)
    counters.record('commitMs', clock.monotonicMs() - sinceMs)
    await this.#scope.attempt('commit', () => this.#task.commit?.())
  }
}
