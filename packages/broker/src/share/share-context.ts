import { ConfigResourceType, configKey } from '@ottla/metadata'
import { type Logger, type Metrics, rateLimited } from '@ottla/platform'
import { resolveShareGroupConfig, type ShareGroupConfig } from '../coordinator/share-group-config.ts'
import type { ShareHost, ShareParts } from '../coordinator/share-host.ts'
import { shareMetrics } from '../coordinator/share-metrics.ts'
import type { BacklogBudget } from './backlog.ts'
import { PagePool } from './page-pool.ts'
import { ShareStates } from './share-states.ts'

const LOG_INTERVAL_MS = 10_000
const PREFETCH_BYTES_MAX = 32 * 1024 * 1024
const ACKNOWLEDGE_TYPE_NAMES = [undefined, 'Accept', 'Release', 'Reject', 'Renew']

/** The services and budgets that all share partitions of a broker share. */
export class ShareContext {
  readonly parts: ShareParts
  readonly states: ShareStates
  /** A logger that repeats a message at most once every ten seconds. */
  readonly logger: Logger
  readonly meter: ReturnType<typeof meterOf>
  readonly budget: BacklogBudget
  readonly pages = new PagePool(PREFETCH_BYTES_MAX)

  constructor(host: ShareHost) {
    const { logger, clock, metrics, config } = host.parts
    this.parts = host.parts
    this.states = new ShareStates(host)
    this.logger = rateLimited(logger, clock, LOG_INTERVAL_MS)
    this.meter = meterOf(metrics)
    this.budget = { usedCount: 0, countMax: config().groupShareLookaheadMaxEntries }
  }

  /**
   * Returns a function that gets a group's current config. It is resolved again only when the metadata or the broker
   * config changes.
   */
  configOf(groupId: string): () => ShareGroupConfig {
    const { image, config } = this.parts
    const key = configKey(ConfigResourceType.GROUP, groupId)
    let known: { image: object; broker: object; resolved: ShareGroupConfig } | undefined
    return () => {
      if (known?.image !== image() || known.broker !== config()) {
        const resolved = resolveShareGroupConfig(config(), image().configs.get(key))
        known = { image: image(), broker: config(), resolved }
      }
      return known.resolved
    }
  }
}

function meterOf(metrics: Metrics) {
  return {
    /** The counters, indexed by acknowledge type. */
    acknowledgements: ACKNOWLEDGE_TYPE_NAMES.map((name) =>
      name === undefined ? undefined : metrics.counter(shareMetrics.acknowledgements, { ack_type: name }),
    ),
    lockTimeouts: metrics.counter(shareMetrics.lockTimeouts),
    exhausted: metrics.counter(shareMetrics.exhausted),
    deadLetters: metrics.counter(shareMetrics.deadLetters),
    deadLetterFailures: metrics.counter(shareMetrics.deadLetterFailures),
    loadTimeMs: metrics.histogram(shareMetrics.loadTimeMs),
  }
}
