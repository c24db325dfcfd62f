import type { MetadataImage } from '../image/image.ts'
import { type QuotaAccount, QuotaAccounts, type QuotaAccountsOptions } from './quota-accounts.ts'
import { type QuotaCaller, type QuotaKind, quotaTableOf } from './quota-table.ts'

export interface ClientQuotasOptions extends QuotaAccountsOptions {
  readonly metadata: { readonly image: Pick<MetadataImage, 'clientQuotas'> }
}

export interface FetchCharge {
  /** False if the fetch response must be sent without its records, which then do not count against the quota. */
  readonly isAllowed: boolean
  readonly throttleMs: number
}

type BrokerQuotaKind = Exclude<QuotaKind, 'ControllerMutation'>

const WITHIN_QUOTA: FetchCharge = { isAllowed: true, throttleMs: 0 }
/**
 * Converts request time in milliseconds per second to the percentage that request quotas use: 10 ms per second is one
 * percent.
 */
const PERCENT_PER_MS = 0.1

/**
 * The byte rate and request time quotas of one broker. Each `charge` method returns how long to mute the connection.
 */
export class ClientQuotas {
  readonly #options: ClientQuotasOptions
  readonly #accounts: Readonly<Record<BrokerQuotaKind, QuotaAccounts>>

  constructor(options: ClientQuotasOptions) {
    this.#options = options
    this.#accounts = {
      Produce: new QuotaAccounts('Produce', options),
      Fetch: new QuotaAccounts('Fetch', options),
      Request: new QuotaAccounts('Request', options),
    }
  }

  /** Whether any client has a quota of this kind. In a cluster without quotas, this check is the only cost. */
  has(kind: QuotaKind): boolean {
    const { image } = this.#options.metadata
    return image.clientQuotas.size > 0 && quotaTableOf(image).has(kind)
  }

  chargeProduce(caller: QuotaCaller, sizeBytes: number): number {
    return this.#charge(this.#accountOf('Produce', caller), sizeBytes, Number.POSITIVE_INFINITY)
  }

  /**
   * Charges request time (KIP-124). The throttle time is capped at the length of one quota window, so that a garbage
   * collection pause cannot lock a client out.
   */
  chargeRequestTime(caller: QuotaCaller, timeMs: number): number {
    return this.#charge(this.#accountOf('Request', caller), timeMs * PERCENT_PER_MS, this.#options.windows.sizeMs)
  }

  /** Records request time without throttling for it yet. */
  recordRequestTime(caller: QuotaCaller, timeMs: number): void {
    this.#charge(this.#accountOf('Request', caller), timeMs * PERCENT_PER_MS, 0)
  }

  /** Returns the largest fetch response that the client's quota can ever allow. */
  fetchBytesMax(caller: QuotaCaller): number {
    const account = this.#accountOf('Fetch', caller)
    if (account === undefined) return Number.POSITIVE_INFINITY
    const { count, sizeMs } = this.#options.windows
    return Math.max(1, Math.floor((account.quota.limit * (count - 1) * sizeMs) / 1_000))
  }

  chargeFetch(caller: QuotaCaller, sizeBytes: number): FetchCharge {
    const account = this.#accountOf('Fetch', caller)
    if (account === undefined || sizeBytes === 0) return WITHIN_QUOTA
    const { used, quota } = account
    const nowMs = this.#options.clock.monotonicMs()
    const throttleMs = used.throttleMs(quota.limit, nowMs, sizeBytes)
    // If the client has no recent usage, allow the response even if it is larger than the quota permits over all sample
    // windows together. Otherwise a batch of that size would block its consumer forever.
    const isAllowed = throttleMs === 0 || used.perSecond(nowMs) === 0 || this.#isStarved(account, nowMs)
    if (!isAllowed) account.denied ??= { atMs: nowMs, sizeBytes }
    else if (throttleMs > 0 || sizeBytes >= (account.denied?.sizeBytes ?? 0)) account.denied = undefined
    if (isAllowed) used.record(sizeBytes, nowMs)
    return { isAllowed, throttleMs: account.throttle(throttleMs, nowMs) }
  }

  /** Charges the fetch quota for records that are sent even if they exceed it. */
  chargeSent(caller: QuotaCaller, sizeBytes: number): number {
    return this.#charge(this.#accountOf('Fetch', caller), sizeBytes, Number.POSITIVE_INFINITY)
  }

  /**
   * Whether a large fetch has waited for all windows, and the usage is within the quota. The windows never become empty
   * while other consumers of the same quota make small fetches.
   */
  #isStarved({ denied, used, quota }: QuotaAccount, nowMs: number): boolean {
    const { count, sizeMs } = this.#options.windows
    return nowMs - (denied?.atMs ?? nowMs) >= count * sizeMs && used.throttleMs(quota.limit, nowMs) === 0
  }

  #accountOf(kind: BrokerQuotaKind, caller: QuotaCaller): QuotaAccount | undefined {
    if (!this.has(kind)) return undefined
    const { metadata, clock } = this.#options
    const quota = quotaTableOf(metadata.image).find(kind, caller)
    return quota && this.#accounts[kind].of(quota, clock.monotonicMs())
  }

  #charge(account: QuotaAccount | undefined, amount: number, throttleMsMax: number): number {
    if (account === undefined) return 0
    const nowMs = this.#options.clock.monotonicMs()
    account.used.record(amount, nowMs)
    return account.throttle(Math.min(throttleMsMax, account.used.throttleMs(account.quota.limit, nowMs)), nowMs)
  }
}
