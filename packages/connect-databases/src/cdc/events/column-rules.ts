/** The settings that mask, hash or truncate a column, or that describe its SQL type in its schema. */
import { createHash, getHashes } from 'node:crypto'
import type { ConnectSchema, ConnectValue, Properties } from '@ottla/connect'
import { compiled, nameFilter } from '../../sql/settings.ts'
import { splitList } from './table-selection.ts'

/** A column's SQL type, as the database's JDBC driver describes it. */
export interface SqlType {
  readonly name: string
  readonly length?: number | undefined
  readonly scale?: number | undefined
}

export interface ColumnRule {
  /** The parameters to add to the field's schema. */
  readonly parameters: Readonly<Record<string, string>>
  /** Changes a converted value, which may be null. */
  readonly apply?: (value: ConnectValue) => ConnectValue
  /** The result of `apply`, if it is the same for all values. */
  readonly constant?: string
}

interface RuleTarget {
  /** The table's name, as `schema.table`. */
  readonly table: string
  readonly name: string
  readonly schema: ConnectSchema
  readonly sqlType: SqlType
  readonly zero: ConnectValue
  readonly isKey: boolean
  readonly comment: string | undefined
}

const MASK = /^column\.mask\.with\.(\d{1,6})\.chars$/
const HASH = /^column\.mask\.hash\.(v2\.)?([^.]+)\.with\.salt\.(.+)$/
const TRUNCATE = /^column\.truncate\.to\.(\d{1,9})\.chars$/
const MASKED = { masked: 'true' }

export function columnRuleProblems(properties: Properties): Record<string, string> {
  const problems: Record<string, string> = {}
  for (const [name, value = ''] of Object.entries(properties)) {
    if (!/^column\.(mask|truncate)\./.test(name)) continue
    const algorithm = HASH.exec(name)?.[2]
    if (![MASK, HASH, TRUNCATE].some((rule) => rule.test(name))) problems[name] = `${name} is not a valid column rule`
    else if (!splitList(value).every(compiled)) problems[name] = `${name} has to list valid regular expressions`
    else if (algorithm !== undefined && !getHashes().includes(hashNameOf(algorithm)))
      problems[name] = `${algorithm} is not a known hash algorithm; use one such as SHA-256`
  }
  return problems
}

/**
 * Finds the one rule that applies to a column. Masks come first, so that no other rule can cause a masked value to be
 * written.
 */
export function findColumnRule(properties: Properties, column: RuleTarget): ColumnRule | undefined {
  const { table, name, schema, sqlType } = column
  const selects = (setting: string, text = `${table}.${name}`) => {
    const patterns = splitList(properties[setting] ?? '')
    return patterns.length > 0 && nameFilter(patterns, [])(text)
  }
  const settings = Object.keys(properties).sort()
  const find = (rule: RegExp) => rule.exec(settings.find((setting) => rule.test(setting) && selects(setting)) ?? '')
  const [mask, hash, truncation] = [find(MASK), find(HASH), find(TRUNCATE)]
  if ((mask ?? hash) && schema.type !== 'string') {
    // A wildcard may be meant only for strings. The key has its columns anyway, and sinks can identify rows by them.
    const isNamed = settings
      .filter((setting) => MASK.test(setting) || HASH.test(setting))
      .flatMap((setting) => splitList(properties[setting] ?? ''))
      .some((pattern) => namesColumn(pattern, column))
    const blank = schema.optional ? null : column.zero
    return { parameters: MASKED, ...(isNamed && !column.isKey && { apply: () => blank }) }
  }
  if (mask) {
    const asterisks = '*'.repeat(Number(mask[1]))
    return { parameters: MASKED, apply: () => asterisks, constant: asterisks }
  }
  if (hash) return { parameters: MASKED, apply: createHasher(hash, sqlType.length) }
  if (truncation) {
    const limit = Number(truncation[1])
    if (sqlType.length !== undefined && sqlType.length <= limit) return undefined
    const parameters = { truncateLength: String(limit) }
    // Bytes with a meaning, such as a bit string, stay whole.
    return schema.type === 'bytes' && schema.name !== undefined
      ? { parameters }
      : { parameters, apply: (value) => truncate(value, limit) }
  }
  const isDescribed =
    selects('column.propagate.source.type') || selects('datatype.propagate.source.type', `${table}.${sqlType.name}`)
  return isDescribed ? { parameters: describeSource(column) } : undefined
}

/** Whether a pattern spells out the column's name, as `hr.staff.salary` and `.*\.(salary|born)` do. */
function namesColumn(pattern: string, { table, name }: RuleTarget): boolean {
  const words = pattern
    .slice(pattern.lastIndexOf('.') + 1)
    .toLowerCase()
    .split(/[()|*+:$]/)
  return words.includes(name.toLowerCase()) && nameFilter([pattern], [])(`${table}.${name}`)
}

function describeSource({ name, sqlType, comment }: RuleTarget): Record<string, string> {
  const parts = { type: sqlType.name.toUpperCase(), length: sqlType.length, scale: sqlType.scale, comment, name }
  return Object.fromEntries(
    Object.entries(parts)
      .filter(([, value]) => value !== undefined)
      .map(([part, value]) => [`__debezium.source.column.${part}`, String(value)]),
  )
}

/** Counts UTF-16 code units, as Java does, and so may split a surrogate pair. */
function truncate(value: ConnectValue, limit: number): ConnectValue {
  if (typeof value === 'string') return value.slice(0, limit)
  return value instanceof Uint8Array ? value.subarray(0, limit) : value
}

function createHasher([, isV2, algorithm, salt]: RegExpExecArray, length = 0): (value: ConnectValue) => ConnectValue {
  const name = hashNameOf(algorithm!)
  return (value) => {
    if (typeof value !== 'string') return null
    const hex = createHash(name)
      .update(salt!)
      .update(isV2 ? value : serializeJavaString(value))
      .digest('hex')
    return length > 0 ? hex.slice(0, length) : hex
  }
}

/** Translates a Java algorithm name, such as `SHA-256` or `SHA-512/224`, to OpenSSL's. */
function hashNameOf(algorithm: string): string {
  return algorithm.toLowerCase().replace(/^sha$/, 'sha1').replace(/^sha-/, 'sha').replace('/', '-')
}

/** The first version of the hash covers the bytes that Java's ObjectOutputStream writes, in modified UTF-8. */
function serializeJavaString(text: string): Buffer {
  const body: number[] = []
  for (let index = 0; index < text.length; index += 1) {
    const unit = text.charCodeAt(index)
    if (unit > 0 && unit < 0x80) body.push(unit)
    else if (unit < 0x800) body.push(0xc0 | (unit >> 6), 0x80 | (unit & 0x3f))
    else body.push(0xe0 | (unit >> 12), 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f))
  }
  const isLong = body.length > 0xffff
  const start = `aced0005${isLong ? '7c' : '74'}${body.length.toString(16).padStart(isLong ? 16 : 4, '0')}`
  return Buffer.concat([Buffer.from(start, 'hex'), Buffer.from(body)])
}
