import { nextTurn } from '@ottla/platform'
import type { TaskId } from '../../assignment/task-id.ts'
import type { MaybePromise } from '../../maybe-promise.ts'
import type { ThreadSensors } from '../../metrics/sensors.ts'
import type { ThreadAssignment } from '../group/task-group.ts'
import { TableBacklogs } from '../watermarks/table-backlogs.ts'
import { ThreadWatermarks } from '../watermarks/thread-watermarks.ts'
import { InputMerge } from './input-merge.ts'
import { type AssignedTask, LocalTask, type ThreadParts } from './local-task.ts'
import { TaskAlignment, type TaskUnit } from './task-alignment.ts'

/**
 * The maximum number of records restored from one changelog per loop iteration, so that running tasks are not starved.
 */
const RESTORE_RECORDS_MAX = 4096
/** The processing time that the tasks of a thread share in one loop iteration. */
const TURN_MS = 50

/** The tasks of one thread. It opens, restores and closes them until they match the assignment. */
export class ThreadTasks {
  readonly open = new Map<TaskId, LocalTask>()
  readonly #parts: ThreadParts
  readonly #sensors: ThreadSensors
  readonly #onChange: () => void
  readonly #alignment: TaskAlignment | undefined
  readonly #watermarks: ThreadWatermarks | undefined
  readonly #backlogs: TableBacklogs | undefined
  #assigned = new Map<TaskId, AssignedTask>()
  #pausedMs: number | undefined
  /** The running tasks, grouped for processing. Undefined after the tasks have changed. */
  #units: readonly TaskUnit[] | undefined

  constructor(parts: ThreadParts, sensors: ThreadSensors, onChange: () => void) {
    this.#parts = parts
    this.#sensors = sensors
    this.#onChange = () => {
      this.#units = undefined
      onChange()
    }
    const { settings, topology } = parts.instance
    if (settings.hasWatermarks) this.#watermarks = new ThreadWatermarks(parts)
    if (settings.pipeline !== undefined || settings.joinTablesFirst) this.#backlogs = new TableBacklogs(parts)
    if (settings.taskTimeAlignment && topology.internalTopics.size > 0)
      this.#alignment = new TaskAlignment(parts.instance, parts.writes)
  }

  get running(): LocalTask[] {
    return [...this.open.values()].filter(({ role }) => role === 'active')
  }

  get areAllRunning(): boolean {
    return [...this.#assigned].every(([id, { isActive }]) => !isActive || this.open.get(id)?.role === 'active')
  }

  /** True if all tasks are running and have read all input, and none has work that is due at a certain time. */
  get needsOnlyInput(): boolean {
    for (const id of this.#assigned.keys()) {
      const local = this.open.get(id)
      if (local?.input === undefined || local.task.hasClockWork || local.task.time.isHeldBack) return false
      if (local.task.outcomes.wait !== undefined) return false
      if (local.input.partitions.some(({ lag, head }) => lag !== 0 || head !== undefined)) return false
    }
    return true
  }

  /** Returns the changelog offset sums of this thread's tasks, and of tasks on disk that no thread has open. */
  async offsetSums(): Promise<Map<TaskId, number>> {
    const { directory, openTasks } = this.#parts.instance
    const sums = new Map<TaskId, number>()
    for (const [id, checkpoint] of (await directory?.tasks()) ?? []) {
      if (!openTasks.has(id))
        sums.set(
          id,
          [...checkpoint.values()].reduce((sum, { offset }) => sum + offset, 0),
        )
    }
    for (const [id, task] of this.open) if (task.changelogs.length > 0) sums.set(id, task.offsetSum)
    return sums
  }

  /** Returns the sums of changelog end offsets, for tasks that are reading their changelogs. */
  endOffsetSums(): Map<TaskId, number> {
    const reading = [...this.open].filter(
      ([, { changelogs }]) => changelogs.length > 0 && changelogs.every(({ isReading }) => isReading),
    )
    return new Map(
      reading.map(([id, { changelogs }]) => [id, changelogs.reduce((sum, { endOffset }) => sum + endOffset, 0)]),
    )
  }

  /** Applies a new assignment. Calls `commitOrRollBack` first if a running task has to stop. */
  async assign({ active, standby }: ThreadAssignment, commitOrRollBack: () => Promise<void>): Promise<void> {
    this.#assigned = new Map<TaskId, AssignedTask>([
      ...standby.map((plan) => [plan.id, { plan, isActive: false }] as const),
      ...active.map((plan) => [plan.id, { plan, isActive: true }] as const),
    ])
    const isChanged = ({ assigned, task }: LocalTask) => !isSame(assigned, this.#assigned.get(task.id))
    if (this.running.some(isChanged)) {
      const { clock } = this.#parts.instance.client
      const startMs = clock.monotonicMs()
      await commitOrRollBack()
      this.#sensors.revoked.record(1, clock.monotonicMs() - startMs)
    }
    const closing: LocalTask[] = []
    for (const task of [...this.open.values()].filter(isChanged)) {
      const next = this.#assigned.get(task.task.id)
      const isKept = next?.plan.changelogs.length === task.changelogs.length
      if (isKept) task.reassign(next)
      // A change that a processor has cached while it closed would hide the updates of the task's next owner.
      if (!isKept || task.task.cacheRoom.usedBytes > 0) closing.push(task)
    }
    await this.#close(closing, true)
    this.#parts.output.setbacks.keepOnly((id) => this.#assigned.get(id)?.isActive === true)
  }

  /** Closes the tasks that have uncommitted or corrupt state. They reopen from their checkpoints. */
  rollBack(): Promise<void> {
    const tasks = [...this.open.values()].filter(({ role, state }) => role === 'active' || state?.failure !== undefined)
    return this.#close(tasks, false)
  }

  loseActive(): Promise<void> {
    this.#assigned = new Map([...this.#assigned].filter(([, { isActive }]) => !isActive))
    const lost = [...this.open.values()].filter(({ assigned }) => assigned.isActive)
    return this.#close(lost, false)
  }

  closeAll({ isCommitted }: { readonly isCommitted: boolean }): Promise<void> {
    this.#watermarks?.close()
    this.#backlogs?.close()
    return this.#close([...this.open.values()], isCommitted)
  }

  /** Opens new tasks and applies fetched changelog records. Returns how many records were applied. */
  async restore(): Promise<number> {
    const { instance } = this.#parts
    if (instance.isPaused()) this.#pausedMs ??= instance.client.clock.now()
    else if (this.#pausedMs !== undefined) {
      for (const task of this.open.values()) task.resume(this.#pausedMs)
      this.#pausedMs = undefined
    }
    let count = 0
    for (const [id, assigned] of this.#assigned) {
      if (!instance.openTasks.has(id)) await this.#open(assigned)
      const task = this.open.get(id)
      if (task === undefined || task.role === 'active' || (task.role === 'standby' && instance.isPaused())) continue
      if (task.role === 'restoring') instance.timedOutTransactions.abortIfDue()
      count += await this.#restoreTask(task)
    }
    return count
  }

  /** Gives each running task a time slice. Tasks that wait for asynchronous functions do so concurrently, unless aligned. */
  async process(): Promise<number> {
    this.#units ??= this.#arrange()
    const units = this.#units
    // The records of a waiting stream can fill the fetch buffer that the tasks before its table need.
    if (this.#backlogs?.isWaiting)
      for (const { head, cursor } of this.running.flatMap(({ input }) => input!.partitions))
        if (head === undefined) cursor.feed.demand()
    const taskCount = units.reduce((sum, { tasks }) => sum + tasks.length, 0)
    const { clock } = this.#parts.instance.client
    const slices: Promise<number>[] = []
    let turnEndMs = clock.monotonicMs() + TURN_MS
    for (const unit of units) {
      // Each task processes at least one record, so slow records would otherwise block the event loop once for each task.
      if (clock.monotonicMs() >= turnEndMs) {
        // This marks a failed slice as handled during the wait. `allFinished` throws its error.
        void Promise.allSettled(slices)
        await nextTurn(clock)
        turnEndMs = clock.monotonicMs() + TURN_MS
      }
      slices.push(this.#processUnit(unit, (TURN_MS * unit.tasks.length) / taskCount))
    }
    const counts = await allFinished(slices)
    return counts.reduce((sum, count) => sum + count, 0)
  }

  /** Advances the watermarks of the running tasks. Returns true if there is more to do at once. */
  advanceWatermarks(): MaybePromise<boolean> {
    return this.#watermarks?.advance(this.running) ?? false
  }

  async punctuate(): Promise<void> {
    const { clock } = this.#parts.instance.client
    for (const { task, sensors } of this.running) {
      if (task.outcomes.mustWait()) continue
      if (task.timers.isBehind) await task.punctuateByStreamTime()
      if (task.hasClockWork) {
        const before = { count: task.punctuationCount, ms: clock.monotonicMs() }
        await task.punctuateByWallClock()
        const elapsedMs = clock.monotonicMs() - before.ms
        this.#sensors.punctuate.record(task.punctuationCount - before.count, elapsedMs)
        sensors.punctuate.record(task.punctuationCount - before.count, elapsedMs)
      }
      if (task.hasDueTimers) this.#parts.wakeup.wake()
    }
  }

  #arrange(): TaskUnit[] {
    const { client, settings } = this.#parts.instance
    const options = { clock: client.clock, maxTaskIdleMs: settings.maxTaskIdleMs }
    if (this.#alignment === undefined)
      return this.running.map((task) => ({ tasks: [task], merges: [new InputMerge([task.input!], options)] }))
    const starting = [...this.#assigned].filter(
      ([id, { isActive }]) => isActive && this.open.get(id)?.role !== 'active',
    )
    return this.#alignment.arrange(this.running, new Set(starting.map(([, { plan }]) => plan.subtopology.id)))
  }

  async #processUnit({ tasks, merges }: TaskUnit, sliceMs: number): Promise<number> {
    const { clock } = this.#parts.instance.client
    const startMs = clock.monotonicMs()
    const before = tasks.map(({ task, input }) => ({
      records: input!.processedCount,
      punctuations: task.punctuationCount,
    }))
    for (const merge of merges) {
      const processing = merge.process(sliceMs / merges.length)
      if (processing !== undefined) await processing
    }
    const elapsedMs = clock.monotonicMs() - startMs
    const counts = tasks.map(({ input }, index) => input!.processedCount - before[index]!.records)
    const total = counts.reduce((sum, count) => sum + count, 0)
    for (const [index, { task, input, sensors }] of tasks.entries()) {
      // Aligned tasks alternate from record to record, so each gets a share of the time by its number of records.
      sensors.process.record(counts[index]!, elapsedMs * (total === 0 ? 1 / tasks.length : counts[index]! / total))
      const punctuations = task.punctuationCount - before[index]!.punctuations
      for (const { punctuate } of [sensors, this.#sensors]) punctuate.record(punctuations)
      sensors.sample(task, input!)
    }
    for (const { state } of tasks) await state?.spill()
    return total
  }

  async #restoreTask(task: LocalTask): Promise<number> {
    const { client, logger } = this.#parts.instance
    const sensor = task.role === 'standby' ? this.#sensors.standbyUpdate : this.#sensors.restore
    const startMs = client.clock.monotonicMs()
    const count = task.restore(RESTORE_RECORDS_MAX)
    sensor.record(count, client.clock.monotonicMs() - startMs)
    task.sensors.restore.record(count)
    if (task.isStale) {
      logger.warn({ taskId: task.task.id }, 'the local state does not match its changelog; wiping and restoring it')
      await this.#close([task], false)
      return count
    }
    if (task.canActivate) {
      await task.activate()
      for (const input of task.input!.partitions) this.#backlogs?.add(input)
      this.#onChange()
    } else task.checkpointIfDue()
    await task.state?.spill()
    return count
  }

  async #open(assigned: AssignedTask): Promise<void> {
    const { openTasks, directory, planner } = this.#parts.instance
    const { id, subtopology } = assigned.plan
    let state: LocalTask['state']
    openTasks.add(id)
    try {
      if (planner.storesOf(subtopology).length > 0) state = await directory!.openTask(id)
      const local = new LocalTask(assigned, state, this.#parts)
      local.task.time.followsWatermark = this.#watermarks?.isFollowedBy(subtopology.id) === true
      this.open.set(id, local)
    } catch (error) {
      await state?.close()
      openTasks.delete(id)
      throw error
    }
    this.#sensors.taskCreated.record(1)
    this.#onChange()
  }

  async #close(tasks: readonly LocalTask[], isCommitted: boolean): Promise<void> {
    const { openTasks } = this.#parts.instance
    for (const { task } of tasks) this.open.delete(task.id)
    this.#sensors.taskClosed.record(tasks.length)
    this.#onChange()
    await allFinished(tasks.map((one) => one.close({ isCommitted }).finally(() => openTasks.delete(one.task.id))))
  }
}

function isSame(before: AssignedTask, now: AssignedTask | undefined): boolean {
  const topicsOf = ({ plan }: AssignedTask) => plan.inputs.map(({ topic }) => topic).join()
  return before.isActive === now?.isActive && topicsOf(before) === topicsOf(now)
}

/**
 * Like `Promise.all`, but rejects only after all promises have settled: a task must not be closed in the middle of a
 * record.
 */
async function allFinished<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises)
  return Promise.all(promises)
}
