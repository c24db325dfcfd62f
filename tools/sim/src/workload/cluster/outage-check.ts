import { type Client, recoveryOf } from '@ottla/client'
import { incrementalAlterConfigsApi } from '@ottla/protocol/messages'
import { demand } from '../../checkers/violation.ts'
import { ClusterClient } from './cluster-client.ts'
import { type ClusterStage, TOPIC } from './cluster-stage.ts'
import { clientOn } from './cluster-work.ts'
import { type Outage, PACKET_BYTES } from './outage.ts'

type Topics = Awaited<ReturnType<ClusterClient['topicsOn']>>

/**
 * How long to check that a replica on a failed disk stays out of the ISR. A follower that kept fetching would rejoin
 * within this time.
 */
const REJOIN_MS = 2_500
const WRITE_MS = 4_000
const TOPIC_RESOURCE = 2

/** Checks that the cluster serves its clients while one node stays broken. */
export class OutageCheck {
  readonly #stage: ClusterStage
  readonly #inspector: ClusterClient
  /** A client that connects before the outage, and so has to discover the new leaders by itself. */
  readonly #application: Client
  #writtenCount = 0

  constructor(stage: ClusterStage) {
    this.#stage = stage
    this.#inspector = new ClusterClient(stage, 'outage inspector')
    this.#application = clientOn(stage, 'application')
  }

  /** Connects the application's client by producing a record. Call it before the outage begins. */
  connect(limitMs: number): Promise<void> {
    return this.#stage.until(limitMs, () => this.#write(0))
  }

  /**
   * Checks that, within `limitMs`, all partitions have healthy leaders that every broker agrees on, and that partitions
   * with enough replicas accept records again.
   */
  async run(outage: Outage, limitMs: number): Promise<void> {
    const { world, plan } = this.#stage
    const endMs = world.nowMs + limitMs
    const until = (findProblem: () => Promise<string | undefined>) =>
      this.#stage.until(Math.max(0, Math.round(endMs - world.nowMs)), async () => {
        const problem = await findProblem()
        return problem && `in the outage of node ${outage.nodeId} (${outage.kind}), ${problem}`
      })
    if (outage.kind === 'full disk') await until(() => this.#changeMetadata())
    // A link that loses only large messages is no fault until there is one. Whether this write succeeds does not matter.
    if (outage.dropsLargeMessages) await this.#write(0, 2 * PACKET_BYTES)
    let topics: Topics = []
    await until(async () => {
      topics = await this.#newestTopics()
      if (topics.length === 0) return 'the brokers do not have the newest metadata'
      return (
        (await this.#findStaleLeader(outage, topics)) ?? findAffectedReplica(outage, topics) ?? findLeaderless(topics)
      )
    })
    for (const { partitionIndex, replicaNodes } of topics.find(({ name }) => name === TOPIC)!.partitions) {
      const healthy = replicaNodes.filter((id) => !outage.affectsReplica(id, `${TOPIC}-${partitionIndex}`))
      const isWritable = healthy.length >= Number(plan.settings['min.insync.replicas'])
      if (isWritable && partitionIndex < plan.partitionCount) await until(() => this.#write(partitionIndex))
    }
    if (outage.kind === 'failed directory') await this.#checkNoRejoin(outage)
  }

  async #checkNoRejoin(outage: Outage): Promise<void> {
    const { world } = this.#stage
    for (const endMs = world.nowMs + REJOIN_MS; world.nowMs < endMs; await world.sleep(250)) {
      const problem = findAffectedReplica(outage, await this.#newestTopics())
      demand(problem === undefined, () => `a replica on a failed disk has rejoined: ${problem}`)
    }
  }

  /**
   * Changes a topic setting, because a broker with a full disk notices that it cannot store metadata only when new
   * metadata arrives.
   */
  async #changeMetadata(): Promise<string | undefined> {
    const { world, servingBrokerIds } = this.#stage
    const configs = [{ name: 'max.message.bytes', configOperation: 0, value: String(1e6 + Math.round(world.nowMs)) }]
    const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: TOPIC, configs }]
    const response = await this.#inspector.on(servingBrokerIds[0]!, (connection) =>
      connection.send(incrementalAlterConfigsApi, { resources }),
    )
    return response?.responses[0]?.errorCode === 0 ? undefined : 'a topic setting cannot be changed'
  }

  /** Returns the current topic metadata, or an empty list while a serving broker lags behind the controllers. */
  async #newestTopics(): Promise<Topics> {
    const { metadataEnd, servingBrokerIds } = this.#stage
    if (metadataEnd === undefined || !servingBrokerIds.every((id) => this.#stage.knowsMetadata(id, metadataEnd)))
      return []
    return this.#inspector.topicsOn(servingBrokerIds[0]!)
  }

  /**
   * Looks for a reachable broker that reports stale leaders, or whose readiness probe disagrees with whether it is in
   * service. The broken broker is allowed not to respond, provided that its readiness probe fails.
   */
  async #findStaleLeader(outage: Outage, topics: Topics): Promise<string | undefined> {
    const { plan, cluster, machines } = this.#stage
    const expected = describeLeaders(topics)
    const isProbed = outage.isVoluntary || outage.kind === 'full disk' || outage.kind === 'cut off'
    for (const id of plan.brokerIds) {
      const isOut = outage.isOutOfService(id)
      if (isOut && (!isProbed || !machines.isUp(id))) continue
      const found = describeLeaders(await this.#inspector.topicsOn(id))
      const isReady = machines.isUp(id) && cluster.node(id).broker.health.isReady
      if (found === '' && isOut && !isReady) continue
      if (found !== expected) return `broker ${id} (ready: ${isReady}) names the leaders [${found}], not [${expected}]`
      if (isReady === isOut) return `the readiness probe of broker ${id} ${isReady ? 'succeeds' : 'fails'}`
    }
    return undefined
  }

  async #write(partition: number, sizeBytes = 0): Promise<string | undefined> {
    const value = `application/${this.#writtenCount}`
    this.#writtenCount += 1
    try {
      const [written] = await this.#application.produce(TOPIC, [{ value: value.padEnd(sizeBytes, '.'), partition }], {
        timeoutMs: WRITE_MS,
      })
      this.#stage.history.acknowledged(partition, written!.offset, value)
      return undefined
    } catch (error) {
      if (recoveryOf(error) !== 'retriable') throw error
      return `${TOPIC}-${partition} accepts no record: ${error}`
    }
  }
}

function partitionsOf(topics: Topics) {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((partition) => ({ ...partition, folder: `${name}-${partition.partitionIndex}` })),
  )
}

function findAffectedReplica(outage: Outage, topics: Topics): string | undefined {
  const found = partitionsOf(topics).find(({ folder, isrNodes }) =>
    isrNodes.some((id) => outage.affectsReplica(id, folder)),
  )
  return found && `broker ${outage.nodeId} is in the ISR [${found.isrNodes}] of ${found.folder}`
}

function findLeaderless(topics: Topics): string | undefined {
  const found = partitionsOf(topics).find(({ leaderId }) => leaderId === -1)
  return found && `${found.folder} has no leader`
}

/** Describes the leaders of `TOPIC` only, because other topics may be created and deleted at any time. */
function describeLeaders(topics: Topics): string {
  return partitionsOf(topics.filter(({ name }) => name === TOPIC))
    .map(({ folder, leaderId }) => `${folder}: ${leaderId}`)
    .sort()
    .join(', ')
}
