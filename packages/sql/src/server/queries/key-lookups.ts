import { RecentMap } from '@ottla/platform'
import type { Catalog } from '../../catalog/catalog.ts'
import type { PullPlan } from '../../plan/pull-query.ts'
import type { Query } from '../../syntax/query.ts'
import type { Value } from '../../types/value.ts'
import type { SqlRequest } from '../statements/session.ts'

/**
 * A statement that ends with `= literal;`. The part before it has no string, comment, variable or semicolon, so the
 * literal is certainly the last token of a single statement.
 */
const ENDS_WITH_LITERAL = /^([^';$/=-]{1,2000})=[ ]?(?:'([^'$]{0,2000})'|(-?\d{1,15}))[ ]?;\s{0,10}$/
const INTEGER_MAX = 2 ** 31 - 1

/** A request that has been split into the key that it may look up, and everything else. */
export interface LookupRequest {
  readonly template: string
  readonly key: Value
}

/** Splits a request that may be a lookup by a single key, such as `SELECT * FROM users WHERE id = 'ann';`. */
export function toLookupRequest({ text, properties = [] }: SqlRequest): LookupRequest | undefined {
  const [, head, string, digits] = ENDS_WITH_LITERAL.exec(text) ?? []
  if (head === undefined) return undefined
  // Adding zero turns -0 into 0.
  const key = string ?? Number(digits) + 0
  const type = typeof key === 'string' ? 'STRING' : Math.abs(key) <= INTEGER_MAX ? 'INTEGER' : 'BIGINT'
  return { template: `${type}${head};${properties.length === 0 ? '' : JSON.stringify(properties)}`, key }
}

/** Returns whether the query is nothing but a projection of the rows with the key in the request's literal. */
export function isPlainLookup({ key }: LookupRequest, query: Query, { owner, source }: PullPlan): boolean {
  const [{ where, groupBy, having, qualify, isDistinct }] = query.selects
  const [column, second] = source.columns.filter(({ role }) => role === 'key')
  const hasOtherClause =
    groupBy.length > 0 || query.orderBy.length > 0 || isDistinct || (having ?? qualify ?? query.limit) !== undefined
  if (owner === undefined || column === undefined || second !== undefined || hasOtherClause) return false
  if (
    where?.kind !== 'comparison' ||
    where.operator !== '=' ||
    where.left.kind !== 'column' ||
    where.left.name !== column.name
  )
    return false
  if (typeof key === 'string') return where.right.kind === 'string' && column.type.kind === 'STRING'
  const fits =
    column.type.kind === 'BIGINT' || (column.type.kind === 'INTEGER' && Math.abs(key as number) <= INTEGER_MAX)
  return where.right.kind === 'number' && fits
}

/**
 * The prepared forms of key lookups, by their text without the key. Parsing, planning and compiling cost many times
 * more than reading a row, and applications send the same lookup with a different key each time.
 */
export class LookupCache<Prepared> {
  #catalog: Catalog | undefined
  #entries = createEntries<Prepared>()

  get({ template }: LookupRequest, catalog: Catalog, nowMs: number): Prepared | undefined {
    return catalog === this.#catalog ? this.#entries.get(template, nowMs) : undefined
  }

  set({ template }: LookupRequest, catalog: Catalog, prepared: Prepared, nowMs: number): void {
    if (catalog !== this.#catalog) this.#entries = createEntries()
    this.#catalog = catalog
    if (template.length <= 4000) this.#entries.set(template, prepared, nowMs)
  }
}

function createEntries<Prepared>(): RecentMap<Prepared> {
  return new RecentMap({ sizeMax: 1000, idleMsMax: 600_000 })
}
