import { formatDecimal } from '@ottla/java-compat/decimal'
import { isJsonObject, type Json, JsonNumber, type JsonObject, stringifyJson } from '@ottla/java-compat/json'
import { type Field, jsonRoleOf, type SqlType, STRING } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import { ColumnError, mismatchError } from '../column-error.ts'
import { checkTime, fitDecimal, parseNumber, parseScalar, truncateToBigint } from '../scalar-text.ts'

interface Options {
  /** Converts a JSON string to a type other than STRING. */
  readonly parseString?: (text: string, type: SqlType) => Value
  /** Called if an integer column changes a number. */
  readonly warn?: ((message: string) => void) | undefined
  /** Whether a STRING that was inferred as JSON text gets exactly that, also for a string or an array. */
  readonly keepsJson?: boolean
}

/** Converts a JSON value to a SQL type with ksqlDB's coercions, or throws a `ColumnError`. */
export function convertJson(json: Json, type: SqlType, options: Options = {}): Value {
  if (json === null) return null
  if (type.kind === 'STRING')
    return options.keepsJson && jsonRoleOf(type) ? stringifyJson(json, ({ text }) => text) : convertToString(json)
  if (typeof json === 'string') return (options.parseString ?? parseScalar)(json, type)
  if (json instanceof JsonNumber) return convertNumber(json.text, type, options)
  if (typeof json === 'boolean') {
    if (type.kind === 'BOOLEAN') return json
    throw mismatchError('a boolean', type)
  }
  if (isJsonObject(json)) {
    if (type.kind === 'STRUCT') return convertFields(json, type.fields, options)
    if (type.kind !== 'MAP') throw mismatchError('a JSON object', type)
    const map = new Map<Value, Value>()
    for (const [key, value] of json) {
      try {
        map.set(convertJson(key, type.key, options), convertJson(value, type.value, options))
      } catch (error) {
        throw ColumnError.within(error, { key })
      }
    }
    return map
  }
  if (type.kind !== 'ARRAY') throw mismatchError('a JSON array', type)
  return json.map((element, index) => {
    try {
      return convertJson(element, type.element, options)
    } catch (error) {
      throw ColumnError.within(error, { index })
    }
  })
}

/** A field takes the property with exactly its name, or else a property whose name in upper case is the field's. */
function convertFields(object: JsonObject, fields: readonly Field[], options: Options): Value[] {
  let byUpperCase: Map<string, Json> | undefined
  return fields.map(({ name, type }) => {
    let json = options.keepsJson && jsonRoleOf(type) === 'others' ? findOthers(object, fields) : object.get(name)
    if (json === undefined) {
      byUpperCase ??= new Map([...object].map(([key, value]) => [key.toUpperCase(), value]))
      json = byUpperCase.get(name) ?? null
    }
    try {
      return convertJson(json, type, options)
    } catch (error) {
      throw ColumnError.within(error, { field: name })
    }
  })
}

/** Returns the properties that `convertFields` gives to no field, or null if there are none. */
function findOthers(object: JsonObject, fields: readonly Field[]): Json {
  const others = new Map(object)
  const byUpperCase = new Map([...object.keys()].map((key) => [key.toUpperCase(), key]))
  for (const { name, type } of fields)
    if (jsonRoleOf(type) !== 'others') others.delete(object.has(name) ? name : (byUpperCase.get(name) ?? name))
  return others.size > 0 ? others : null
}

function convertNumber(text: string, type: SqlType, { warn }: Options): Value {
  switch (type.kind) {
    case 'DOUBLE':
      // ksqlDB reads JSON numbers as decimals, which have no negative zero.
      return Number(text) + 0
    case 'DECIMAL':
      return fitDecimal(parseNumber(text, type), type)
    case 'INTEGER':
    case 'DATE':
    case 'BIGINT': {
      const wide = truncateToBigint(parseNumber(text, type))
      const integer = type.kind === 'BIGINT' ? wide : Number(BigInt.asIntN(32, BigInt(wide)))
      if (warn !== undefined && Number(integer) !== Number(text))
        warn(
          'a JSON number does not fit in its integer column, and has lost its fraction or wrapped around; declare a wider type, such as BIGINT or DECIMAL, and rebuild the query',
        )
      return integer
    }
    case 'TIME':
    case 'TIMESTAMP':
      return checkTime(truncateToBigint(parseNumber(text, type)), type)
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
