import type { Client, Cluster } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import type { LinkImage } from '@ottla/metadata'
import {
  AssertionError,
  backoffAfter,
  type Clock,
  type Logger,
  messageOf,
  noteSituation,
  rateLimited,
} from '@ottla/platform'
import { KafkaError, ZERO_UUID } from '@ottla/protocol'
import type { Partition } from '../../replica/partition.ts'
import { ReplicationQuota } from '../../replica/replication-quota.ts'
import { reportBug } from '../link-bugs.ts'
import type { LinkControl } from '../link-contract.ts'
import type { CopiedPartition } from './copied-partition.ts'
import { BrokenCopyError } from './source-batches.ts'
import { type FetcherHost, SourceFetcher } from './source-fetcher.ts'
import type { SourcePartition } from './source-session.ts'

const BACKOFF = { backoffMs: 50, backoffMaxMs: 1_000 }
const WARNING_INTERVAL_MS = 60_000
/** The number of logs whose last batch is read at once. */
const CONCURRENT_READS = 32

export interface LinkCopierOptions {
  readonly control: LinkControl
  readonly clock: Clock
  readonly logger: Logger
}

/** Copies the partitions of one link that this broker leads: finds their leaders on the source, and retries failures. */
export class LinkCopier implements FetcherHost {
  link: LinkImage
  copiedBytes = 0
  readonly #options: LinkCopierOptions
  readonly #warningLogger: Logger
  readonly #quota: ReplicationQuota
  readonly #fetchers = new Map<string, SourceFetcher>()
  /** The partitions that wait for a fetcher. */
  readonly #waiting = new Set<CopiedPartition>()
  /** The topics whose failure is being confirmed or reported. */
  readonly #failing = new Set<string>()
  #client: Client | undefined
  #hasLoginFailed = false
  #isAssigning = false
  #isClosed = false

  constructor(link: LinkImage, options: LinkCopierOptions) {
    this.link = link
    this.#options = options
    this.#warningLogger = rateLimited(options.logger, options.clock, WARNING_INTERVAL_MS)
    this.#quota = new ReplicationQuota(
      () => options.clock.monotonicMs(),
      () => this.bytesPerSecond,
    )
  }

  get bytesPerSecond(): number {
    return this.link.throttleBytesPerSecond || Number.POSITIVE_INFINITY
  }

  get throttleMs(): number {
    return this.#quota.waitMs
  }

  add(copy: CopiedPartition): void {
    if (!copy.isCurrent) return
    this.#waiting.add(copy)
    if (!this.#isAssigning) void this.#assignWaiting()
  }

  remove(copy: CopiedPartition): void {
    this.#waiting.delete(copy)
    for (const { session } of this.#fetchers.values()) session.remove(copy)
  }

  /** Does not wait, because a connection attempt to a lost source can take long. */
  close(): void {
    this.#isClosed = true
    this.#closeClient()
  }

  onCopied(sizeBytes: number): void {
    this.copiedBytes += sizeBytes
    this.#quota.record(sizeBytes)
  }

  /** Reports that a copy may differ from its source. That is not certain enough to stop the copy. */
  warn({ topic, topicId, partition, linked }: Partition, cause: string): void {
    if (linked?.warning !== undefined) return
    const { control, logger } = this.#options
    const fields = { link: this.link.name, topic, partition, cause }
    logger.warn(fields, 'a linked topic may differ from its source')
    control
      .reportTopic(topicId, 'copying', `partition ${partition}: ${cause}`)
      .catch((error: unknown) => logger.warn({ ...fields, error }, 'cannot store the warning of a linked topic'))
  }

  onInterrupted(source: SourcePartition, error?: unknown): void {
    source.copy.interrupt()
    if (error instanceof BrokenCopyError && !this.#failing.has(source.topic)) void this.#fail(source, error)
    else this.#retry(source.copy, error)
  }

  /**
   * Asks a random broker of the source for the leaders. A broker that is cut off from its cluster keeps serving its old
   * partitions without an error. This never rejects.
   */
  async checkLeaders(): Promise<void> {
    // The credentials may have been replaced, and a new client reads them again.
    if (this.#hasLoginFailed) this.#closeClient()
    this.#hasLoginFailed = false
    const cluster = this.#client?.cluster
    const sessions = [...this.#fetchers.values()].map(({ session }) => session)
    const sources = sessions.flatMap((session) => session.partitions())
    const topics = new Set([...sources, ...[...this.#waiting].map((copy) => copy.partition)].map(({ topic }) => topic))
    const ids = [...(cluster?.metadata.brokers.keys() ?? [])]
    if (cluster === undefined || ids.length === 0 || topics.size === 0) return
    try {
      await refreshFrom(cluster, ids[cluster.random.integer(ids.length)]!, [...topics])
    } catch (error) {
      const fields = { link: this.link.name, problem: messageOf(error) }
      const level = error instanceof AssertionError ? 'error' : 'debug'
      this.#options.logger[level](fields, "cannot refresh the metadata of a link's source")
    }
    for (const fetcher of this.#fetchers.values()) {
      if (fetcher.session.partitions().some((source) => isOutdated(cluster, source))) fetcher.abort()
    }
  }

  #retry(copy: CopiedPartition, error: unknown): void {
    const { topic, partition } = copy.partition
    if (error instanceof AssertionError) {
      // The partition is not fetched again. It stays unverified, which blocks a promotion.
      copy.problem = reportBug(this.#options.logger, { link: this.link.name, topic, partition }, error)
      return
    }
    if (error !== undefined) {
      const problem = messageOf(error)
      // A single error is normal after an election on the source.
      if (copy.problem !== null && copy.isCurrent) {
        this.#warningLogger.warn(
          { link: this.link.name, topic, partition, problem },
          'cannot copy a partition; retrying',
        )
      }
      copy.problem = problem
      this.#hasLoginFailed ||= isLoginFailure(error)
    }
    this.add(copy)
  }

  async #assignWaiting(): Promise<void> {
    this.#isAssigning = true
    // Let the caller add the other partitions of the same change.
    await this.#options.clock.sleep(0)
    for (let round = 1; this.#waiting.size > 0 && !this.#isClosed; round += 1) {
      const copies = [...this.#waiting].filter((copy) => !copy.isAheadOfFollowers)
      for (const copy of copies) this.#waiting.delete(copy)
      try {
        if (copies.length > 0) await this.#assign(copies)
      } catch (error) {
        // A new client starts from the bootstrap servers, and reads the credentials again.
        if ([...this.#fetchers.values()].every(({ isEnded }) => isEnded)) this.#closeClient()
        for (const copy of copies) this.#retry(copy, error)
      }
      await this.#options.clock.sleep(backoffAfter(round, BACKOFF))
    }
    this.#isAssigning = false
  }

  async #assign(copies: readonly CopiedPartition[]): Promise<void> {
    this.#client ??= await this.#options.control.openSource(this.link)
    if (this.#isClosed) return this.#closeClient()
    const { cluster } = this.#client
    const { clusterId } = await cluster.refresh({ topics: new Set(copies.map(({ partition }) => partition.topic)) })
    if (clusterId !== this.link.sourceClusterId) {
      const problem = `the source's address leads to the cluster ${clusterId} instead of ${this.link.sourceClusterId}`
      throw new KafkaError('INCONSISTENT_CLUSTER_ID', problem)
    }
    const ready: CopiedPartition[] = []
    for (let at = 0; at < copies.length; at += CONCURRENT_READS) {
      const rewinds = copies.slice(at, at + CONCURRENT_READS).map((copy) =>
        copy.rewind().then(
          () => ready.push(copy),
          (error: unknown) => this.#retry(copy, error),
        ),
      )
      await Promise.all(rewinds)
    }
    for (const copy of ready) if (copy.isCurrent) this.#startFetching(cluster, copy)
  }

  #startFetching(cluster: Cluster, copy: CopiedPartition): void {
    const { topic, partition, linked } = copy.partition
    const found = cluster.metadata.topic(topic)
    const { leader = -1, leaderEpoch = -1 } = found?.partitions[partition] ?? {}
    if (found === undefined || leader < 0) {
      this.#retry(copy, cluster.metadata.errors.get(topic) ?? 'the partition has no leader on the source')
      return
    }
    if (linked?.sourceTopicId && found.id !== linked.sourceTopicId) {
      this.#retry(copy, `the source's topic has the id ${found.id} instead of ${linked.sourceTopicId}`)
      return
    }
    const hasTopicIds = found.id !== undefined
    const key = `${leader} ${hasTopicIds}`
    let fetcher = this.#fetchers.get(key)
    if (fetcher === undefined || fetcher.isEnded) {
      fetcher = new SourceFetcher(cluster, this)
      this.#fetchers.set(key, fetcher)
      void fetcher.run(leader, hasTopicIds)
    }
    fetcher.session.add({ topic, topicId: found.id ?? ZERO_UUID, partition, leaderEpoch, copy })
  }

  /** A deposed leader of the source looks truncated, so all of the source's brokers must first confirm the leader. */
  async #fail(source: SourcePartition, error: BrokenCopyError): Promise<void> {
    const { topic, partition, copy } = source
    const cluster = this.#client?.cluster
    if (cluster === undefined) return this.#retry(copy, error)
    copy.problem = error.message
    this.#failing.add(topic)
    try {
      await Promise.all([...cluster.metadata.brokers.keys()].map((id) => refreshFrom(cluster, id, [topic])))
      noteSituation('link-reads-deposed-leader', isOutdated(cluster, source))
      if (isOutdated(cluster, source) || !copy.isCurrent) return this.add(copy)
      await this.#options.control.reportTopic(
        copy.partition.topicId,
        'failed',
        `partition ${partition}: ${error.message}`,
      )
    } catch (failure) {
      if (failure instanceof AssertionError) return this.#retry(copy, failure)
      this.#retry(copy, `${error.message} (unconfirmed: ${messageOf(failure)})`)
    } finally {
      this.#failing.delete(topic)
    }
  }

  #closeClient(): void {
    this.#client?.close().catch((error: unknown) => {
      this.#options.logger.warn({ link: this.link.name, error }, "cannot close the client of a link's source")
    })
    this.#client = undefined
  }
}

/** Merges one broker's metadata into the client's, which keeps the highest leader epochs. */
async function refreshFrom(cluster: Cluster, brokerId: number, topics: readonly string[]): Promise<void> {
  await cluster.metadataHolder.ask(await cluster.connection(brokerId, 'control'), topics)
}

function isLoginFailure(error: unknown): boolean {
  if (error instanceof ConnectionError) return error.kind === 'tls' || error.kind === 'login'
  return error instanceof KafkaError && error.errorName.includes('SASL')
}

function isOutdated({ metadata }: Cluster, { topic, topicId, partition, leaderEpoch }: SourcePartition): boolean {
  const found = metadata.topic(topic)
  return (found?.id ?? ZERO_UUID) !== topicId || found?.partitions[partition]?.leaderEpoch !== leaderEpoch
}
