import {
  type AssignableInstance,
  type AssignableTask,
  type AssignmentSettings,
  COLD_MOVE_COST,
  isStateful,
  moveCost,
  PROCESS_TAG,
} from './assignment-input.ts'
import { Balancer, leastBy } from './balancer.ts'

/** The instances that host each task: the active one first, then the standbys. */
export type Layout = Map<AssignableTask, AssignableInstance[]>

/** The cost per tag that a standby shares with another copy of its task. It outweighs traffic and move costs. */
const OVERLAP_COST = 2 ** 32
/** The overlap score of two copies on the same instance. It outweighs any number of shared tags. */
const SAME_INSTANCE_OVERLAP = 1024

/** Computes the balanced assignment that the group converges to, ignoring how much state has to be restored. */
export function targetLayout(
  tasks: readonly AssignableTask[],
  instances: readonly AssignableInstance[],
  settings: AssignmentSettings,
): Layout {
  const layout: Layout = new Map()
  const costOf = placementCost(instances, settings)
  const actives = new Balancer(instances, ({ threadCount }) => threadCount)
  for (const group of balanceGroups(tasks, settings.rackAwareAssignmentStrategy !== 'min_traffic')) {
    for (const [task, instance] of actives.spread(group, costOf)) layout.set(task, [instance])
  }
  addStandbys(layout, instances, settings)
  return layout
}

/**
 * Splits tasks into groups that are each spread evenly. Stateful tasks come first, so that they are also balanced among
 * themselves.
 */
export function balanceGroups(tasks: readonly AssignableTask[], isBySubtopology: boolean): AssignableTask[][] {
  const kinds = [tasks.filter(isStateful), tasks.filter((task) => !isStateful(task))]
  if (!isBySubtopology) return kinds
  return kinds.flatMap((kind) => [...Map.groupBy(kind, ({ subtopology }) => subtopology).values()])
}

function addStandbys(layout: Layout, instances: readonly AssignableInstance[], settings: AssignmentSettings): void {
  const stateful = [...layout.keys()].filter(isStateful)
  const tags = [...settings.rackAwareAssignmentTags, PROCESS_TAG]
  const costOf = placementCost(instances, settings)
  const overlapOf = (task: AssignableTask, instance: AssignableInstance) => overlap(instance, layout.get(task)!, tags)
  const balancer = new Balancer(instances, ({ threadCount }) => threadCount)
  const counts = new Map(instances.map((instance) => [instance, 0]))
  for (let left = Math.min(settings.numStandbyReplicas, instances.length - 1); left > 0; left--) {
    const balanced = balancer.spread(stateful, (task, one) => overlapOf(task, one) * OVERLAP_COST + costOf(task, one))
    for (const [task, proposed] of balanced) {
      // Surviving the loss of a zone matters more than balance.
      const chosen = leastBy(instances, (one) => [
        overlapOf(task, one),
        one === proposed ? 0 : 1,
        costOf(task, one),
        counts.get(one)! / one.threadCount,
      ])!
      counts.set(chosen, counts.get(chosen)! + 1)
      layout.get(task)!.push(chosen)
    }
  }
}

/** Returns the number of tag values that an instance shares with instances that already host the task. */
function overlap(
  instance: AssignableInstance,
  holders: readonly AssignableInstance[],
  tags: readonly string[],
): number {
  if (holders.includes(instance)) return SAME_INSTANCE_OVERLAP
  const isShared = (tag: string) => holders.some((holder) => holder.tags.get(tag) === instance.tags.get(tag))
  return tags.filter((tag) => instance.tags.has(tag) && isShared(tag)).length
}

function placementCost(instances: readonly AssignableInstance[], settings: AssignmentSettings) {
  const isRackAware = settings.rackAwareAssignmentStrategy !== 'none' && instances.every(({ rack }) => rack !== null)
  return (task: AssignableTask, instance: AssignableInstance): number => {
    if (!isRackAware) return moveCost(task, instance)
    const remoteCount = task.racks.filter((racks) => !racks.includes(instance.rack!)).length
    const traffic = remoteCount * COLD_MOVE_COST * settings.rackAwareAssignmentTrafficCost
    return traffic + moveCost(task, instance) * settings.rackAwareAssignmentNonOverlapCost
  }
}
