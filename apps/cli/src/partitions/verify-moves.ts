import type { Client, OngoingMove, ReplicaPlace } from '@ottla/client'
import {
  clearBrokerThrottles,
  clearTopicThrottles,
  liveBrokerIds,
  type PlannedPartition,
  partitionName,
  plannedLogDirs,
  StoredReplicas,
  sortPartitions,
  throttledTopics,
  topicAssignment,
} from '@ottla/operations'
import { listed } from '../output/amounts.ts'

/** Prints the status of a plan, or of all reassignments in progress. Removes the throttles once none is in progress. */
export async function verifyMoves(
  client: Client,
  plan: readonly PlannedPartition[] | undefined,
  preserveThrottles: boolean,
): Promise<void> {
  const inFlight = await client.admin.partitions.moves()
  const states = plan === undefined ? sortPartitions(inFlight).map(inProgress) : await statesOf(client, plan, inFlight)
  process.stdout.write(['Status of partition reassignment:', ...states, ''].join('\n'))
  const folders = await folderStates(client, plannedLogDirs(plan ?? []))
  process.stdout.write(`${folders.lines.join('\n')}\n`)
  if (inFlight.length > 0 || folders.isMoving || preserveThrottles) return
  await clearThrottles(
    client,
    plan?.map(({ topic }) => topic),
  )
}

/**
 * Removes the throttles from all brokers, because the source brokers of a finished reassignment are no longer known.
 */
export async function clearThrottles(client: Client, named: readonly string[] | undefined): Promise<void> {
  const brokers = (await liveBrokerIds(client.admin)).sort((a, b) => a - b)
  process.stdout.write(`Clearing broker-level throttles on ${listed('broker', brokers)}\n`)
  await clearBrokerThrottles(client, brokers)
  const topics = [...new Set(named ?? (await throttledTopics(client)))].sort()
  if (topics.length === 0) return
  process.stdout.write(`Clearing topic-level throttles on ${listed('topic', topics)}\n`)
  await clearTopicThrottles(client, topics)
}

function inProgress(move: OngoingMove): string {
  return `Reassignment of partition ${partitionName(move)} is still in progress.`
}

async function statesOf(client: Client, plan: readonly PlannedPartition[], inFlight: readonly OngoingMove[]) {
  const moving = new Map(inFlight.map((move) => [partitionName(move), move]))
  const topics = [...new Set(plan.map(({ topic }) => topic))]
  const known = (await client.admin.topics.list()).map(({ name }) => name)
  const now = await topicAssignment(
    client,
    topics.filter((topic) => known.includes(topic)),
  )
  const replicasOf = new Map(now.map((one) => [partitionName(one), one.replicas.join()]))
  return sortPartitions(plan).map((one) => {
    const name = partitionName(one)
    const move = moving.get(name)
    if (move !== undefined) return inProgress(move)
    const [is, wanted] = [replicasOf.get(name) ?? '', one.replicas.join()]
    if (is === wanted) return `Reassignment of partition ${name} is completed.`
    return `There is no active reassignment of partition ${name}, but replica set is ${is} rather than ${wanted}.`
  })
}

async function folderStates(client: Client, places: readonly ReplicaPlace[]) {
  const stored = await StoredReplicas.of(
    client,
    places.map(({ brokerId }) => brokerId),
    places,
  )
  let isMoving = false
  const lines = places.map((place) => {
    const { brokerId, directory } = place
    const name = `${partitionName(place)}-${brokerId}`
    const { directory: current, nextDirectory: next } = stored.get(brokerId, place) ?? {}
    if (next !== undefined) isMoving = true
    if (next === directory) return `Reassignment of replica ${name} is still in progress.`
    const onBroker = `Partition ${partitionName(place)} on broker ${brokerId}`
    if (next !== undefined) return `${onBroker} is being moved to log dir ${next} instead of ${directory}.`
    if (current === directory) return `Reassignment of replica ${name} completed successfully.`
    if (current === undefined) return `${onBroker} is not in any online log directory.`
    return `${onBroker} is not being moved from log dir ${current} to ${directory}.`
  })
  return { lines, isMoving }
}
