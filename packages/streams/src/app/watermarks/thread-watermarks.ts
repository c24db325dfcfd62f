import { isRetriableError } from '@ottla/client'
import { type Logger, rateLimited } from '@ottla/platform'
import type { LocalTask, ThreadParts } from '../tasks/local-task.ts'
import { sampleProgress } from './progress-sample.ts'
import { findTimePaths } from './time-graph.ts'
import { type TaskWatermark, WatermarkTracker } from './watermark-tracker.ts'

/** The time between samples while a watermark holds a task back, and between the advances of such a task. */
const INTERVAL_MS = 500
/** The time between other samples, which only measure how long partitions have been idle. */
const QUIET_INTERVAL_MS = 2000
const SLICE_MS = 50
const WARNING_INTERVAL_MS = 60_000

/** Samples the progress of the application in the background, and advances the watermarks of a thread's tasks. */
export class ThreadWatermarks {
  readonly #parts: ThreadParts
  readonly #logger: Logger
  /** By subtopology. Without `task.time.alignment` there are none, and only the wall clock limits stream time. */
  readonly #trackers = new Map<number, WatermarkTracker>()
  readonly #closing = new AbortController()
  #sampledMs = Number.NEGATIVE_INFINITY
  #isSampling = false
  /** The client's count when the last successful sample began. */
  #connectedCount = 0
  #nextAdvanceMs = 0

  constructor(parts: ThreadParts) {
    const { topology, planner, settings, logger, client } = parts.instance
    this.#parts = parts
    this.#logger = rateLimited(logger, client.clock, WARNING_INTERVAL_MS)
    if (!settings.taskTimeAlignment) return
    const { watermarkIdleTimeoutMs: idleTimeoutMs, quietMs, pipeline } = settings
    for (const [id, paths] of findTimePaths(topology, planner, pipeline?.isAwaited, quietMs !== undefined)) {
      // The records of a single source topic need no watermark, unless a later window waits for their results.
      const topics = paths.own.flatMap((node) => (node.kind === 'source' ? [node.topics].flat() : []))
      if (paths.isAwaited || paths.writers.size > 0 || topics.length > 1 || topics[0] instanceof RegExp)
        this.#trackers.set(id, new WatermarkTracker(paths, idleTimeoutMs, pipeline?.changesTime, quietMs))
    }
  }

  /** Returns whether the clocks of a subtopology must advance without records. */
  isFollowedBy(subtopologyId: number): boolean {
    return this.#trackers.get(subtopologyId)?.paths.isAwaited === true
  }

  /** Advances the watermarks for at most one time slice. Returns true if there is more to do at once. */
  async advance(tasks: readonly LocalTask[]): Promise<boolean> {
    const { clock } = this.#parts.instance.client
    const startMs = clock.monotonicMs()
    // An advance flushes the caches of a task that was held back, so it must not happen in every turn.
    const isDue = startMs >= this.#nextAdvanceMs
    this.#sampleIfDue(tasks)
    for (const local of tasks) {
      const { task } = local
      const { time } = task
      if (task.outcomes.mustWait() || task.timers.isBehind) continue
      const inputs = this.#watermarkOf(local)
      local.heldBy = inputs.heldBy
      if (!time.isHeldBack && inputs.time > time.watermark) time.raise(inputs.time)
      for (let hasWork = isDue && (time.isBehind(inputs) || time.mayHaveDueResults); hasWork;) {
        hasWork = await task.advanceWatermark(inputs)
        if (task.timers.isBehind) return true
        if (hasWork && clock.monotonicMs() - startMs >= SLICE_MS) return true
      }
    }
    if (isDue) this.#nextAdvanceMs = startMs + INTERVAL_MS
    return false
  }

  close(): void {
    this.#closing.abort()
  }

  #watermarkOf({ assigned, input }: LocalTask): TaskWatermark {
    const { client, settings } = this.#parts.instance
    const tracked = this.#trackers.get(assigned.plan.subtopology.id)?.watermarkAt(
      input!.partitions.map(({ topic, partition, processedOffset }) => ({
        topic,
        partition,
        offset: processedOffset + 1,
      })),
    )
    const latest =
      settings.task.maxTimestampAheadMs === undefined
        ? Number.MAX_SAFE_INTEGER
        : client.clock.now() + settings.maxStreamTimeAheadMs
    if (tracked === undefined || tracked.time > latest) return { time: latest }
    return {
      ...tracked,
      steps: new Map([...(tracked.steps ?? [])].map(([step, time]) => [step, Math.min(time, latest)])),
    }
  }

  #sampleIfDue(tasks: readonly LocalTask[]): void {
    const { instance, wakeup } = this.#parts
    const tracked = tasks.filter(({ assigned }) => this.#trackers.has(assigned.plan.subtopology.id))
    const intervalMs = tracked.some(({ task }) => task.time.isHeldBack) ? INTERVAL_MS : QUIET_INTERVAL_MS
    const nowMs = instance.client.clock.monotonicMs()
    if (tracked.length === 0 || this.#isSampling || nowMs - this.#sampledMs < intervalMs) return
    this.#isSampling = true
    this.#sampledMs = nowMs
    this.#sample()
      .catch((error: unknown) => {
        if (this.#closing.signal.aborted) return
        if (isRetriableError(error)) this.#logger.warn({ error }, 'could not advance the watermarks; retrying')
        else wakeup.fail(error)
      })
      .finally(() => {
        this.#isSampling = false
      })
  }

  async #sample(): Promise<void> {
    const trackers = [...this.#trackers.values()]
    const nodes = trackers.flatMap(({ paths }) => [paths.own, ...paths.writers.values()].flat())
    const { cluster } = this.#parts.instance.client
    const { connectedCount } = cluster
    const sample = await sampleProgress(this.#parts.instance, nodes, this.#closing.signal)
    const hasReconnected = cluster.connectedCount > this.#connectedCount
    this.#connectedCount = connectedCount
    for (const tracker of trackers) tracker.update({ ...sample, hasReconnected })
    this.#nextAdvanceMs = 0
    this.#parts.wakeup.wake()
  }
}
