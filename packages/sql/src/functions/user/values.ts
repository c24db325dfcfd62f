/** Converts between SQL values and the JavaScript values that users' functions see. Arguments are always copies. */
import { inspect } from 'node:util'
import { DAY_MS } from '@ottla/java-compat/dates'
import { fitDecimal, toDecimal } from '../../types/decimal-math.ts'
import { EvaluationError } from '../../types/evaluation-error.ts'
import { createMap, type Entry } from '../../types/maps.ts'
import { formatType, type SqlType } from '../../types/sql-type.ts'
import { type MapValue, toBigintValue, type Value } from '../../types/value.ts'

type Exporter = (value: Value) => unknown
type Importer = (value: unknown) => Value

/** Returns the conversion of an argument. */
export function createExporter(type: SqlType): Exporter {
  const convert = findExporter(type) as Exporter | undefined
  return convert === undefined ? (value) => value : (value) => (value === null ? null : convert(value))
}

function findExporter(type: SqlType): ((value: never) => unknown) | undefined {
  switch (type.kind) {
    case 'BIGINT':
      return BigInt
    case 'DECIMAL':
      return String
    case 'BYTES':
      return (bytes: Uint8Array) => Buffer.from(bytes)
    case 'DATE':
      return (days: number) => new Date(days * DAY_MS)
    case 'TIMESTAMP':
      return (timeMs: number) => new Date(timeMs)
    case 'ARRAY': {
      const convert = createExporter(type.element)
      return (array: Value[]) => array.map(convert)
    }
    case 'MAP': {
      const [convertKey, convertValue] = [createExporter(type.key), createExporter(type.value)]
      return (map: MapValue) => new Map(Array.from(map, ([key, value]) => [convertKey(key), convertValue(value)]))
    }
    case 'STRUCT': {
      const fields = type.fields.map((field) => ({ name: field.name, convert: createExporter(field.type) }))
      return (struct: Value[]) =>
        Object.fromEntries(fields.map(({ name, convert }, i) => [name, convert(struct[i] ?? null)]))
    }
    default:
      return undefined
  }
}

/** Returns the conversion of a result. It throws for a value that is not of the type. */
export function createImporter(type: SqlType): Importer {
  const convert = findImporter(type)
  return (value) => {
    if (value === null || value === undefined) return null
    const result = convert(value)
    if (result !== undefined) return result
    if (value instanceof Promise) {
      // Nothing will await this promise, and a rejection without a handler would end the process.
      value.catch(() => undefined)
      throw new EvaluationError('it returned a promise, but functions must be synchronous')
    }
    throw new EvaluationError(`${describeValue(value)} is not a value of type ${formatType(type)}`)
  }
}

function describeValue(value: unknown): string {
  return inspect(value, { depth: 1, maxArrayLength: 5, maxStringLength: 50, breakLength: Infinity })
}

function isPlainObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && [Object.prototype, null].includes(Object.getPrototypeOf(value))
}

function readTimeMs(value: unknown): number | undefined {
  return value instanceof Date && !Number.isNaN(value.getTime()) ? value.getTime() : undefined
}

function findImporter(type: SqlType): (value: unknown) => Value | undefined {
  switch (type.kind) {
    case 'BOOLEAN':
      return (value) => (typeof value === 'boolean' ? value : undefined)
    case 'STRING':
      return (value) => (typeof value === 'string' ? value : undefined)
    case 'DOUBLE':
      return (value) => (typeof value === 'number' ? value : undefined)
    case 'INTEGER':
      return (value) => (typeof value === 'number' && value === (value | 0) ? value | 0 : undefined)
    case 'BIGINT':
      return (value) => {
        if (typeof value === 'bigint') return BigInt.asIntN(64, value) === value ? toBigintValue(value) : undefined
        return Number.isSafeInteger(value) ? (value as number) + 0 : undefined
      }
    case 'DECIMAL':
      return (value) =>
        ['string', 'number', 'bigint'].includes(typeof value)
          ? fitDecimal(toDecimal(String(value)), type, 'half-up')
          : undefined
    case 'BYTES':
      return (value) => (value instanceof Uint8Array ? Buffer.from(value) : undefined)
    case 'TIME':
      return (value) => (typeof value === 'number' && value === value >>> 0 && value < DAY_MS ? value + 0 : undefined)
    case 'TIMESTAMP':
      return readTimeMs
    case 'DATE':
      return (value) => {
        const timeMs = readTimeMs(value)
        return timeMs === undefined ? undefined : Math.floor(timeMs / DAY_MS)
      }
    case 'ARRAY': {
      const convert = createImporter(type.element)
      return (value) => (Array.isArray(value) ? Array.from(value, convert) : undefined)
    }
    case 'MAP': {
      const [convertKey, convertValue] = [createImporter(type.key), createImporter(type.value)]
      return (value) => {
        const entries = value instanceof Map ? [...value] : isPlainObject(value) ? Object.entries(value) : undefined
        return entries && createMap(entries.map(([key, item]): Entry => [convertKey(key), convertValue(item)]))
      }
    }
    case 'STRUCT': {
      const fields = new Map(type.fields.map((field) => [field.name, createImporter(field.type)]))
      return (value) => {
        if (!isPlainObject(value) || Object.keys(value).some((name) => !fields.has(name))) return undefined
        return Array.from(fields, ([name, convert]) => (Object.hasOwn(value, name) ? convert(value[name]) : null))
      }
    }
  }
}

/** The first element of an array in a stored state. These numbers are in changelog topics, so they must not change. */
const TAGS = { array: 0, object: 1, map: 2, set: 3, bigint: 4, date: 5, undefined: 6 } as const

/** Converts the state of a user's aggregate to a value that a state store can hold. */
export function encodeState(state: unknown): Value {
  if (state === null || typeof state === 'boolean' || typeof state === 'number' || typeof state === 'string')
    return state
  if (state === undefined) return [TAGS.undefined]
  if (typeof state === 'bigint') return [TAGS.bigint, String(state)]
  if (state instanceof Uint8Array) return Buffer.from(state)
  if (state instanceof Date) return [TAGS.date, state.getTime()]
  if (Array.isArray(state)) return [TAGS.array, ...Array.from(state, encodeState)]
  if (state instanceof Set) return [TAGS.set, ...Array.from(state, encodeState)]
  if (state instanceof Map) return [TAGS.map, ...Array.from(state, (entry) => entry.map(encodeState))]
  if (isPlainObject(state)) return [TAGS.object, ...Object.entries(state).map((entry) => entry.map(encodeState))]
  if (state instanceof Promise) state.catch(() => undefined)
  throw new EvaluationError(`its state contains ${describeValue(state)}, which cannot be stored`)
}

export function decodeState(stored: Value): unknown {
  if (!Array.isArray(stored)) return stored instanceof Uint8Array ? Buffer.from(stored) : stored
  const items: Value[] = stored.slice(1)
  const decodeEntries = () => (items as Value[][]).map((entry) => entry.map(decodeState) as [unknown, unknown])
  switch (stored[0]) {
    case TAGS.array:
      return items.map(decodeState)
    case TAGS.object:
      return Object.fromEntries(decodeEntries())
    case TAGS.map:
      return new Map(decodeEntries())
    case TAGS.set:
      return new Set(items.map(decodeState))
    case TAGS.bigint:
      return BigInt(items[0] as string)
    case TAGS.date:
      return new Date(items[0] as number)
    default:
      return undefined
  }
}
