import { EMPTY_IMAGE, type ImageChanges, type LinkedTopicImage, linkStateOf, type MetadataImage } from '@ottla/metadata'
import type { Metrics, Timer } from '@ottla/platform'
import { observeTable, sumOf } from '../../instruments/read-metric.ts'
import type { LocalReplicas } from '../../replica/local-replicas.ts'
import type { Partition } from '../../replica/partition.ts'
import { reportBug } from '../link-bugs.ts'
import type { LinkedPartitionStatus } from '../link-contract.ts'
import { CopiedPartition } from './copied-partition.ts'
import { LinkCopier, type LinkCopierOptions } from './link-copier.ts'
import { type LinkReading, linkMetrics } from './link-metrics.ts'
import { LinkedPartition } from './linked-partition.ts'
import { SealedPartition } from './sealed-partition.ts'

const TICK_MS = 1_000
const TICKS_PER_LEADER_CHECK = 10

export interface LinkFetchersOptions extends LinkCopierOptions {
  readonly replicas: Pick<LocalReplicas, 'partitions'>
  readonly metrics: Metrics
}

/** Copies or seals the linked partitions that this broker leads, as the metadata says. */
export class LinkFetchers {
  readonly #options: LinkFetchersOptions
  readonly #copiers = new Map<string, LinkCopier>()
  readonly #led = new Map<Partition, { readonly work: LinkedPartition; readonly copier: LinkCopier }>()
  #state = linkStateOf(EMPTY_IMAGE)
  #timer: Timer | undefined
  #tickCount = 0
  #isClosed = false

  constructor(options: LinkFetchersOptions) {
    this.#options = options
    observeTable(options.metrics, linkMetrics, () => this.#read())
  }

  /** Call this after the replicas have applied the same image. */
  apply(image: MetadataImage, changes?: ImageChanges): void {
    const state = linkStateOf(image)
    const isSame = state === this.#state && changes?.changedPartitions.size === 0 && changes.removedTopics.size === 0
    if (isSame || this.#isClosed) return
    this.#state = state
    for (const [name, copier] of this.#copiers) {
      const link = state.links.get(name)
      const { bootstrapServers, sourceClusterId } = copier.link
      if (link?.bootstrapServers === bootstrapServers && link.sourceClusterId === sourceClusterId) {
        copier.link = link
      } else {
        copier.close()
        this.#copiers.delete(name)
      }
    }
    for (const [name, link] of state.links) {
      if (!this.#copiers.has(name)) this.#copiers.set(name, new LinkCopier(link, this.#options))
    }
    this.#updatePartitions()
    this.#scheduleTick()
  }

  /** Returns the state of a link's partitions that this broker leads. */
  status(link: string): LinkedPartitionStatus[] {
    return [...this.#led.values()]
      .filter(({ work, copier }) => copier.link.name === link && work.isCurrent)
      .map(({ work }) => work.status())
  }

  close(): void {
    this.apply(EMPTY_IMAGE)
    this.#isClosed = true
    this.#timer?.cancel()
  }

  #updatePartitions(): void {
    const sourceEnds = new Map<Partition, number>()
    for (const [partition, { work, copier }] of this.#led) {
      if (work.isCurrent && this.#copiers.get(copier.link.name) === copier) continue
      work.stop()
      if (work instanceof CopiedPartition) copier.remove(work)
      this.#led.delete(partition)
      sourceEnds.set(partition, work.sourceEndOffset)
    }
    if (this.#copiers.size === 0) return
    for (const partition of this.#options.replicas.partitions()) {
      const { linked } = partition
      const copier = linked && this.#copiers.get(linked.link)
      if (linked === undefined || copier === undefined || !partition.isOnlineLeader || this.#led.has(partition))
        continue
      const work = this.#start(partition, linked, copier)
      work.sourceEndOffset = sourceEnds.get(partition) ?? -1
      this.#led.set(partition, { work, copier })
    }
  }

  #start(partition: Partition, { link, state }: LinkedTopicImage, copier: LinkCopier): LinkedPartition {
    const { clock, logger } = this.#options
    if (state === 'copying') {
      const copy = new CopiedPartition(partition, clock, (cause) => copier.warn(partition, cause))
      copier.add(copy)
      return copy
    }
    if (state !== 'promoting' && state !== 'failing-over') return new LinkedPartition(partition)
    const sealed = new SealedPartition(partition)
    void sealed.seal(clock).catch((error: unknown) => {
      sealed.problem = reportBug(logger, { link, topic: partition.topic, partition: partition.partition }, error)
    })
    return sealed
  }

  #scheduleTick(): void {
    if (this.#copiers.size > 0) this.#timer ??= this.#options.clock.setTimer(TICK_MS, () => this.#tick())
  }

  #tick(): void {
    this.#timer = undefined
    this.#scheduleTick()
    for (const { work } of this.#led.values()) if (work instanceof CopiedPartition) work.followLogStart()
    this.#tickCount += 1
    if (this.#tickCount % TICKS_PER_LEADER_CHECK !== 0) return
    // A log whose creation was retried appears without a metadata change.
    this.#updatePartitions()
    for (const copier of this.#copiers.values()) void copier.checkLeaders()
  }

  #read(): LinkReading[] {
    return [...this.#copiers].map(([link, { copiedBytes }]) => ({
      link,
      copiedBytes,
      partitions: this.status(link),
      warnedTopicCount: sumOf(
        this.#state.topics.values(),
        (topic) => topic.link === link && topic.warning !== undefined,
      ),
      failedTopicCount: sumOf(this.#state.topics.values(), (topic) => topic.link === link && topic.state === 'failed'),
    }))
  }
}
