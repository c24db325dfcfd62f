import {
  type Clock,
  counter,
  defineMetrics,
  gauge,
  type MetricDefinition,
  type Metrics,
  RecentMap,
} from '@ottla/platform'
import type { Quota, QuotaKind } from './quota-table.ts'
import { WindowedRate, type Windows } from './windowed-rate.ts'

const LABELS = ['quota', 'user', 'client_id']

export const quotaMetrics = defineMetrics({
  rate: gauge(
    'kafka_server_quota_rate',
    LABELS,
    'Current use of a quota: bytes a second for Produce and Fetch, percent of a core for Request, partitions a second for ControllerMutation.',
    'kafka.server:type=Produce,name=byte-rate',
  ),
  limit: gauge('kafka_server_quota_limit', LABELS, 'The quota that applied to the last request, in the same unit.'),
  throttleTimeMs: counter(
    'kafka_server_quota_throttle_time_ms_total',
    LABELS,
    'Time for which clients were told to wait.',
  ),
  averageThrottleTimeMs: gauge(
    'kafka_server_quota_throttle_time_avg_ms',
    LABELS,
    'Average throttle time of the throttled requests in the quota windows.',
    'kafka.server:type=Produce,name=throttle-time',
  ),
  unreported: gauge(
    'kafka_server_quota_unreported_clients',
    ['quota'],
    'Users and client ids without series of their own. Each kind of quota reports 1,000: throttled ones first, then the busiest.',
  ),
  throttled: gauge(
    'kafka_server_quota_throttled_clients',
    ['quota'],
    'Users and client ids that have a muted connection now.',
    'kafka.server:type=Produce,name=queue-size',
  ),
})

/** The usage of one quota by the clients that share it. */
export class QuotaAccount {
  quota: Quota
  readonly used: WindowedRate
  throttleMsTotal = 0
  throttledUntilMs = 0
  /** The oldest denied fetch that has not been served since. */
  denied: { readonly atMs: number; readonly sizeBytes: number } | undefined
  readonly #throttleMs: WindowedRate
  readonly #throttles: WindowedRate

  constructor(quota: Quota, windows: Windows) {
    this.quota = quota
    this.used = new WindowedRate(windows)
    this.#throttleMs = new WindowedRate(windows)
    this.#throttles = new WindowedRate(windows)
  }

  /** Records a throttle time for the metrics, and returns it. */
  throttle(throttleMs: number, nowMs: number): number {
    if (throttleMs === 0) return 0
    this.throttleMsTotal += throttleMs
    this.throttledUntilMs = Math.max(this.throttledUntilMs, nowMs + throttleMs)
    this.#throttleMs.record(throttleMs, nowMs)
    this.#throttles.record(1, nowMs)
    return throttleMs
  }

  averageThrottleMs(nowMs: number): number {
    const throttles = this.#throttles.perSecond(nowMs)
    return throttles === 0 ? 0 : this.#throttleMs.perSecond(nowMs) / throttles
  }
}

export interface QuotaAccountsOptions {
  readonly windows: Windows
  readonly clock: Clock
  readonly metrics?: Metrics | undefined
}

export const ACCOUNT_LIMITS = { sizeMax: 50_000, idleMsMax: 3_600_000 }
/**
 * The most `QuotaAccount` objects, each tracking the usage of one user or client id, that get their own metric series.
 * A limit is needed because clients choose their ids, and a default quota tracks usage separately for each id.
 */
export const REPORTED_ACCOUNTS_MAX = 1_000
const RANKING_MS = 1_000

/** Tracks the usage of one quota type, with a `QuotaAccount` per user and client id. */
export class QuotaAccounts {
  readonly #kind: QuotaKind
  readonly #options: QuotaAccountsOptions
  readonly #accounts = new RecentMap<QuotaAccount>(ACCOUNT_LIMITS)
  #ranking: { readonly atMs: number; readonly accounts: readonly QuotaAccount[] } | undefined

  constructor(kind: QuotaKind, options: QuotaAccountsOptions) {
    this.#kind = kind
    this.#options = options
    this.#observe(quotaMetrics.rate, ({ used }, nowMs) => used.perSecond(nowMs))
    this.#observe(quotaMetrics.limit, ({ quota }) => quota.limit)
    this.#observe(quotaMetrics.throttleTimeMs, ({ throttleMsTotal }) => throttleMsTotal)
    this.#observe(quotaMetrics.averageThrottleTimeMs, (account, nowMs) => account.averageThrottleMs(nowMs))
    options.metrics?.observe(quotaMetrics.throttled, () => this.#throttledCount(), { quota: kind })
    const countUnreported = () =>
      Math.max(0, this.#accounts.values(options.clock.monotonicMs()).length - REPORTED_ACCOUNTS_MAX)
    options.metrics?.observe(quotaMetrics.unreported, countUnreported, { quota: kind })
  }

  of(quota: Quota, nowMs: number): QuotaAccount {
    const key = `${quota.user.length}:${quota.user}${quota.clientId}`
    const account =
      this.#accounts.get(key, nowMs) ?? this.#accounts.set(key, new QuotaAccount(quota, this.#options.windows), nowMs)
    account.quota = quota
    return account
  }

  #throttledCount(): number {
    const nowMs = this.#options.clock.monotonicMs()
    return this.#accounts.values(nowMs).filter(({ throttledUntilMs }) => throttledUntilMs > nowMs).length
  }

  /**
   * Selects the `QuotaAccount` objects that get their own metric series. The selection is cached briefly, so that all
   * metrics of one scrape cover the same clients.
   */
  #reported(nowMs: number): readonly QuotaAccount[] {
    const all = this.#accounts.values(nowMs)
    if (all.length <= REPORTED_ACCOUNTS_MAX) return all
    if (this.#ranking === undefined || nowMs - this.#ranking.atMs >= RANKING_MS) {
      const accounts = all
        .map((account) => ({
          account,
          throttleMs: account.averageThrottleMs(nowMs),
          rate: account.used.perSecond(nowMs),
        }))
        .sort((left, right) => right.throttleMs - left.throttleMs || right.rate - left.rate)
        .slice(0, REPORTED_ACCOUNTS_MAX)
        .map(({ account }) => account)
      this.#ranking = { atMs: nowMs, accounts }
    }
    return this.#ranking.accounts
  }

  #observe(definition: MetricDefinition, read: (account: QuotaAccount, nowMs: number) => number): void {
    const readAll = () => {
      const nowMs = this.#options.clock.monotonicMs()
      return this.#reported(nowMs).map((account) => ({
        labels: { quota: this.#kind, user: account.quota.user, client_id: account.quota.clientId },
        value: read(account, nowMs),
      }))
    }
    this.#options.metrics?.observeAll?.(definition, readAll, this.#kind)
  }
}
