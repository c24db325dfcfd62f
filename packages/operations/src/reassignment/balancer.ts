import { type BalancerStatus, type Client, type ConfigChange, succeeded } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { InputError } from '@ottla/record-io'
import { partitionName } from '../partition-order.ts'

const DRAINED = 'balancer.drain.brokers'

/** Returns the state of the controller's balancer. Throws if the active controller has none. */
export async function describeBalancer({ admin }: Client): Promise<BalancerStatus> {
  const status = await needing('DESCRIBE', () => admin.partitions.balancer())
  if (status !== undefined) return status
  throw new InputError(
    "the active controller has no balancer, because it runs Apache Kafka or an earlier Ottla; use 'ottla partitions reassign' instead",
  )
}

/** Turns balancing on or off for the whole cluster. Drains continue while it is off, and moves in flight finish. */
export function enableBalancer(client: Client, isEnabled: boolean): Promise<void> {
  return alter(client, { name: 'balancer.enable', operation: 'set', value: String(isEnabled) })
}

/** Pauses or resumes the balancer. A paused balancer cancels its moves in flight, including those of drains. */
export function pauseBalancer(client: Client, isPaused: boolean): Promise<void> {
  return alter(client, { name: 'balancer.paused', operation: 'set', value: String(isPaused) })
}

/** Checks that a broker can be drained, and returns the number of its replicas. Changes nothing. */
export async function checkDrain(client: Client, brokerId: number): Promise<number> {
  const { drains, deadBrokers } = await describeBalancer(client)
  const draining = drains.map((drain) => drain.brokerId)
  const { brokers } = await client.admin.cluster.describe({ includeFencedBrokers: true })
  const held = (await client.admin.topics.list()).flatMap(({ name: topic, partitions }) =>
    partitions.filter(({ replicas }) => replicas.includes(brokerId)).map((one) => ({ ...one, topic })),
  )
  if (draining.includes(brokerId)) return held.length
  if (held.length === 0 && !brokers.some(({ id }) => id === brokerId)) {
    const known = brokers.map(({ id }) => id).sort((a, b) => a - b)
    throw new InputError(`there is no broker ${brokerId}; the brokers are ${known.join(', ')}`)
  }
  const leaving = [brokerId, ...draining, ...deadBrokers]
  const remainingCount = brokers.filter(({ id }) => !leaving.includes(id)).length
  // A partition that is being reassigned lists both its old and its new replicas.
  const moves = await client.admin.partitions.moves()
  const removing = new Map(moves.map((move) => [partitionName(move), move.removing.length]))
  for (const one of held) {
    const factor = one.replicas.length - (removing.get(partitionName(one)) ?? 0)
    if (factor <= remainingCount) continue
    throw new InputError(
      `broker ${brokerId} cannot be drained: the replication factor of ${partitionName(one)} is ${factor}, and the number of remaining brokers would be ${remainingCount}; add a broker first`,
    )
  }
  return held.length
}

/** Asks the controller to move all replicas away from a broker. `describeBalancer` reports the progress. */
export function startDrain(client: Client, brokerId: number): Promise<void> {
  return alter(client, { name: DRAINED, operation: 'append', value: String(brokerId) })
}

/** Returns the running brokers that get no replicas because of a drain. Returns none if the user may not see that. */
export async function findDrainedBrokers({ admin, metadata }: Client): Promise<number[]> {
  const [defaults] = await admin.configs.describe([{ type: 'broker', name: '' }], { names: [DRAINED] })
  const value = defaults?.error === undefined ? defaults?.settings.find(({ name }) => name === DRAINED)?.value : ''
  return (value?.match(/\d+/g) ?? []).map(Number).filter((id) => metadata.brokers.has(id))
}

/** Lets a drained broker receive replicas again. */
export function endDrain(client: Client, brokerId: number): Promise<void> {
  return alter(client, { name: DRAINED, operation: 'subtract', value: String(brokerId) })
}

async function alter(client: Client, change: ConfigChange): Promise<void> {
  // Apache Kafka's controller would store the setting without acting on it.
  await describeBalancer(client)
  await needing('ALTER_CONFIGS', async () =>
    succeeded(await client.admin.configs.alter([{ resource: { type: 'broker', name: '' }, changes: [change] }])),
  )
}

/** Runs a request, and names the permission that it needs if it is denied. */
async function needing<Result>(permission: string, request: () => Promise<Result>): Promise<Result> {
  try {
    return await request()
  } catch (error) {
    if (!(error instanceof KafkaError && error.errorName === 'CLUSTER_AUTHORIZATION_FAILED')) throw error
    throw new KafkaError(error.errorName, `this needs the ${permission} permission on the cluster`, { cause: error })
  }
}
