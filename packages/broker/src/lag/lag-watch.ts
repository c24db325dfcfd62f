import type { BrokerConfig } from '@ottla/broker-config'
import type { GroupProgress } from '@ottla/coordinator'
import type { MetadataImage } from '@ottla/metadata'
import { once, type Part, type Platform } from '@ottla/platform'
import type { LogManager } from '@ottla/storage'
import type { Coordinators } from '../coordinator/coordinators.ts'
import { sampler } from '../instruments/sampler.ts'
import type { LocalReplicas } from '../replica/local-replicas.ts'
import type { GroupLag, GroupLagOptions, PartitionLag } from './group-lag.ts'
import type { LagHistory } from './lag-history.ts'
import { limitSeries } from './lag-series.ts'
import type { ShareLag } from './share-lag.ts'

export interface LagWatchOptions {
  readonly platform: Platform
  readonly config: () => BrokerConfig
  readonly image: () => MetadataImage
  readonly replicas: LocalReplicas
  readonly coordinators: Coordinators
  readonly logs: Pick<LogManager, 'clusterId' | 'directories'>
  /** Whether metrics are served or exported. */
  readonly hasMetrics: boolean
  /** If false, the history is kept only when `group.lag.history.enable` is set explicitly. */
  readonly keepsHistoryByDefault: boolean
}

export type MeasuredLag = Pick<GroupLag, 'partitions' | 'groups' | 'unansweredCount'> & {
  readonly omittedCount: number
}

const NOTHING_MEASURED: MeasuredLag = { partitions: [], groups: [], unansweredCount: 0, omittedCount: 0 }
const FILE_NAME = 'lag-history'
/**
 * If only the lag history needs lag measurements, and no metrics do, the pause between measurements is this long per
 * committed offset. A broker with very many committed offsets therefore measures less often. Measuring one offset takes
 * about 5 µs.
 */
const PAUSE_PER_OFFSET_MS = 1
const PAUSE_MAX_MS = 60_000

/** Loads the lag modules, which a broker needs only once it has a group. */
export const loadLagModules = once(() =>
  Promise.all([import('./group-lag.ts'), import('./leader-reads.ts'), import('./lag-history.ts')]),
)
export const loadShareLag = once(() => import('./share-lag.ts'))

/**
 * Periodically measures the lag of this broker's groups, for the metrics and the history. Loads no code until there is
 * a group.
 */
export class LagWatch {
  readonly #options: LagWatchOptions
  #lag: GroupLag | undefined
  #shareLag: ShareLag | undefined
  #measured: MeasuredLag | undefined
  #history: Promise<LagHistory> | undefined
  #offsetCount = 0
  #isStopped = false

  constructor(options: LagWatchOptions) {
    this.#options = options
  }

  get forMetrics(): MeasuredLag {
    return (this.#isInMetrics && this.#measured) || NOTHING_MEASURED
  }

  get part(): Part {
    const { name, start, stop } = sampler(this.#options.platform, {
      name: 'group lag',
      intervalMs: () => this.#intervalMs,
      isFirstDelayed: !this.#isInMetrics,
      measure: () => this.#measure(),
    })
    return {
      name,
      start,
      stop: async () => {
        this.#isStopped = true
        await stop()
        await (await this.#history)?.close()
      },
    }
  }

  /** Returns the lag history, or `undefined` if this broker keeps none. */
  history(): Promise<LagHistory> | undefined {
    if (!this.#isInHistory) return undefined
    const { platform, logs } = this.#options
    const directory = logs.directories.find(({ failure }) => failure === undefined) ?? logs.directories[0]!
    this.#history ??= loadLagModules().then(([, , { LagHistory }]) =>
      LagHistory.open({ platform, path: `${directory.path}/${FILE_NAME}`, clusterId: logs.clusterId }),
    )
    return this.#history
  }

  get #isInMetrics(): boolean {
    return this.#options.hasMetrics && this.#options.config().metricsGroupLagEnable
  }

  get #isInHistory(): boolean {
    const { groupLagHistoryEnable, layers } = this.#options.config()
    const isSet = Object.values(layers).some((texts) => texts.has('group.lag.history.enable'))
    return groupLagHistoryEnable && (isSet || this.#options.keepsHistoryByDefault)
  }

  get #intervalMs(): number {
    const pauseMs = this.#isInMetrics ? 0 : Math.min(this.#offsetCount * PAUSE_PER_OFFSET_MS, PAUSE_MAX_MS)
    return Math.max(this.#options.config().metricsMeasureIntervalMs, pauseMs)
  }

  async #measure(): Promise<void> {
    const { coordinators } = this.#options
    if (!this.#isInMetrics && !this.#isInHistory) {
      ;[this.#lag, this.#shareLag, this.#measured] = [undefined, undefined, undefined]
      return
    }
    if (this.#lag === undefined && progressOf(coordinators).next().done) return
    const [{ GroupLag }] = await loadLagModules()
    this.#lag ??= new GroupLag({ ...(await this.#lagOptions()), groups: () => progressOf(coordinators) })
    const history = this.#isStopped ? undefined : await this.history()
    if (this.#isStopped) return
    await this.#lag.measure()
    if (this.#isInMetrics) {
      const { platform, config } = this.#options
      const { partitions, groups, unansweredCount } = this.#lag
      this.#measured = {
        groups,
        unansweredCount,
        ...(await limitSeries(platform.clock, partitions, config().metricsGroupLagSeriesMax)),
      }
    }
    const ofShareGroups = history === undefined || this.#isStopped ? [] : await this.#measureShareGroups(this.#lag)
    const partitions = ofShareGroups.length === 0 ? this.#lag.partitions : this.#lag.partitions.concat(ofShareGroups)
    this.#offsetCount = partitions.length
    if (!this.#isStopped) await history?.record(partitions, this.#intervalMs)
  }

  async #measureShareGroups({ groups }: GroupLag): Promise<PartitionLag[]> {
    const groupIds = groups.filter(({ isShare }) => isShare).map(({ groupId }) => groupId)
    if (groupIds.length === 0) {
      this.#shareLag = undefined
      return []
    }
    this.#shareLag ??= new (await loadShareLag()).ShareLag(this.#options.coordinators.shares, await this.#lagOptions())
    return this.#isStopped ? [] : this.#shareLag.measure(groupIds)
  }

  async #lagOptions(): Promise<Omit<GroupLagOptions, 'groups'>> {
    const { platform, config, image, replicas, coordinators } = this.#options
    const { clock, logger } = platform
    const [, { LeaderReads }] = await loadLagModules()
    const leaders = new LeaderReads({ brokerId: config().nodeId, replicas, others: coordinators.others, clock, logger })
    return { clock, image, leaders }
  }
}

function* progressOf({ groups }: Coordinators): Generator<GroupProgress> {
  for (const runtime of [...groups.runtimes()]) yield* runtime.peek((shard) => shard.eachProgress()) ?? []
}
