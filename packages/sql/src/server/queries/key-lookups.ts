import { RecentMap } from '@ottla/platform'
import type { Catalog } from '../../catalog/catalog.ts'
import { splitConjunction } from '../../plan/columns.ts'
import type { PullPlan } from '../../plan/pull-query.ts'
import { tokenize } from '../../syntax/lexer.ts'
import type { Query } from '../../syntax/query.ts'
import type { SqlType } from '../../types/sql-type.ts'
import type { Row } from '../../types/value.ts'
import type { SqlRequest } from '../statements/session.ts'

const TEXT_LENGTH_MAX = 4000
const INTEGER_MAX = 2 ** 31 - 1
const WHERE = /\bWHERE\s/i
const COLUMN_AND_OPERATOR = /\s*((?:\w+\.)?(?:\w+|`\w+`|"\w+"))(?:\s*=|(\s+IN\s*\())/iy
const LITERAL = /\s*(?:'((?:[^']|'')*)'|(-?\d{1,15}))/y
const AND = /\s+AND\s/iy
const COMMA = /\s*,/y
const END = /\s*;\s*$/y
const END_OF_LIST = /\s*\)\s*;\s*$/y

type Literal = string | number

/** A request that has been split into the literals of its WHERE clause, and everything else. */
export interface LookupRequest {
  readonly template: string
  readonly literals: readonly Literal[]
  readonly whereOffset: number
}

/** Converts the literals of a request to keys. Returns undefined if one does not have the type of its column. */
export type KeyReader = (literals: readonly Literal[]) => Row[] | undefined

/**
 * Splits a request that may be a lookup: its text ends with `WHERE a = 1 AND b = 'x';`, with any number of comparisons,
 * or with `WHERE a IN (1, 2);`.
 */
export function toLookupRequest({ text, properties = [] }: SqlRequest): LookupRequest | undefined {
  const whereOffset = text.length > TEXT_LENGTH_MAX || text.includes('${') ? -1 : text.search(WHERE)
  if (whereOffset < 0) return undefined
  let offset = whereOffset + 'WHERE'.length
  const take = (pattern: RegExp) => {
    pattern.lastIndex = offset
    const match = pattern.exec(text)
    if (match !== null) offset = pattern.lastIndex
    return match
  }
  const literals: Literal[] = []
  // The offset marks where the statement's head ends, so that two different requests cannot have the same template.
  let template = `${whereOffset} ${text.slice(0, whereOffset)}`
  let isList = false
  do {
    if (!isList) {
      const comparison = take(COLUMN_AND_OPERATOR)
      isList = comparison?.[2] !== undefined
      if (comparison === null || (isList && literals.length > 0)) return undefined
      template += isList ? `${comparison[1]}(` : `${comparison[1]}=`
    }
    const literal = take(LITERAL)
    if (literal === null) return undefined
    // Adding zero turns -0 into 0.
    literals.push(literal[1]?.replaceAll("''", "'") ?? Number(literal[2]) + 0)
  } while (take(isList ? COMMA : AND) !== null)
  if (take(isList ? END_OF_LIST : END) === null) return undefined
  return { template: properties.length === 0 ? template : template + JSON.stringify(properties), literals, whereOffset }
}

/** Returns undefined unless the query is nothing but a projection of the rows whose keys are the request's literals. */
export function createKeyReader(
  text: string,
  { whereOffset }: LookupRequest,
  query: Query,
  { owner, source }: PullPlan,
): KeyReader | undefined {
  const [{ where, groupBy, having, qualify, isDistinct }] = query.selects
  const hasOtherClause =
    groupBy.length > 0 || query.orderBy.length > 0 || isDistinct || (having ?? qualify ?? query.limit) !== undefined
  if (owner === undefined || where === undefined || hasOtherClause || text.lastIndexOf(';', whereOffset) >= 0)
    return undefined
  // The word may also be inside a comment, a string or a quoted name.
  const tokens = tokenize(text, { line: 1, column: 1 })
  if (!tokens.some(({ kind, startOffset }) => kind === 'word' && startOffset === whereOffset)) return undefined
  const key = source.columns.filter(({ role }) => role === 'key')
  const names = splitConjunction(where).map((part) => {
    const left = part.kind === 'in' ? part.operand : part.kind === 'comparison' ? part.left : undefined
    return left?.kind === 'column' ? left.name : undefined
  })
  const indexes = key.map(({ name }) => names.indexOf(name))
  if (names.length !== key.length || indexes.includes(-1)) return undefined
  if (where.kind === 'in') {
    const { type } = key[0]!
    return (literals) =>
      literals.every((one) => fits(one, type)) ? [...new Set(literals)].map((one) => [one]) : undefined
  }
  return (literals) => {
    const row = indexes.map((index) => literals[index]!)
    return row.every((literal, index) => fits(literal, key[index]!.type)) ? [row] : undefined
  }
}

function fits(literal: Literal, { kind }: SqlType): boolean {
  if (typeof literal === 'string') return kind === 'STRING'
  return kind === 'BIGINT' || (kind === 'INTEGER' && Math.abs(literal) <= INTEGER_MAX)
}

/**
 * The prepared forms of key lookups, by their text without the keys. Parsing, planning and compiling cost many times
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
    if (template.length <= 2 * TEXT_LENGTH_MAX) this.#entries.set(template, prepared, nowMs)
  }
}

function createEntries<Prepared>(): RecentMap<Prepared> {
  return new RecentMap({ sizeMax: 1000, idleMsMax: 600_000 })
}
