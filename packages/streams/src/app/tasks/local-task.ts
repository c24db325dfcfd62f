import { isRetriableError, type TopicPartition } from '@ottla/client'
import type { PartitionFeeds } from '@ottla/client/parts'
import { assert } from '@ottla/platform'
import { RUNNING } from '../../assignment/subscription-info.ts'
import type { TaskState } from '../../disk/task-state.ts'
import { TaskSensors } from '../../metrics/sensors.ts'
import type { Setbacks } from '../../runtime/setbacks.ts'
import { Task } from '../../runtime/task.ts'
import { REBUILD } from '../gaps.ts'
import type { InputOffset, TaskGroup } from '../group/task-group.ts'
import type { Instance } from '../instance.ts'
import type { TaskPlan } from '../topic-plan.ts'
import type { Wakeup } from '../wakeup.ts'
import { Changelog } from './changelog.ts'
import { checkOffsets, TombstoneCheck } from './input-checks.ts'
import { instanceHost, type TaskOutput } from './instance-host.ts'
import { PlacementCheck } from './placement-check.ts'
import { resumeTask, TaskInput } from './task-input.ts'
import { lookUpTaskStart, type TaskStart } from './task-start.ts'

/** The state of the records that a thread has produced. */
export interface WriteProgress {
  /** Returns the smallest timestamp of the records for a topic that are not acknowledged yet, or infinity. */
  oldestUnacknowledged(topic: string): number
  /** Returns the offset after the last acknowledged record of a partition, or 0. */
  acknowledgedEndOf(partition: TopicPartition): number
}

/** The objects that all tasks of one thread share. */
export interface ThreadParts {
  readonly instance: Instance
  readonly group: TaskGroup
  readonly wakeup: Wakeup
  readonly inputFeeds: PartitionFeeds
  readonly changelogFeeds: PartitionFeeds
  readonly output: TaskOutput & { readonly setbacks: Setbacks }
  readonly writes: WriteProgress
}

export interface AssignedTask {
  readonly plan: TaskPlan
  readonly isActive: boolean
}

/** The minimum time between offset lookups, for retries and for standbys that restore from an input topic. */
const LOOKUP_INTERVAL_MS_MIN = 1000

/**
 * The progress of a task in its current role. A new role starts at `lookingUp`, and a standby returns to `found` after
 * each further lookup.
 *
 *     lookingUp ──▶ found ──▶ following ──▶ running
 *                     └───────────┴──▶ stale
 */
type Phase =
  | { readonly name: 'lookingUp' }
  /** The committed offsets and log bounds are known. In `following`, the stores read their changelogs up to them. */
  | { readonly name: 'found' | 'following'; readonly start: TaskStart }
  | { readonly name: 'running'; readonly input: TaskInput; readonly tombstones: TombstoneCheck }
  /** The local state does not match the changelogs, and is wiped when the task closes. */
  | { readonly name: 'stale' }
  | { readonly name: 'closed' }

/**
 * A task on this instance. It keeps its stores when its role changes:
 *
 *     standby ◀──▶ restoring ──▶ active ──▶ standby
 *
 * Only committed state is ever checkpointed. A task with uncommitted writes closes without one, which discards them.
 */
export class LocalTask {
  readonly task: Task
  readonly state: TaskState | undefined
  readonly changelogs: readonly Changelog[]
  readonly sensors: TaskSensors
  assigned: AssignedTask
  /** The partition for which the task's watermark waits. */
  heldBy: TopicPartition | undefined
  readonly #parts: ThreadParts
  #lookup: AbortController | undefined
  #nextLookupMs = 0
  #phase: Phase = { name: 'lookingUp' }
  /** When the task stopped reading. It is undefined once its stores follow their changelogs again. */
  #stoppedMs: number | undefined
  /** Set once the schemas for queries of a standby are being loaded. */
  #preparing: Promise<void> | undefined
  #checkpointedMs: number
  /** `outdated` if the stores have committed changes that the last checkpoint lacks. */
  #lastCheckpoint: 'current' | 'outdated' = 'current'
  #nextCommit: Promise<boolean> | undefined
  #settleNextCommit: ((isCommitted: boolean) => void) | undefined

  constructor(assigned: AssignedTask, state: TaskState | undefined, parts: ThreadParts) {
    const { topology, settings, globalStores, client } = parts.instance
    const { id, subtopology, changelogs } = assigned.plan
    const host = instanceHost(parts.instance, state, parts.output)
    this.assigned = assigned
    this.state = state
    this.#parts = parts
    this.#stoppedMs = state?.savedMs
    this.#checkpointedMs = client.clock.monotonicMs()
    this.sensors = new TaskSensors(client.clock)
    this.task = new Task({
      id,
      topology,
      host,
      globalStores,
      nodes: subtopology.nodes,
      settings: settings.task,
      hasWatermark: settings.hasWatermarks,
    })
    this.task.initStores()
    this.changelogs = changelogs.map(
      (one) => new Changelog(one, this.task.stores.get(one.store)!, state?.offsetOf(one.store)),
    )
  }

  /** The input of the task. Set only while the task processes records. */
  get input(): TaskInput | undefined {
    return this.#phase.name === 'running' ? this.#phase.input : undefined
  }

  get tombstones(): TombstoneCheck | undefined {
    return this.#phase.name === 'running' ? this.#phase.tombstones : undefined
  }

  get isStale(): boolean {
    return this.#phase.name === 'stale'
  }

  get role(): 'active' | 'restoring' | 'standby' {
    if (!this.assigned.isActive) return 'standby'
    return this.input === undefined ? 'restoring' : 'active'
  }

  /** The time up to which a running task may close windows. Undefined if it has none, or no time is known. */
  get watermark(): number | undefined {
    const { time } = this.task
    const value = this.heldBy === undefined ? time.limit : time.watermark
    return this.input !== undefined && time.hasExpiringStores && value >= 0 ? value : undefined
  }

  get canActivate(): boolean {
    return (
      this.assigned.isActive &&
      this.#phase.name === 'following' &&
      this.changelogs.every(({ isRestored }) => isRestored)
    )
  }

  get offsetSum(): number {
    return this.input === undefined ? this.changelogs.reduce((sum, { offset }) => sum + offset, 0) : RUNNING
  }

  /** Changes the task's role or inputs. A running task must be committed first. */
  reassign(assigned: AssignedTask): void {
    assert(!this.#mayHaveUncommitted, 'a task would keep uncommitted writes in its new role')
    this.#stop()
    this.assigned = assigned
  }

  /** Checks what compaction has removed during a pause. */
  resume(pausedMs: number): void {
    this.tombstones?.afterStop(pausedMs)
    if (this.role !== 'standby') return
    this.#stoppedMs ??= pausedMs
    this.#stop()
  }

  /** Applies fetched changelog records and returns how many were applied. */
  restore(countMax: number): number {
    this.#lookUpIfDue()
    if (this.#phase.name === 'found') this.#follow(this.#phase.start)
    if (this.#phase.name !== 'following') return 0
    if (this.changelogs.some(({ isOutOfRange }) => isOutOfRange)) {
      this.#phase = { name: 'stale' }
      return 0
    }
    const count = this.changelogs.reduce((sum, changelog) => sum + changelog.restore(countMax), 0)
    if (count > 0) this.#lastCheckpoint = 'outdated'
    return count
  }

  async activate(): Promise<void> {
    assert(this.#phase.name === 'following' && this.canActivate, 'a task would run before its stores are restored')
    const { start } = this.#phase
    for (const changelog of this.changelogs) changelog.stop('end')
    await this.task.prepareStores()
    // The offset of a changelog also passes aborted records, which leave no state.
    const hasState =
      (this.#lastCheckpoint === 'outdated' || this.state?.savedMs !== undefined) &&
      this.changelogs.some(({ offset }) => offset > 0)
    const { instance } = this.#parts
    const { plan } = this.assigned
    const uncommitted = plan.inputs.filter((one) => start.committedOf(one) === undefined)
    for (const gap of start.gaps) instance.gaps.report(gap)
    if (start.gaps.length === 0) checkOffsets(instance, plan, uncommitted, hasState)
    // Checkpoint the stores before the processors start. A processor may write to a store in `init`, and then no
    // checkpoint is possible until the next commit.
    if (this.#lastCheckpoint === 'outdated') this.#checkpoint().catch(this.#parts.wakeup.wake)
    const input = new TaskInput(this.task, { plan, start, feeds: this.#parts.inputFeeds })
    const tombstones = new TombstoneCheck(instance, input)
    this.#phase = { name: 'running', input, tombstones }
    for (const one of input.partitions) one.placement = PlacementCheck.create(instance, this.task, one.topic)
    if (input.partitions.some(({ lag, cursor }) => lag ?? cursor.endOffset)) tombstones.afterStop(this.state?.savedMs)
  }

  /**
   * Advances the input and changelog offsets after a commit. `writtenEndOf` returns the offset after the thread's last
   * write to a changelog.
   */
  markCommitted(
    offsets: readonly InputOffset[],
    writtenEndOf: (changelog: Changelog['plan']) => number | undefined,
  ): void {
    this.input!.markCommitted(offsets)
    this.#lastCheckpoint = 'outdated'
    for (const { topic, fetchedTopicId } of offsets)
      if (fetchedTopicId === undefined) this.state?.inputIds.delete(topic)
      else this.state?.inputIds.set(topic, fetchedTopicId)
    for (const changelog of this.changelogs) {
      const { plan } = changelog
      const end = plan.isSource ? offsets.find(({ topic }) => topic === plan.topic)?.offset : writtenEndOf(plan)
      if (!plan.isSource && end !== undefined && end <= changelog.offset) {
        const subject = `${plan.topic}-${plan.partition}`
        const detail = `the changelog ${subject} was truncated or created again, so a restored store will lack updates`
        this.#parts.instance.gaps.report({
          code: 'LOG_TRUNCATED',
          subject,
          at: changelog.offset,
          detail,
          remedy: REBUILD,
        })
      }
      changelog.offset = end ?? changelog.offset
    }
  }

  /** Asks for a commit if the stores may have uncommitted writes. Resolves to false if the task discards them instead. */
  commitWrites(): Promise<boolean> {
    if (this.#phase.name === 'closed') return Promise.resolve(false)
    if (!this.#mayHaveUncommitted) return Promise.resolve(true)
    this.#nextCommit ??= new Promise((resolve) => {
      this.#settleNextCommit = resolve
      this.task.isCommitRequested = true
      this.#parts.wakeup.wake()
    })
    return this.#nextCommit
  }

  /** Reports to the callers of `commitWrites` what has become of all writes so far. */
  settleWrites(isCommitted: boolean): void {
    this.task.mayHaveWritten = false
    this.#settleNextCommit?.(isCommitted)
    this.#nextCommit = undefined
    this.#settleNextCommit = undefined
  }

  /** Starts a background checkpoint if one is due. The stores must have no uncommitted writes. */
  checkpointIfDue(): void {
    const { client, settings } = this.#parts.instance
    const isDue = client.clock.monotonicMs() - this.#checkpointedMs >= settings.stateCheckpointIntervalMs
    if (!isDue || this.#lastCheckpoint === 'current') return
    this.#checkpointedMs = Number.POSITIVE_INFINITY
    this.#checkpoint().then(
      () => {
        this.#checkpointedMs = client.clock.monotonicMs()
      },
      // A failed checkpoint only wakes the thread. The task's state keeps the error and throws it in the thread's next
      // iteration, if the task is still open.
      this.#parts.wakeup.wake,
    )
  }

  async close({ isCommitted }: { readonly isCommitted: boolean }): Promise<void> {
    const isSound = !this.isStale && this.state?.failure === undefined && (isCommitted || this.input === undefined)
    try {
      if (isSound && this.#lastCheckpoint === 'outdated') await this.#checkpoint()
    } finally {
      await this.#release()
    }
  }

  /** A standby or restoring task has only committed records. */
  get #mayHaveUncommitted(): boolean {
    return this.input !== undefined && this.task.mayHaveWritten
  }

  async #release(): Promise<void> {
    const { isStale } = this
    try {
      this.#stop({ name: 'closed' })
      this.task.close()
    } finally {
      await (isStale ? this.state?.wipe() : this.state?.close())
    }
  }

  /** It is not `async`, so that the assertion also reaches the callers that do not wait. */
  #checkpoint(): Promise<void> {
    assert(!this.#mayHaveUncommitted, 'a checkpoint would save uncommitted writes')
    this.#lastCheckpoint = 'current'
    const offsets = new Map(this.changelogs.map(({ plan, checkpoint }) => [plan.store, checkpoint]))
    return this.state?.checkpoint(offsets) ?? Promise.resolve()
  }

  /**
   * Looks up the task's offsets in the background: the lookup can wait for another instance's transaction, which must
   * not block other tasks.
   */
  #lookUpIfDue(): void {
    const { instance, group, wakeup } = this.#parts
    const { clock } = instance.client
    if (clock.monotonicMs() < this.#nextLookupMs) return
    const { plan, isActive } = this.assigned
    this.#nextLookupMs = Number.POSITIVE_INFINITY
    this.#lookup = new AbortController()
    const { signal } = this.#lookup
    // Committed offsets bound the restoration from an input topic, and their watermark bounds the expiry of entries.
    const followsCommits = this.task.time.hasExpiringStores || plan.changelogs.some(({ isSource }) => isSource)
    const onFound = (start: TaskStart) => {
      if (signal.aborted || this.isStale) return
      this.#phase = { name: 'found', start }
      if (!isActive && followsCommits) {
        this.#nextLookupMs = clock.monotonicMs() + Math.max(instance.settings.commitIntervalMs, LOOKUP_INTERVAL_MS_MIN)
      }
      wakeup.wake()
    }
    const onFailed = (error: unknown) => {
      if (signal.aborted) return
      this.#nextLookupMs = clock.monotonicMs() + LOOKUP_INTERVAL_MS_MIN
      if (isRetriableError(error))
        instance.logger.warn({ taskId: plan.id, error }, 'could not look up offsets; retrying')
      else wakeup.fail(error)
    }
    const [local, stoppedMs, inputIds] = [this.changelogs, this.#stoppedMs, this.state?.inputIds]
    lookUpTaskStart(plan, { instance, group, isActive, followsCommits, local, stoppedMs, inputIds, signal }).then(
      onFound,
      onFailed,
    )
  }

  #follow(start: TaskStart): void {
    const { instance, changelogFeeds } = this.#parts
    const listener = this.assigned.isActive ? instance.listeners.onRestore : instance.listeners.onStandbyUpdate
    this.#stoppedMs = undefined
    this.#phase = start.isOutdated ? { name: 'stale' } : { name: 'following', start }
    if (this.isStale) return
    resumeTask(this.task, this.assigned.plan, start)
    if (!this.assigned.isActive) this.#preparing ??= this.#prepareForQueries()
    for (const changelog of this.changelogs) {
      changelog.follow(changelogFeeds, start.boundsOf(changelog.plan), (event) =>
        listener?.({ ...event, taskId: this.task.id }),
      )
    }
  }

  /** Loads the schemas that queries of a standby need. It runs in the background, because active tasks must not wait. */
  async #prepareForQueries(): Promise<void> {
    try {
      await this.task.prepareStores()
    } catch (error) {
      this.#parts.instance.logger.warn({ taskId: this.task.id, error }, 'could not load the schemas of a standby')
    }
  }

  #stop(next: Phase = { name: 'lookingUp' }): void {
    this.settleWrites(false)
    this.#lookup?.abort()
    this.#nextLookupMs = 0
    this.input?.close()
    this.#phase = next
    for (const changelog of this.changelogs) changelog.stop('suspended')
    this.task.stop()
  }
}
