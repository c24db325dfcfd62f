import { KafkaError } from '@ottla/protocol'
import type { MetadataImage } from '../image/image.ts'
import { type QuotaAccount, QuotaAccounts, type QuotaAccountsOptions } from './quota-accounts.ts'
import { type QuotaCaller, quotaTableOf } from './quota-table.ts'
import { THROTTLE_MS_MAX } from './windowed-rate.ts'

/** The controller mutation quota as applied to one request. */
export interface MutationQuota {
  /**
   * Charges the partitions of one created or deleted topic. Throws THROTTLING_QUOTA_EXCEEDED if the topic must be
   * rejected.
   */
  take(partitionCount: number): void
  /** Ends the request and returns its throttle time. */
  finish(): number
}

export const NO_MUTATION_QUOTA: MutationQuota = { take() {}, finish: () => 0 }

interface Bucket {
  tokens: number
  filledMs: number
}

/**
 * Limits how many partitions a client creates and deletes per second (KIP-599). The clients that share a quota share a
 * token bucket. A topic of any size is accepted as long as the bucket's balance is not negative.
 */
export class MutationQuotas {
  readonly #options: QuotaAccountsOptions
  readonly #accounts: QuotaAccounts
  readonly #buckets = new WeakMap<QuotaAccount, Bucket>()

  constructor(options: QuotaAccountsOptions) {
    this.#options = options
    this.#accounts = new QuotaAccounts('ControllerMutation', options)
  }

  /**
   * Returns the quota for one request. `isStrict` means that the client understands THROTTLING_QUOTA_EXCEEDED. Requests
   * of older clients are applied and then throttled.
   */
  forRequest(image: MetadataImage, caller: QuotaCaller, isStrict: boolean): MutationQuota {
    const quota = quotaTableOf(image).find('ControllerMutation', caller)
    if (quota === undefined) return NO_MUTATION_QUOTA
    const nowMs = this.#options.clock.monotonicMs()
    const account = this.#accounts.of(quota, nowMs)
    const bucket = this.#filledBucket(account, nowMs)
    let debt = 0
    return {
      take(partitionCount) {
        if (isStrict && bucket.tokens < 0) {
          debt = -bucket.tokens
          const detail = `the client is over its controller_mutation_rate of ${quota.limit} partitions a second`
          throw new KafkaError('THROTTLING_QUOTA_EXCEEDED', detail)
        }
        bucket.tokens -= partitionCount
        account.used.record(partitionCount, nowMs)
        if (!isStrict) debt = Math.max(0, -bucket.tokens)
      },
      finish: () => account.throttle(Math.min(THROTTLE_MS_MAX, Math.ceil((debt / quota.limit) * 1_000)), nowMs),
    }
  }

  #filledBucket(account: QuotaAccount, nowMs: number): Bucket {
    const { count, sizeMs } = this.#options.windows
    const perMs = account.quota.limit / 1_000
    const capacity = perMs * count * sizeMs
    const bucket = this.#buckets.get(account) ?? { tokens: capacity, filledMs: nowMs }
    this.#buckets.set(account, bucket)
    bucket.tokens = Math.min(capacity, bucket.tokens + (nowMs - bucket.filledMs) * perMs)
    bucket.filledMs = nowMs
    return bucket
  }
}
