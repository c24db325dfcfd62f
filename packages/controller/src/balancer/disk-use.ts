import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage } from '@ottla/metadata'
import type { Steps } from '@ottla/placement'
import type { Uuid } from '@ottla/protocol'
import type { DiskUseReport } from '@ottla/protocol/records'

interface BrokerDisks {
  readonly epoch: number
  readonly firstAskedMs: number
  askedMs: number
  space?: Pick<DiskUseReport, 'totalBytes' | 'usableBytes'>
}

/** The sizes of a topic's partitions by partition number. A partition that no broker has reported has no entry. */
interface TopicSizes {
  readonly latest: number[]
  readonly average: number[]
}

/**
 * The disk space of brokers and the sizes of partitions, as brokers report them in their heartbeats. Apache Kafka's
 * brokers report nothing.
 */
export class DiskUse {
  readonly #brokers = new Map<number, BrokerDisks>()
  readonly #topics = new Map<Uuid, TopicSizes>()

  /** Returns true, at most once in `intervalMs`, if the broker should be asked for a report now. */
  claimQuery(id: number, epoch: number, intervalMs: number, nowMs: number): boolean {
    const known = this.#brokers.get(id)
    if (known?.epoch !== epoch) this.#brokers.set(id, { epoch, firstAskedMs: nowMs, askedMs: nowMs })
    else if (nowMs - known.askedMs >= intervalMs) known.askedMs = nowMs
    else return false
    return true
  }

  record(image: MetadataImage, brokerId: number, { totalBytes, usableBytes, topics }: DiskUseReport): void {
    const disks = this.#brokers.get(brokerId)
    if (disks !== undefined) disks.space = { totalBytes, usableBytes }
    for (const { topicId, partitions, sizesBytes } of topics) {
      const topic = image.topicsById.get(topicId)
      if (topic === undefined) continue
      const sizes = this.#topics.get(topicId) ?? { latest: [], average: [] }
      this.#topics.set(topicId, sizes)
      for (const [index, partition] of partitions.entries()) {
        // A replica outside the ISR may have only a part of the partition.
        if (!topic.partitions[partition]?.isr.includes(brokerId)) continue
        sizes.latest[partition] = Math.max(0, sizesBytes[index] ?? 0)
        sizes.average[partition] ??= sizes.latest[partition]
      }
    }
  }

  /** Moves the exponential averages towards the latest sizes, and forgets deleted topics and unregistered brokers. */
  *smooth(image: MetadataImage, elapsedMs: number, windowMs: number): Steps<void> {
    const weight = 1 - Math.exp(-elapsedMs / windowMs)
    for (const id of this.#brokers.keys()) if (!image.brokers.has(id)) this.#brokers.delete(id)
    for (const [topicId, { latest, average }] of this.#topics) {
      if (!image.topicsById.has(topicId)) this.#topics.delete(topicId)
      latest.forEach((sizeBytes, partition) => {
        average[partition]! += weight * (sizeBytes - average[partition]!)
      })
      yield
    }
  }

  /** Whether the broker has reported, or has been silent for so long that it must be one of Apache Kafka's. */
  isSettled(id: number, config: BrokerConfig, nowMs: number): boolean {
    const disks = this.#brokers.get(id)
    if (disks === undefined) return false
    return disks.space !== undefined || nowMs - disks.firstAskedMs >= config.brokerSessionTimeoutMs
  }

  /** Returns a broker's disk size and the bytes left until `balancer.disk.max.percent`, if it has reported them. */
  spaceOf(id: number, config: BrokerConfig): { readonly totalBytes: number; readonly roomBytes: number } | undefined {
    const space = this.#brokers.get(id)?.space
    if (space === undefined) return undefined
    const { totalBytes, usableBytes } = space
    return { totalBytes, roomBytes: usableBytes - totalBytes * (1 - config.balancerDiskMaxPercent / 100) }
  }

  sizesOf(topicId: Uuid): { readonly latest: readonly number[]; readonly average: readonly number[] } | undefined {
    return this.#topics.get(topicId)
  }
}
