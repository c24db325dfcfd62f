import type { Client, OngoingMove, ReplicaPlace } from '@ottla/client'
import { placesOfTopics } from '@ottla/operations'
import type { PlannedPartition } from './move-plan.ts'
import { counted, inOrder, nameOf } from '@ottla/operations'
import { placesIn } from './start-moves.ts'
import { StoredReplicas } from '@ottla/operations'
import { clearBrokers, clearTopics, throttledTopics } from '@ottla/operations'

/** Says how far a plan is, or all that is being moved. Takes the throttles away once nothing is. */
export async function verifyMoves(
  client: Client,
  plan: readonly PlannedPartition[] | undefined,
  preserveThrottles: boolean,
): Promise<void> {
  const underWay = await client.admin.partitions.moves()
  const states = plan === undefined ? inOrder(underWay).map(inProgress) : await statesOf(client, plan, underWay)
  process.stdout.write(['Status of partition reassignment:', ...states, ''].join('\n'))
  const folders = await folderStates(client, placesIn(plan ?? []))
  process.stdout.write(`${folders.lines.join('\n')}\n`)
  if (underWay.length > 0 || folders.isMoving || preserveThrottles) return
  await clearThrottles(
    client,
    plan?.map(({ topic }) => topic),
  )
}

/** Of all brokers: where replicas came from is not known any more. */
export async function clearThrottles(client: Client, named: readonly string[] | undefined): Promise<void> {
  const brokers = (await client.admin.cluster.describe()).brokers.map(({ id }) => id).sort((a, b) => a - b)
  process.stdout.write(`Clearing broker-level throttles on ${counted('broker', brokers)}\n`)
  await clearBrokers(client, brokers)
  const topics = [...new Set(named ?? (await throttledTopics(client)))].sort()
  if (topics.length === 0) return
  process.stdout.write(`Clearing topic-level throttles on ${counted('topic', topics)}\n`)
  await clearTopics(client, topics)
}

function inProgress(move: OngoingMove): string {
  return `Reassignment of partition ${nameOf(move)} is still in progress.`
}

async function statesOf(client: Client, plan: readonly PlannedPartition[], underWay: readonly OngoingMove[]) {
  const moving = new Map(underWay.map((move) => [nameOf(move), move]))
  const topics = [...new Set(plan.map(({ topic }) => topic))]
  const known = (await client.admin.topics.list()).map(({ name }) => name)
  const now = await placesOfTopics(
    client,
    topics.filter((topic) => known.includes(topic)),
  )
  const replicasOf = new Map(now.map((one) => [nameOf(one), one.replicas.join()]))
  return inOrder(plan).map((one) => {
    const name = nameOf(one)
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
    const name = `${nameOf(place)}-${brokerId}`
    const { directory: current, nextDirectory: next } = stored.get(brokerId, place) ?? {}
    if (next !== undefined) isMoving = true
    if (next === directory) return `Reassignment of replica ${name} is still in progress.`
    const onBroker = `Partition ${nameOf(place)} on broker ${brokerId}`
    if (next !== undefined) return `${onBroker} is being moved to log dir ${next} instead of ${directory}.`
    if (current === directory) return `Reassignment of replica ${name} completed successfully.`
    if (current === undefined) return `${onBroker} is in no log dir that works.`
    return `${onBroker} is not being moved from log dir ${current} to ${directory}.`
  })
  return { lines, isMoving }
}
