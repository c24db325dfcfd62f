import type { PartitionDescription } from '@ottla/client'
import { coordinatorPartition } from '@ottla/protocol'
import { untilAllBrokersSee } from './broker-views.ts'
import type { TestBroker } from './machine/test-node.ts'
import { RequestFaults } from './requests/request-faults.ts'
import { only, type TestContext } from './test-context.ts'
import { describeGroup } from './topics/test-group.ts'
import { until } from './waiting.ts'

/**
 * Injects faults into a test cluster: requests, connections, leaders, sessions, transactions and disks.
 *
 * @example
 * ```ts
 * import { startBroker } from '@ottla/testing'
 *
 * await using kafka = await startBroker({ topics: ['orders'] })
 * kafka.faults.fail('Produce', 'NOT_LEADER_OR_FOLLOWER', { times: 2, topic: 'orders' })
 * ```
 */
export class Faults extends RequestFaults {
  readonly #context: TestContext

  /** @internal */
  constructor(context: TestContext, onMistake: (error: unknown) => void) {
    super(onMistake)
    this.#context = context
  }

  /** Closes the connections of all clients, to one broker or to all. */
  disconnectClients(brokerId?: number): void {
    for (const broker of this.#brokers(brokerId)) broker.disconnectClients()
  }

  /** Makes writes fail with KAFKA_STORAGE_ERROR until `freeDisk`, on one broker or on all. */
  fillDisk(brokerId?: number): void {
    for (const broker of this.#brokers(brokerId)) broker.isDiskFull = true
  }

  /** Undoes `fillDisk`, on one broker or on all. */
  freeDisk(brokerId?: number): void {
    for (const broker of this.#brokers(brokerId)) broker.isDiskFull = false
  }

  /** Cancels pending request faults and frees the disks. Stopped brokers stay stopped. */
  override clear(): void {
    super.clear()
    this.freeDisk()
  }

  /** Kills the leader of a partition. Resolves with the killed broker once another one is the leader. */
  async loseLeader(topic: string, partition = 0): Promise<TestBroker> {
    const { leader } = await this.#withSuccessor(topic, partition)
    const broker = this.#context.broker(leader)
    await broker.kill()
    await this.#untilLeader(topic, partition, (id) => id !== leader && id >= 0)
    return broker
  }

  /** Moves a partition's leadership to another replica, and resolves with the new leader. All brokers keep running. */
  async moveLeader(topic: string, partition = 0, brokerId?: number): Promise<TestBroker> {
    const { leader, replicas, successor } = await this.#withSuccessor(topic, partition)
    const next = brokerId ?? successor
    if (!replicas.includes(next)) {
      throw new Error(
        `broker ${next} has no replica of ${topic}-${partition}: its replicas are on ${replicas.join(', ')}`,
      )
    }
    if (next === leader) return this.#context.broker(next)
    const { partitions } = (await this.#context.client()).admin
    only(await partitions.move([{ topic, partition, replicas: [next, ...replicas.filter((id) => id !== next)] }]))
    await until(`broker ${next} to be elected for ${topic}-${partition}`, async () => {
      const [outcome] = await partitions.electLeaders('preferred', [{ topic, partition }])
      return outcome?.error === undefined || outcome.error.errorName === 'ELECTION_NOT_NEEDED'
    })
    await this.#untilLeader(topic, partition, (id) => id === next)
    return this.#context.broker(next)
  }

  /** Moves the coordinator of a group or a transactional id to another broker, and resolves with that broker. */
  async moveCoordinator(
    of:
      | {
          /** The group whose coordinator moves. */
          readonly groupId: string
        }
      | {
          /** The transactional id whose coordinator moves. */
          readonly transactionalId: string
        },
  ): Promise<TestBroker> {
    const [kind, key, topic] =
      'groupId' in of
        ? (['group', of.groupId, '__consumer_offsets'] as const)
        : (['transaction', of.transactionalId, '__transaction_state'] as const)
    const client = await this.#context.client()
    // The first coordinator lookup creates the internal topic.
    await client.retrying(() => client.cluster.coordinator(kind, key))
    const { partitions } = await client.retrying(() => client.topic(topic, { fresh: true }))
    return this.moveLeader(topic, coordinatorPartition(key, partitions.length))
  }

  /** Removes the members of a group as a session timeout does: all of them, or those of one client id. */
  async expireSession(
    groupId: string,
    {
      clientId,
    }: {
      /** Selects the member with this `client.id`. */
      readonly clientId?: string
    } = {},
  ): Promise<void> {
    const client = await this.#context.client()
    if ((await describeGroup(client, groupId))?.isShare === true) {
      const advice = "faults.fail('ShareGroupHeartbeat', 'UNKNOWN_MEMBER_ID') makes a worker join again"
      throw new Error(`${groupId} is a share group, and Kafka has no request that removes its members; ${advice}`)
    }
    const { groups } = client.admin
    const members = (await groups.describe(groupId)).members
      .filter((member) => clientId === undefined || member.clientId === clientId)
      .map(({ memberId }) => ({ memberId }))
    if (members.length === 0) {
      throw new Error(`group ${groupId} has no member${clientId === undefined ? '' : ` with client id ${clientId}`}`)
    }
    for (const outcome of await groups.removeMembers(groupId, members, 'a test expired the session')) only([outcome])
  }

  /** Aborts the open transaction of a transactional id and fences its producer. */
  async expireTransaction(transactionalId: string): Promise<void> {
    const { transactions } = (await this.#context.client()).admin
    const { state } = await transactions.describe(transactionalId)
    if (state !== 'Ongoing') throw new Error(`${transactionalId} has no open transaction: its state is ${state}`)
    only(await transactions.fence([transactionalId]))
  }

  #brokers(id: number | undefined) {
    return id === undefined ? this.#context.brokers() : [this.#context.broker(id)]
  }

  async #describe(topic: string, partition: number): Promise<PartitionDescription> {
    const { topics } = (await this.#context.client()).admin
    const found = only(await topics.describe([topic])).partitions.find((one) => one.partition === partition)
    if (found === undefined) throw new Error(`topic ${topic} has no partition ${partition}`)
    return found
  }

  async #withSuccessor(topic: string, partition: number): Promise<PartitionDescription & { successor: number }> {
    let found = await this.#describe(topic, partition)
    const isOther = (id: number) => id !== found.leader && this.#context.broker(id).isRunning
    if (!found.replicas.some(isOther)) {
      throw new Error(`no other running broker has a replica of ${topic}-${partition}: this fault needs startCluster()`)
    }
    await until(`a second replica of ${topic}-${partition} to be in sync`, async () => {
      found = await this.#describe(topic, partition)
      return found.leader >= 0 && found.isr.some(isOther)
    })
    return { ...found, successor: found.isr.find(isOther)! }
  }

  #untilLeader(topic: string, partition: number, fits: (leader: number) => boolean): Promise<void> {
    return untilAllBrokersSee(this.#context, `another leader for ${topic}-${partition}`, [topic], ({ topics }) =>
      fits(topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId ?? -1),
    )
  }
}
