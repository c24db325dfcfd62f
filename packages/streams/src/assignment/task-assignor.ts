import { assert } from '@ottla/platform'
import { type AssignableInstance, type AssignableTask, type AssignmentSettings, lagOf } from './assignment-input.ts'
import { leastBy } from './balancer.ts'
import { type Layout, targetLayout } from './target-layout.ts'

export interface TaskAssignment {
  /** The instances of each task. Warm-up replicas are listed as standbys. */
  readonly layout: Layout
  /** True if some tasks are not on their target instance yet, so a probing rebalance has to check their warm-ups. */
  readonly needsProbing: boolean
}

/**
 * Assigns tasks to instances for high availability (KIP-441). A task moves to its target only once the state there has caught
 * up. Until then it stays on the instance with the most recent state, and the target gets a warm-up replica.
 */
export function assignTasks(
  tasks: readonly AssignableTask[],
  instances: readonly AssignableInstance[],
  settings: AssignmentSettings,
): TaskAssignment {
  const layout = targetLayout(tasks, instances, settings)
  if (settings.taskAssignor === 'sticky') return { layout, needsProbing: false }
  const deferrals = new Deferrals(instances, settings)
  const replicaCounts = new Map([...layout].map(([task, holders]) => [task, holders.length]))
  // Handle active tasks before standby tasks, because the number of warm-up replicas is limited and active tasks have
  // priority.
  for (const [task, holders] of layout) deferrals.deferActive(task, holders)
  for (const [task, holders] of layout) {
    for (let index = 1; index < replicaCounts.get(task)!; index++) deferrals.deferStandby(task, holders, index)
    assert(new Set(holders).size === holders.length, 'an instance would have two copies of a task')
  }
  return { layout, needsProbing: deferrals.hasDeferred }
}

/** Temporarily replaces target instances whose state lags too much with instances that are more caught up. */
class Deferrals {
  readonly #instances: readonly AssignableInstance[]
  readonly #acceptableLag: number
  readonly #standInCounts = new Map<AssignableInstance, number>()
  /** Tasks whose target instance catches up as a regular standby instead of a warm-up replica. */
  readonly #swapped = new Set<AssignableTask>()
  #warmupsLeft: number

  constructor(instances: readonly AssignableInstance[], settings: AssignmentSettings) {
    this.#instances = instances
    this.#acceptableLag = settings.acceptableRecoveryLag
    this.#warmupsLeft = settings.maxWarmupReplicas
  }

  get hasDeferred(): boolean {
    return this.#standInCounts.size > 0
  }

  deferActive(task: AssignableTask, holders: AssignableInstance[]): void {
    const target = holders[0]!
    const standIn = this.#takeStandIn(task, target, this.#instances)
    if (standIn === undefined) return
    const standbyIndex = holders.indexOf(standIn)
    holders[0] = standIn
    if (standbyIndex < 0) this.#warmUp(holders, target)
    else {
      holders[standbyIndex] = target
      this.#swapped.add(task)
    }
  }

  deferStandby(task: AssignableTask, holders: AssignableInstance[], index: number): void {
    if (this.#swapped.has(task)) return
    const target = holders[index]!
    const others = this.#instances.filter((one) => !holders.includes(one) && this.#excessLag(task, one) === 0)
    const standIn = this.#takeStandIn(task, target, others)
    if (standIn === undefined) return
    holders[index] = standIn
    this.#warmUp(holders, target)
  }

  #takeStandIn(task: AssignableTask, target: AssignableInstance, candidates: readonly AssignableInstance[]) {
    const targetLag = this.#excessLag(task, target)
    if (targetLag === 0) return undefined
    const countOf = (instance: AssignableInstance) => this.#standInCounts.get(instance) ?? 0
    const best = leastBy(candidates, (one) => [
      this.#excessLag(task, one),
      one.ownedTasks.has(task.id) ? 0 : 1,
      countOf(one) / one.threadCount,
    ])
    if (best === undefined || this.#excessLag(task, best) >= targetLag) return undefined
    this.#standInCounts.set(best, countOf(best) + 1)
    return best
  }

  #warmUp(holders: AssignableInstance[], target: AssignableInstance): void {
    if (this.#warmupsLeft === 0) return
    this.#warmupsLeft--
    holders.push(target)
  }

  #excessLag(task: AssignableTask, instance: AssignableInstance): number {
    return Math.max(0, lagOf(task, instance) - this.#acceptableLag)
  }
}
