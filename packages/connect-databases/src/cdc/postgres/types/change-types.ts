/** Maps PostgreSQL's types to schemas and values as Debezium does. PostgreSQL sends every value as a string. */
import { type ConnectValue, DataError, Decimal, schemas } from '@ottla/connect'
import { hstorePlaceholder, placeholderBytes, uuidPlaceholder } from '@ottla/connect/formats'
import { quoteJson } from '@ottla/java-compat/json'
import { formatDouble } from '@ottla/java-compat/numbers'
import { numericLimits } from '../../../postgres/postgres-catalog.ts'
import { parseBytes } from '../../../postgres/postgres-text.ts'
import { optional, readDecimal, readInt64 } from '../../../sql/row-struct.ts'
import { binaryType, decimalType, type FieldType, semanticSchema } from '../../events/field-types.ts'
import { inHashMapOrder } from '../../events/hash-map-order.ts'
import type { CdcSettings } from '../cdc-settings.ts'
import { geometryType } from './geometry-types.ts'
import type { ColumnType } from './table-catalog.ts'
import { timeType } from './time-types.ts'

/** The connector's settings, and the number of fractional digits that the server's locale gives to `money`. */
export type TypeSettings = CdcSettings & { readonly moneyScale: number }

const STRINGS = /^(text|varchar|bpchar|char|name|citext|isbn|inet|cidr|macaddr8?|(int[48]|num|ts|tstz|date)range)$/
/** Debezium leaves out arrays of these types, even with `include.unknown.datatypes`. */
const UNMAPPED_ITEMS = /^(money|name|interval|bit|varbit|xml|point|refcursor)$/
/** The JDBC driver parses these types and prints their coordinates as Java doubles. */
const SHAPES = /^(box|circle|line|lseg|path|polygon)$/
const SEMANTIC_STRINGS: Readonly<Record<string, string>> = { json: 'Json', jsonb: 'Json', xml: 'Xml', ltree: 'Ltree' }
const SPECIAL_DECIMALS: ReadonlyMap<string, string> = new Map([
  ['NaN', 'NAN'],
  ['Infinity', 'POSITIVE_INFINITY'],
  ['-Infinity', 'NEGATIVE_INFINITY'],
])

/** Returns the mapping of a type, or undefined if its columns are left out of records. */
export function fieldTypeOf(type: ColumnType, settings: TypeSettings): FieldType | undefined {
  const { item } = type
  if (item === undefined) return knownType(type, settings) ?? unknownType(type, settings)
  if (item.domain === undefined && UNMAPPED_ITEMS.test(item.name)) return undefined
  // An array of times is always in microseconds.
  const itemSettings =
    item.name === 'time' ? { ...settings, 'time.precision.mode': 'adaptive_time_microseconds' as const } : settings
  const known = item.domain === undefined ? knownType(item, itemSettings) : undefined
  if (known !== undefined) return arrayType(known, item, { allowsNull: item.labels === undefined })
  const unknown = unknownType(item, settings)
  return unknown && arrayType(unknown, item, { allowsNull: false })
}

/** Like `fieldTypeOf`, but it never leaves out a column, the length of a bit string, or the dimensions of an array. */
export function exactFieldTypeOf(type: ColumnType, settings: TypeSettings): FieldType {
  const usual = type.name === 'varbit' ? undefined : fieldTypeOf(type, settings)
  if (usual === undefined) return { schema: schemas.string(), read: String }
  if (type.item === undefined) return usual
  const read = (text: string) => {
    if (/^(\[|\{\{)/.test(text)) throw new DataError('an array has several dimensions, or does not start at index 1')
    return usual.read(text)
  }
  return { ...usual, read }
}

/** A Connect array has one dimension, so the items of an array with more are listed in storage order. */
export function arrayType(
  { schema, read, findLoss, unavailable }: FieldType,
  { delimiter }: ColumnType,
  { allowsNull }: { allowsNull: boolean },
): FieldType {
  const pattern = new RegExp(
    String.raw`"([^"\\]*(?:\\.[^"\\]*)*)"|[^{}\x${delimiter.charCodeAt(0).toString(16).padStart(2, '0')}]+`,
    'gs',
  )
  // The string starts with the bounds, such as [0:1]=, if they are not the usual ones.
  const itemsOf = (text: string) =>
    Array.from(text.slice(text.indexOf('{')).matchAll(pattern), ([plain, quoted]) =>
      quoted !== undefined ? quoted.replace(/\\(.)/gs, '$1') : plain === 'NULL' ? null : plain,
    )
  const readItem = (item: string | null) => {
    if (item !== null) return read(item)
    if (allowsNull) return null
    throw new DataError('an array has a null item, which its schema does not allow')
  }
  return {
    schema: schemas.array(optional(schema, allowsNull)),
    read: (text) => itemsOf(text).map(readItem),
    ...(findLoss && {
      findLoss: (text) => itemsOf(text).flatMap((item) => (item !== null && findLoss(item)) || [])[0],
    }),
    ...(unavailable !== undefined && { unavailable: [unavailable] }),
  }
}

/** Returns the mapping of a type that is not an array, if Debezium has one. */
export function knownType(type: ColumnType, settings: TypeSettings): FieldType | undefined {
  if (type.labels !== undefined)
    return { schema: semanticSchema('string', 'data.Enum', { allowed: type.labels.join(',') }), read: String }
  if (STRINGS.test(type.name)) return { schema: schemas.string(), read: String }
  if (Object.hasOwn(SEMANTIC_STRINGS, type.name))
    return { schema: semanticSchema('string', `data.${SEMANTIC_STRINGS[type.name]}`), read: String }
  return numberType(type, settings) ?? timeType(type, settings) ?? geometryType(type.name) ?? otherType(type, settings)
}

function unknownType({ name }: ColumnType, settings: TypeSettings): FieldType | undefined {
  if (!settings['include.unknown.datatypes']) return undefined
  const withDoubles = (text: string) => text.replace(/-?\d[\d.]*(e[+-]\d+)?/g, (number) => formatDouble(Number(number)))
  return binaryType(settings, (text: string) => Buffer.from(SHAPES.test(name) ? withDoubles(text) : text))
}

function numberType({ name, modifier }: ColumnType, settings: TypeSettings): FieldType | undefined {
  switch (name) {
    case 'int2':
      return { schema: schemas.int16(), read: Number, isSqlText: true }
    case 'int4':
      return { schema: schemas.int32(), read: Number, isSqlText: true }
    case 'int8':
    case 'oid':
      return { schema: schemas.int64(), read: readInt64, isSqlText: true }
    case 'float4':
      return { schema: schemas.float32(), read: (text) => Math.fround(Number(text)) }
    case 'float8':
      return { schema: schemas.float64(), read: Number }
    case 'numeric':
      return numericType(numericLimits(modifier), settings)
    case 'money':
      return moneyType(settings)
    default:
      return undefined
  }
}

function numericType(limits: { precision: number; scale: number } | undefined, settings: TypeSettings): FieldType {
  const mode = settings['decimal.handling.mode']
  const type =
    limits === undefined && mode === 'precise'
      ? variableDecimalType(stripZeros)
      : decimalType(settings, limits ?? { scale: 0 })
  if (mode === 'string') return { ...type, read: (text) => SPECIAL_DECIMALS.get(text) ?? text }
  return { ...type, isSqlText: limits !== undefined }
}

/** Maps a `numeric` without a declared scale. `normalize` is applied to the number's digits first. */
export function variableDecimalType(normalize: (text: string) => string): FieldType {
  const options = { name: 'io.debezium.data.VariableScaleDecimal', version: 1, doc: 'Variable scaled decimal' }
  return {
    schema: schemas.struct({ scale: schemas.int32(), value: schemas.bytes() }, options),
    read: (text) => {
      const { scale, unscaled } = readDecimal(normalize(text))
      const length = Math.floor((unscaled < 0n ? ~unscaled : unscaled).toString(2).length / 8) + 1
      return { scale, value: bytesOf(BigInt.asUintN(length * 8, unscaled), length) }
    },
    zero: { scale: 0, value: Buffer.alloc(1) },
  }
}

function stripZeros(text: string): string {
  let end = text.length
  if (text.includes('.')) while (text[end - 1] === '0') end -= 1
  return text.slice(0, text[end - 1] === '.' ? end - 1 : end)
}

function moneyType(settings: TypeSettings): FieldType {
  const scale = settings['money.fraction.digits']
  const type = decimalType(settings, { scale })
  // PostgreSQL formats `money` values with the symbols and separators of the server's locale.
  const amountOf = (text: string) =>
    new Decimal(BigInt(text.replace(/\D/g, '')) * (/[-(]/.test(text) ? -1n : 1n), settings.moneyScale)
  if (settings['decimal.handling.mode'] !== 'precise')
    return { ...type, read: (text) => type.read(amountOf(text).toPlainString()) }
  const divisor = 10n ** BigInt(Math.max(0, settings.moneyScale - scale))
  const round = ({ unscaled }: Decimal) =>
    new Decimal((unscaled + (unscaled < 0n ? -divisor : divisor) / 2n) / divisor, scale)
  return { ...type, read: (text) => amountOf(text).withScale(scale) ?? round(amountOf(text)) }
}

function otherType({ name, modifier }: ColumnType, settings: TypeSettings): FieldType | undefined {
  const placeholder = placeholderBytes(settings['unavailable.value.placeholder'])
  switch (name) {
    case 'bool':
      return { schema: schemas.boolean(), read: (text) => text === 't' }
    case 'bit':
    case 'varbit':
      if (modifier === 1) return { schema: schemas.boolean(), read: (text) => text === '1' }
      return {
        ...bitsType(modifier, (text) => text.replace(/^0+/, '')),
        ...(name === 'varbit' && { findLoss: findZeros }),
      }
    case 'bytea':
      return binaryType(settings, parseBytes)
    case 'uuid':
      return { schema: semanticSchema('string', 'data.Uuid'), read: String, unavailable: uuidPlaceholder(placeholder) }
    case 'hstore':
      return hstoreType(settings, inHashMapOrder)
    default:
      return undefined
  }
}

/** The bytes of a `varbit` do not say how long it was. */
function findZeros(text: string) {
  if (!text.startsWith('0')) return undefined
  const remedy = 'If readers need the length, store it in a column of its own. Otherwise, acknowledge the gap'
  return { code: 'PRECISION_LOST', detail: 'a bit string lost its leading zeros', remedy } as const
}

/** Maps a bit string to little-endian bytes. `normalize` is applied to its digits first. */
export function bitsType(modifier: number, normalize: (text: string) => string): FieldType {
  return {
    schema: semanticSchema('bytes', 'data.Bits', { length: String(modifier < 0 ? 2 ** 31 - 1 : modifier) }),
    read: (text) => {
      const digits = normalize(text)
      return bytesOf(BigInt(`0b0${digits}`), Math.ceil(digits.length / 8)).reverse()
    },
  }
}

type Pair = readonly [string, string | null]

export function hstoreType(settings: TypeSettings, order: (pairs: Pair[]) => Pair[]): FieldType {
  const plain = (quoted: string) => quoted.replace(/\\(.)/gs, '$1')
  const pairsOf = (text: string) =>
    order(
      Array.from(
        text.matchAll(/"([^"\\]*(?:\\.[^"\\]*)*)"=>(?:NULL|"([^"\\]*(?:\\.[^"\\]*)*)")/gs),
        ([, key, value]) => [plain(key!), value === undefined ? null : plain(value)],
      ),
    )
  if (settings['hstore.handling.mode'] === 'map') {
    // A plain object would move keys that look like integers to the front.
    const read = (text: string): ConnectValue => new Map(pairsOf(text))
    return { schema: schemas.map(schemas.string(), schemas.string({ optional: true })), read }
  }
  const toJson = (pairs: readonly Pair[]) =>
    `{${pairs.map(([key, value]) => `${quoteJson(key)}:${value === null ? 'null' : quoteJson(value)}`)}}`
  return {
    schema: semanticSchema('string', 'data.Json'),
    read: (text) => toJson(pairsOf(text)),
    zero: '{}',
    unavailable: hstorePlaceholder(placeholderBytes(settings['unavailable.value.placeholder'])),
  }
}

/** Encodes an unsigned integer as big-endian bytes. */
function bytesOf(value: bigint, length: number): Buffer {
  return Buffer.from(value.toString(16).padStart(length * 2, '0'), 'hex')
}
