import {
  Decimal,
  findDoubleMisfit,
  type LossCode,
  lossIn,
  type OnLoss,
  planConversion,
  scalarTypes,
} from '@ottla/connect-data'
import { formatDecimal } from '@ottla/java-compat/decimal'
import { isJsonObject, type Json, JsonNumber, type JsonObject, stringifyJson } from '@ottla/java-compat/json'
import { shorten } from '@ottla/platform'
import { type Field, jsonRoleOf, type SqlType, STRING } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import { ColumnError, mismatchError } from '../column-error.ts'
import { SET_EXACT_TYPES } from '../losses.ts'
import { checkTime, fitDecimal, parseNumber, parseScalar } from '../scalar-text.ts'

export interface Listeners {
  readonly onLoss?: OnLoss | undefined
  /** Whether a property without a column is a loss. */
  readonly reportsOthers?: boolean
  /** Replaces ksqlDB's coercions, unless it returns undefined. */
  readonly coerce?: ((json: Json, type: SqlType) => Value | undefined) | undefined
}

const toInteger = planConversion(scalarTypes.number, scalarTypes.int32)
const toBigint = planConversion(scalarTypes.number, scalarTypes.int64)

interface Options extends Listeners {
  /** Converts a JSON string to a type other than STRING. */
  readonly parseString?: (text: string, type: SqlType) => Value
  /** Whether a STRING that was inferred as JSON text gets exactly that, also for a string or an array. */
  readonly keepsJson?: boolean
}

/** Converts a JSON value to a SQL type with ksqlDB's coercions, or throws a `ColumnError`. */
export function convertJson(json: Json, type: SqlType, options: Options = {}, path = ''): Value {
  if (json === null) return null
  const coerced = options.coerce?.(json, type)
  if (coerced !== undefined) return coerced
  if (Array.isArray(json) && 'isVerbatim' in type) return stringifyJson(json, formatFraction)
  if (type.kind === 'STRING')
    return options.keepsJson && jsonRoleOf(type) ? stringifyJson(json, ({ text }) => text) : convertToString(json)
  if (typeof json === 'string') return (options.parseString ?? parseScalar)(json, type)
  if (json instanceof JsonNumber) return convertNumber(json.text, type, options, path)
  if (typeof json === 'boolean') {
    if (type.kind === 'BOOLEAN') return json
    throw mismatchError('a boolean', type)
  }
  if (isJsonObject(json)) {
    if (type.kind === 'STRUCT') return convertFields(json, type.fields, options, path)
    if (type.kind !== 'MAP') throw mismatchError('a JSON object', type)
    const map = new Map<Value, Value>()
    for (const [key, value] of json) {
      try {
        map.set(convertJson(key, type.key, options), convertJson(value, type.value, options, path))
      } catch (error) {
        throw ColumnError.within(error, { key })
      }
    }
    return map
  }
  if (type.kind !== 'ARRAY') throw mismatchError('a JSON array', type)
  return json.map((element, index) => {
    try {
      return convertJson(element, type.element, options, path)
    } catch (error) {
      throw ColumnError.within(error, { index })
    }
  })
}

/** A field takes the property with exactly its name, or else a property whose name in upper case is the field's. */
function convertFields(object: JsonObject, fields: readonly Field[], options: Options, path: string): Value[] {
  const holdsOthers = ({ type }: Field) => options.keepsJson && jsonRoleOf(type) === 'others'
  const others = options.reportsOthers && !fields.some(holdsOthers) ? findOthers(object, fields) : null
  if (isJsonObject(others)) for (const name of others.keys()) reportOther(options, path, name)
  let byUpperCase: Map<string, Json> | undefined
  return fields.map(({ name, type }) => {
    let json = options.keepsJson && jsonRoleOf(type) === 'others' ? findOthers(object, fields, true) : object.get(name)
    if (json === undefined) {
      byUpperCase ??= new Map([...object].map(([key, value]) => [key.toUpperCase(), value]))
      json = byUpperCase.get(name) ?? null
    }
    try {
      return convertJson(json, type, options, pathIn(path, name))
    } catch (error) {
      throw ColumnError.within(error, { field: name })
    }
  })
}

/**
 * Returns the properties that `convertFields` gives to no field, or null if there are none. `listsNulls` adds the fields
 * whose property is null, because SQL's one null cannot tell that from a missing property.
 */
function findOthers(object: JsonObject, fields: readonly Field[], listsNulls = false): Json {
  const others = new Map(object)
  const byUpperCase = new Map([...object.keys()].map((key) => [key.toUpperCase(), key]))
  for (const { name, type } of fields) {
    if (jsonRoleOf(type) === 'others') continue
    const property = object.has(name) ? name : (byUpperCase.get(name) ?? name)
    others.delete(property)
    if (listsNulls && object.get(property) === null) others.set(name, null)
  }
  return others.size > 0 ? others : null
}

export function pathIn(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`
}

export function reportOther({ onLoss }: Listeners, path: string, name: string, remedy = SET_EXACT_TYPES): void {
  onLoss?.(
    lossIn(pathIn(path, shorten(name, 100)), 'FIELD_DROPPED', 'a value was dropped, because it has no column', remedy),
  )
}

function convertNumber(text: string, type: SqlType, { onLoss }: Options, path: string): Value {
  const report = (code: LossCode) =>
    onLoss?.(
      lossIn(
        path,
        code,
        `a JSON number does not fit the type ${type.kind}`,
        'Declare a wider type, such as BIGINT or DECIMAL',
      ),
    )
  const parse = () => {
    const { unscaled, scale } = parseNumber(text, type)
    return new Decimal(unscaled, scale)
  }
  switch (type.kind) {
    case 'DOUBLE': {
      // ksqlDB reads JSON numbers as decimals, which have no negative zero.
      const double = Number(text) + 0
      const misfit = onLoss && findDoubleMisfit({ text }, double)
      if (misfit !== undefined) report(misfit)
      return double
    }
    case 'DECIMAL':
      return fitDecimal(parseNumber(text, type), type)
    case 'INTEGER':
    case 'DATE':
      return toInteger.convert(parse(), () => report('VALUE_OUT_OF_RANGE'))
    case 'BIGINT':
      return toBigint.convert(parse(), () => report('VALUE_OUT_OF_RANGE'))
    case 'TIME':
    case 'TIMESTAMP':
      return checkTime(toBigint.convert(parse(), report), type)
    default:
      throw mismatchError('a number', type)
  }
}

function convertToString(json: Json): string {
  if (typeof json === 'string') return json
  return Array.isArray(json) ? `[${json.map(convertToString).join(', ')}]` : stringifyJson(json, formatFraction)
}

function formatFraction({ text }: JsonNumber): string {
  const { unscaled, scale } = parseNumber(text, STRING)
  return formatDecimal(unscaled, scale)
}
