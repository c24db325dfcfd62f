import { KafkaError } from '@ottla/protocol'
import { alterClientQuotasApi, describeClientQuotasApi } from '@ottla/protocol/messages'
import type { Router } from '../routing.ts'
import { askEach, atAny, atController } from './requests/ask-each.ts'
import { readValidateOnly } from './requests/validate-only.ts'
import { type Outcome, outcomesOf } from './results/outcome.ts'
import type { CheckOptions } from './topics.ts'

/**
 * The entity that a quota applies to: a user, a client id, both, or an IP address. `null` selects the default quota of
 * that entity type. Examples: `{ user: 'ann' }`, `{ user: 'ann', 'client-id': null }`, `{ ip: '10.0.0.1' }`.
 */
export type QuotaEntity = Readonly<Partial<Record<'user' | 'client-id' | 'ip', string | null>>>

/**
 * Quota values by key: `producer_byte_rate`, `consumer_byte_rate`, `request_percentage`, `controller_mutation_rate` or
 * `connection_creation_rate`.
 */
export type QuotaValues = Readonly<Record<string, number>>

/** The changes to the quotas of one entity. */
export interface QuotaChange {
  /** The user, client id or IP address to which the quotas apply. */
  readonly entity: QuotaEntity
  /** The values to set. `undefined` removes a value, and keys that are not listed stay unchanged. */
  readonly values: Readonly<Record<string, number | undefined>>
}

/** The filter of `admin.quotas.list`. */
export interface QuotaFilter {
  /** For each entity type: an exact name, `null` for the default, or `*` for any. */
  readonly entity?: QuotaEntity
  /** Excludes quotas whose entity has types that the filter does not list. */
  readonly isStrict?: boolean
}

const matchTypes = { exact: 0, default: 1, any: 2 } as const

/** Lists and alters the quotas of users, client ids and IP addresses. Available as `client.admin.quotas`. */
export class QuotaAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /** Lists the quotas that match the filter, or all quotas. */
  async list({
    entity = {},
    isStrict = false,
  }: QuotaFilter = {}): Promise<{ entity: QuotaEntity; values: QuotaValues }[]> {
    const components = Object.entries(entity).map(([entityType, name]) => ({
      entityType,
      matchType: name === null ? matchTypes.default : name === '*' ? matchTypes.any : matchTypes.exact,
      match: name === null || name === '*' ? null : name,
    }))
    const [found] = await askEach<null, { quotas: { entity: QuotaEntity; values: QuotaValues }[] }>(
      this.#router,
      [null],
      {
        place: atAny,
        ask: async (connection) => {
          const response = await connection.send(describeClientQuotasApi, { components, strict: isStrict })
          const quotas = (response.entries ?? []).map((entry) => ({
            entity: entityOf(entry.entity),
            values: Object.fromEntries(entry.values.map(({ key, value }) => [key, value])),
          }))
          return [KafkaError.fromCode(response.errorCode, response.errorMessage ?? undefined) ?? { quotas }]
        },
      },
    )
    if (found instanceof Error) throw found
    return found!.quotas
  }

  /** Sets or removes quotas, and returns an outcome for each entity. */
  async alter(
    changes: readonly QuotaChange[],
    options: CheckOptions = {},
  ): Promise<Outcome<{ entity: QuotaEntity }>[]> {
    const validateOnly = readValidateOnly(options)
    const altered = await askEach<QuotaChange, object>(this.#router, changes, {
      place: atController(this.#router),
      ask: async (connection, asked) => {
        const entries = asked.map(({ entity, values }) => ({
          entity: Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
          ops: Object.entries(values).map(([key, value = 0]) => ({ key, value, remove: values[key] === undefined })),
        }))
        const response = await connection.send(alterClientQuotasApi, { entries, validateOnly })
        // The response may list the entities in any order.
        const results = new Map(response.entries.map((result) => [keyOf(entityOf(result.entity)), result]))
        return asked.map(({ entity }) => {
          const result = results.get(keyOf(entity))
          return result && (KafkaError.fromCode(result.errorCode, result.errorMessage ?? undefined) ?? {})
        })
      },
    })
    return outcomesOf(
      changes.map(({ entity }) => ({ entity })),
      altered,
    )
  }
}

function entityOf(parts: readonly { readonly entityType: string; readonly entityName: string | null }[]): QuotaEntity {
  return Object.fromEntries(parts.map(({ entityType, entityName }) => [entityType, entityName]))
}

function keyOf(entity: QuotaEntity): string {
  return JSON.stringify(Object.entries(entity).sort())
}
