/** Reports what the brokers have removed before a task could read it. The task cannot repair these losses. */
import type { TopicPartition, Verdict } from '@ottla/client'
import { CatchUp, checkPositions, gapOf } from '@ottla/client/parts'
import { REBUILD } from '../gaps.ts'
import type { Instance } from '../instance.ts'
import type { TaskPlan } from '../topic-plan.ts'
import type { InputPartition } from './input-partition.ts'
import type { TaskInput } from './task-input.ts'

/** The processor metadata entry with the wall-clock time at which a task began with a backlog. */
const BEGAN_KEY = 'began:'
/** A shorter lag causes no request. */
const LAG_MS_MIN = 60_000
/** A check may read the whole backlog, so the next one waits this many times as long as it took. */
const CHECK_PAUSE_FACTOR = 10

/** Reports the verdict on an input that is being read. */
export function reportInput({ gaps }: Instance, verdict: Verdict): void {
  const gap = gapOf(verdict)
  if (gap !== undefined) gaps.report(gap.code === 'READER_OVERTAKEN' ? gap : { ...gap, remedy: REBUILD })
}

/** Without local state to tell, reports a task that seems to have run before, but lacks committed offsets. */
export function checkOffsets(
  { gaps, settings, planner }: Instance,
  plan: TaskPlan,
  uncommitted: readonly TopicPartition[],
  hasState: boolean,
): void {
  const { sources } = planner
  const lacksAll = uncommitted.length === plan.inputs.length
  // With this setting, offsets are committed before the first start.
  const hadOffsets =
    lacksAll &&
    settings.addedPartitionsFromStart &&
    uncommitted.some(({ topic }) => sources.resetOf(topic).kind === 'latest')
  // A task commits all of its inputs together, but a pattern finds new topics.
  for (const { topic, partition } of hasState || hadOffsets ? uncommitted : [])
    if (lacksAll || !(sources.nodeOf(topic)?.topics instanceof RegExp))
      gaps.report({ code: 'OFFSETS_MAYBE_LOST', subject: `${topic}-${partition}` })
}

/** Reports, once for each input, that compaction may have removed tombstones before the task read them. */
export class TombstoneCheck {
  readonly #instance: Instance
  readonly #input: TaskInput
  readonly #watched = new Map<InputPartition, { readonly catchUp: CatchUp; dueMs: number }>()

  constructor(instance: Instance, input: TaskInput) {
    this.#instance = instance
    this.#input = input
    for (const one of input.partitions)
      if (!instance.planner.sources.isRepartition(one.topic))
        this.#watched.set(one, { catchUp: new CatchUp(instance.client.clock.now()), dueMs: 0 })
  }

  afterStop(stoppedMs: number | undefined): void {
    // A task has not read the rows that were deleted before it began, however old its records are.
    const { processorMetadata, streamTime } = this.#input.task
    if (streamTime < 0) processorMetadata.set(BEGAN_KEY, Math.floor(this.#instance.client.clock.now()))
    // Without local state, only the task's last record shows when it stopped.
    for (const one of this.#watched.keys())
      void this.#check(one, Math.max(stoppedMs ?? one.partitionTime, processorMetadata.get(BEGAN_KEY) ?? -1))
  }

  checkLag(): void {
    const nowMs = this.#instance.client.clock.now()
    for (const [one, { catchUp, dueMs }] of this.#watched) {
      const caughtUpMs = catchUp.note(one.cursor.offset ?? Infinity, one.cursor.endOffset, nowMs)
      if (nowMs - caughtUpMs > LAG_MS_MIN && nowMs > dueMs) void this.#check(one, caughtUpMs)
    }
  }

  /** It never rejects. */
  async #check(input: InputPartition, caughtUpMs: number): Promise<void> {
    const { client, logger } = this.#instance
    const { topic, partition, cursor } = input
    const { offset = 0, topicId } = cursor
    const watch = this.#watched.get(input)!
    const startMs = client.clock.now()
    if (offset === 0) return
    watch.dueMs = Infinity
    try {
      const [verdict] = await checkPositions(client.cluster, [{ topic, partition, offset, topicId, caughtUpMs }])
      // The fetcher meets the other findings.
      if (verdict!.kind === 'tombstonesLost' && this.#watched.delete(input)) reportInput(this.#instance, verdict!)
    } catch (error) {
      if (!client.cluster.isClosed) logger.warn({ topic, partition, error }, 'could not check for missed tombstones')
    }
    watch.dueMs = startMs + Math.max(LAG_MS_MIN, CHECK_PAUSE_FACTOR * (client.clock.now() - startMs))
  }
}
