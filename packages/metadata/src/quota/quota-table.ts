import { ipAddress } from '@ottla/broker-config'
import { boundedName } from '@ottla/platform'
import type { MetadataImage } from '../image/image.ts'

/** Kafka's quota types, with the quota key that configures each. */
export const quotaKeys = {
  Produce: 'producer_byte_rate',
  Fetch: 'consumer_byte_rate',
  Request: 'request_percentage',
  ControllerMutation: 'controller_mutation_rate',
} as const

export type QuotaKind = keyof typeof quotaKeys

export interface QuotaCaller {
  /** The principal, such as `User:ann`. */
  readonly principal: string
  readonly clientId?: string | null
}

/**
 * A quota limit and the clients that share it. `user` is empty if all users share the limit, and `clientId` is empty if
 * all client ids do.
 */
export interface Quota {
  readonly limit: number
  readonly user: string
  readonly clientId: string
}

/**
 * The name of a quota entity component. `null` is the default entity, and `undefined` means that the component is
 * absent.
 */
type Name = string | null | undefined
type Limits = Map<Name, Map<Name, number>>
type StoredQuotas = MetadataImage['clientQuotas']

const tables = new WeakMap<StoredQuotas, QuotaTable>()

/**
 * Returns the quota index of an image. Images share their quota map until it changes, so the index is built once per
 * change.
 */
export function quotaTableOf({ clientQuotas }: Pick<MetadataImage, 'clientQuotas'>): QuotaTable {
  let table = tables.get(clientQuotas)
  if (table === undefined) {
    table = new QuotaTable(clientQuotas)
    tables.set(clientQuotas, table)
  }
  return table
}

/** An index of the quotas in the metadata, for finding the one that applies to a client. */
export class QuotaTable {
  /** The limits by quota key, then user, then client id. */
  readonly #limits = new Map<string, Limits>()
  readonly #connectionRates = new Map<Name, number>()

  constructor(stored: StoredQuotas) {
    for (const { entity, quotas } of stored.values()) {
      const nameOf = (wanted: string) => entity.find(({ type }) => type === wanted)?.name
      const address = nameOf('ip')
      for (const [key, limit] of quotas) {
        if (address === undefined) this.#limitsOf(key, nameOf('user')).set(nameOf('client-id'), limit)
        else this.#connectionRates.set(address === null ? null : (ipAddress(address) ?? address), limit)
      }
    }
  }

  has(kind: QuotaKind): boolean {
    return this.#limits.has(quotaKeys[kind])
  }

  /**
   * Finds the quota for a client. The most specific user wins, then the most specific client id (KIP-55). NaN and
   * infinity mean no limit.
   */
  find(kind: QuotaKind, caller: QuotaCaller): Quota | undefined {
    const limits = this.#limits.get(quotaKeys[kind])
    if (limits === undefined) return undefined
    const user = caller.principal.slice(caller.principal.indexOf(':') + 1)
    const clientId = caller.clientId ?? ''
    const quota =
      ofUser(limits.get(user), user, clientId) ??
      ofUser(limits.get(null), user, clientId) ??
      ofUser(limits.get(undefined), '', clientId)
    return Number.isFinite(quota?.limit) ? quota : undefined
  }

  /** Returns the limit on new connections per second from an address. */
  connectionRateOf(host: string): number | undefined {
    if (this.#connectionRates.size === 0) return undefined
    return this.#connectionRates.get(ipAddress(host) ?? host) ?? this.#connectionRates.get(null)
  }

  #limitsOf(key: string, user: Name): Map<Name, number> {
    const byUser: Limits = this.#limits.get(key) ?? new Map()
    const byClientId = byUser.get(user) ?? new Map<Name, number>()
    this.#limits.set(key, byUser.set(user, byClientId))
    return byClientId
  }
}

function ofUser(limits: ReadonlyMap<Name, number> | undefined, user: string, clientId: string): Quota | undefined {
  if (limits === undefined) return undefined
  const ofClient = limits.get(clientId) ?? limits.get(null)
  if (ofClient !== undefined) return { limit: ofClient, user, clientId: boundedName(clientId) }
  const shared = limits.get(undefined)
  return shared === undefined ? undefined : { limit: shared, user, clientId: '' }
}
