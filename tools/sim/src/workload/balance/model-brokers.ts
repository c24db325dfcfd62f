import type { RunningController } from '@ottla/broker/testing'
import type { SeededRandom, World } from '@ottla/platform/simulated'
import { asExtension, extensionIn, newUuid } from '@ottla/protocol'
import { alterPartitionRequest, brokerHeartbeatRequest, brokerRegistrationRequest } from '@ottla/protocol/messages'
import { diskUseQuery, diskUseReport } from '@ottla/protocol/records'

export type Image = RunningController['metadata']['image']
export type TopicImage = NonNullable<ReturnType<Image['topicsById']['get']>>

export const CONTEXT = { apiVersion: 3, principal: 'User:ANONYMOUS' }
export const DISK_BYTES = 2 ** 48
const SEGMENT_BYTES = 2 ** 30
/** The time in which a partition grows by a segment, which retention then deletes. */
const SEGMENT_MS = 17_000

interface ModelBroker {
  readonly id: number
  readonly epoch: number
  isUp: boolean
  isAskedForDisks: boolean
}

/**
 * Brokers that store no records. They send heartbeats and disk reports, and as leaders they add a replica to the ISR
 * once it has had some time to catch up.
 */
export class ModelBrokers {
  readonly brokers = new Map<number, ModelBroker>()
  /** The names of the partitions whose new replicas never catch up, such as `topic-3/0`. */
  readonly stalled = new Set<string>()
  readonly #world: World
  readonly #random: SeededRandom
  /** The numbers of the partitions that may have a replica outside the ISR, by topic id. */
  readonly #lagging = new Map<string, Set<number>>()
  readonly #retainedBytes = new Map<string, number[]>()

  constructor(world: World) {
    this.#world = world
    this.#random = world.random.fork('brokers')
  }

  async register({ controller, metadata }: RunningController, clusterId: string, rack: string | null): Promise<void> {
    const id = this.brokers.size + 1
    const request = brokerRegistrationRequest.create({
      brokerId: id,
      clusterId,
      incarnationId: newUuid(this.#random),
      listeners: [{ name: 'PLAINTEXT', host: `host-${id}`, port: 9092, securityProtocol: 0 }],
      features: [...metadata.image.features].map(([name, level]) => ({
        name,
        minSupportedVersion: level,
        maxSupportedVersion: level,
      })),
      rack,
      logDirs: [newUuid(this.#random)],
    })
    const { brokerEpoch: epoch } = await controller.registerBroker(request, CONTEXT)
    this.brokers.set(id, { id, epoch, isUp: true, isAskedForDisks: false })
  }

  noteChanged(topicId: string, partitions: Iterable<number>): void {
    const lagging = this.#lagging.get(topicId) ?? new Set()
    for (const partition of partitions) lagging.add(partition)
    this.#lagging.set(topicId, lagging)
  }

  /** Returns a partition's size without its active segment. A few partitions are much larger than the others. */
  retainedBytesOf({ id, partitions }: TopicImage, partition: number): number {
    let sizes = this.#retainedBytes.get(id)
    if (sizes === undefined) {
      sizes = partitions.map(() => SEGMENT_BYTES * (this.#random.chance(0.1) ? 10 + this.#random.integer(20) : 1))
      this.#retainedBytes.set(id, sizes)
    }
    return sizes[partition]!
  }

  /** Sums the squares of the brokers' long-term disk use, in segments. The sum is lowest if all use the same. */
  sumSquaredLoads({ topicsById }: Image): number {
    const loads = new Map<number, number>()
    for (const topic of topicsById.values()) {
      for (const [partition, { replicas }] of topic.partitions.entries()) {
        // The active segment is half full on average.
        const segments = this.retainedBytesOf(topic, partition) / SEGMENT_BYTES + 0.5
        for (const id of replicas) loads.set(id, (loads.get(id) ?? 0) + segments)
      }
    }
    return [...loads.values()].reduce((sum, load) => sum + load ** 2, 0)
  }

  async sendHeartbeats({ controller, metadata: { image } }: RunningController): Promise<void> {
    const running = [...this.brokers.values()].filter(({ isUp }) => isUp)
    const reports = this.#buildReports(
      image,
      running.filter(({ isAskedForDisks }) => isAskedForDisks),
    )
    const beat = async (broker: ModelBroker) => {
      const report = reports.get(broker.id)
      const request = brokerHeartbeatRequest.create({
        brokerId: broker.id,
        brokerEpoch: broker.epoch,
        currentMetadataOffset: image.offset,
        unknownTags: report === undefined ? [] : asExtension(diskUseReport, report),
      })
      broker.isAskedForDisks =
        extensionIn(diskUseQuery, await controller.brokerHeartbeat(request, CONTEXT)) !== undefined
    }
    await Promise.all(running.map(beat))
  }

  /** Lets each leader add some of the running replicas that are not in sync to the ISR. */
  async expandIsrs({ controller, metadata: { image } }: RunningController): Promise<void> {
    const serving = new Set(
      [...image.brokers.values()]
        .filter(({ id, isFenced }) => !isFenced && this.brokers.get(id)?.isUp)
        .map(({ id }) => id),
    )
    const requests = new Map<number, ReturnType<typeof alterPartitionRequest.create>>()
    for (const [topicId, lagging] of this.#lagging) {
      const { name, partitions } = image.topicsById.get(topicId)!
      for (const partitionIndex of lagging) {
        const { replicas, isr, addingReplicas, leader, leaderEpoch, partitionEpoch } = partitions[partitionIndex]!
        if (isr.length === replicas.length) lagging.delete(partitionIndex)
        const joining = replicas.filter((id) => serving.has(id) && !isr.includes(id))
        if (joining.length === 0 || !serving.has(leader)) continue
        const isCopying = joining.some((id) => addingReplicas.includes(id))
        const isStalled = isCopying && (this.stalled.has(`${name}/${partitionIndex}`) || this.#random.chance(0.4))
        const joined = isStalled ? joining.filter((id) => !addingReplicas.includes(id)) : joining
        if (joined.length === 0) continue
        const request =
          requests.get(leader) ??
          alterPartitionRequest.create({ brokerId: leader, brokerEpoch: this.brokers.get(leader)!.epoch, topics: [] })
        requests.set(leader, request)
        const change = {
          partitionIndex,
          leaderEpoch,
          partitionEpoch,
          leaderRecoveryState: 0,
          newIsr: [...isr, ...joined],
          newIsrWithEpochs: [],
        }
        request.topics.push({ topicId, topicName: '', partitions: [change] })
      }
      if (lagging.size === 0) this.#lagging.delete(topicId)
    }
    await Promise.all([...requests.values()].map((request) => controller.alterPartition(request, CONTEXT)))
  }

  #buildReports(image: Image, asked: readonly ModelBroker[]) {
    const reports = new Map(
      asked.map(({ id }) => [
        id,
        diskUseReport.create({ totalBytes: DISK_BYTES, usableBytes: DISK_BYTES, topics: [] }),
      ]),
    )
    for (const topic of asked.length === 0 ? [] : image.topicsById.values()) {
      for (const [partition, { isr }] of topic.partitions.entries()) {
        // The partitions of a topic roll their segments together, so the brokers' totals swing as well.
        const phase = ((this.#world.nowMs + 997 * topic.id.charCodeAt(0)) % SEGMENT_MS) / SEGMENT_MS
        const sizeBytes = this.retainedBytesOf(topic, partition) + Math.round(phase * SEGMENT_BYTES)
        for (const id of isr) {
          const report = reports.get(id)
          if (report === undefined) continue
          if (report.topics.at(-1)?.topicId !== topic.id)
            report.topics.push({ topicId: topic.id, partitions: [], sizesBytes: [] })
          report.topics.at(-1)!.partitions.push(partition)
          report.topics.at(-1)!.sizesBytes.push(sizeBytes)
          report.usableBytes -= sizeBytes
        }
      }
    }
    return reports
  }
}
