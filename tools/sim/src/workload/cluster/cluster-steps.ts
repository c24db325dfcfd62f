import { noteSituation } from '@ottla/platform'
import { createTopicsApi } from '@ottla/protocol/messages'
import { demand } from '../../checkers/violation.ts'
import { ClusterClient } from './cluster-client.ts'
import { ClusterFaults } from './cluster-faults.ts'
import type { ClusterLoss } from './cluster-plan.ts'
import type { ClusterStage } from './cluster-stage.ts'
import type { ClusterWork } from './cluster-work.ts'

/** The time within which the cluster must recover after the faults are repaired. */
export const PEACE_MS = 60_000

/** The steps that every run of a cluster has, whatever its clients do. */
export class ClusterSteps {
  readonly faults: ClusterFaults
  readonly inspector: ClusterClient
  readonly #stage: ClusterStage

  constructor(stage: ClusterStage) {
    this.#stage = stage
    this.faults = new ClusterFaults(stage)
    this.inspector = new ClusterClient(stage, 'inspector')
  }

  async start(): Promise<void> {
    const { plan, cluster } = this.#stage
    if (plan.hasTwoDirectories) await Promise.all(plan.brokerIds.map((id) => cluster.node(id).format()))
    await this.#stage.within(PEACE_MS, () => 'the cluster starts', cluster.start())
  }

  slowDownLinks(): void {
    const { world, plan, cluster } = this.#stage
    for (const { from, to, slowestMs } of plan.slowLinks) {
      const link = { from: cluster.node(from).node.name, to: cluster.node(to).node.name }
      world.network.setQuality({ latencyMs: [slowestMs / 2, slowestMs] }, link)
    }
  }

  /** Creates a topic and returns its ID. */
  async createTopic(
    { name, configs = {} }: ClusterWork['topics'][number],
    numPartitions = this.#stage.plan.partitionCount,
  ): Promise<string> {
    const connection = await this.#stage.cluster.connect(1)
    const { replicationFactor, tieredSettings } = this.#stage.plan
    const given = Object.entries({ ...tieredSettings, ...configs }).map(([key, value]) => ({ name: key, value }))
    const topic = { name, numPartitions, replicationFactor, configs: given }
    const { topics } = await connection.send(createTopicsApi, { topics: [topic], timeoutMs: 20_000 })
    const { errorCode, errorMessage, topicId } = topics[0]!
    demand(errorCode === 0, () => `the topic ${name} was rejected: ${errorMessage}`)
    connection.close()
    return topicId
  }

  /** Repairs all faults, and waits until all replicas are in sync. */
  async makePeace(): Promise<void> {
    const { world, plan } = this.#stage
    await this.endFaults()
    noteSituation('broker-lags-after-faults', !this.#stage.isMetadataKnown)
    await this.#untilInSync()
    if (plan.release !== '3.9') return
    // A session can still expire because of a repaired fault. Without eligible leader replicas, the next data loss
    // could then hit the last in-sync replica, which Kafka elects regardless.
    await world.sleep(Number(plan.settings['broker.session.timeout.ms']))
    await this.#untilInSync()
  }

  async #untilInSync(): Promise<void> {
    const { replicationFactor } = this.#stage.plan
    // Wait for current metadata first, because a broker that was isolated would report a stale ISR.
    await this.until('all brokers know the newest metadata', async () => this.#stage.isMetadataKnown)
    await this.until('all replicas are in sync', async () => {
      const partitions = (await this.inspector.topics()).flatMap((topic) => topic.partitions)
      return (
        partitions.length > 0 &&
        partitions.every(
          ({ replicaNodes, isrNodes }) =>
            replicaNodes.length === replicationFactor && isrNodes.length === replicationFactor,
        )
      )
    })
  }

  /**
   * Makes the first round's data loss survivable. The brokers create the remote log metadata topic as soon as one of them
   * is ready. If that broker lost its records before the others joined the ISR, the topic would need an unclean election.
   */
  async prepareForLoss(loss: ClusterLoss | undefined): Promise<void> {
    if (loss !== undefined && this.#stage.bucket !== undefined) await this.makePeace()
  }

  endFaults(): Promise<void> {
    return this.#stage.within(PEACE_MS, () => `all nodes run; down: ${this.#stage.machines.down}`, this.faults.end())
  }

  /** Waits for all clients, or until the first violation. */
  async finish(clients: readonly Promise<void>[]): Promise<void> {
    let isDone = false
    const done = Promise.all(clients).then(() => {
      isDone = true
    })
    while (!isDone && this.#stage.violation === undefined) await Promise.race([done, this.#stage.world.sleep(100)])
    if (this.#stage.violation !== undefined) throw this.#stage.violation
  }

  /** Checks that no node logged an error, unless a disk fault explains it. */
  checkLogs(): void {
    const names = [...this.#stage.cluster.nodes.values()].map(({ node }) => node.name)
    for (const { timeMs, node, message, fields } of this.#stage.world.log.errors()) {
      if (!names.includes(node) || this.faults.explainsError(node, message)) continue
      demand(false, () => `${node} has logged an error at ${timeMs.toFixed()} ms: ${message} ${JSON.stringify(fields)}`)
    }
  }

  until(what: string, holds: () => Promise<boolean>): Promise<void> {
    return this.#stage.until(PEACE_MS, async () => ((await holds()) ? undefined : `it is still not true that ${what}`))
  }
}
