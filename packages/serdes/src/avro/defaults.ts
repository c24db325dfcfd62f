import { isJsonObject, type Json, JsonNumber, stringifyJson } from '@ottla/java-compat/json'
import { InvalidSchemaError } from '../schema.ts'
import { type AvroType, describeType, fullName } from './type.ts'

const longMax = 2n ** 63n - 1n
const intMax = 2n ** 31n - 1n

/**
 * Throws if a field's default is not a value of its type. Avro accepts such schemas, but readers then fail on the data.
 */
export function checkDefaults(type: AvroType, seen: Set<AvroType> = new Set()): void {
  if (seen.has(type)) return
  seen.add(type)
  if (type.kind === 'array') checkDefaults(type.items, seen)
  if (type.kind === 'map') checkDefaults(type.values, seen)
  if (type.kind === 'union') for (const branch of type.branches) checkDefaults(branch, seen)
  if (type.kind !== 'record') return
  for (const field of type.fields) {
    if (field.defaultValue !== undefined && !isValue(field.type, field.defaultValue)) {
      const what = `the default ${stringifyJson(field.defaultValue)} of field ${field.name} of record ${fullName(type)}`
      throw new InvalidSchemaError(`${what} is not a value of its type, ${describeType(field.type)}`)
    }
    checkDefaults(field.type, seen)
  }
}

function isValue(type: AvroType, value: Json): boolean {
  switch (type.kind) {
    case 'null':
      return value === null
    case 'boolean':
      return typeof value === 'boolean'
    case 'int':
      return isWhole(value, intMax)
    case 'long':
      return isWhole(value, longMax)
    case 'float':
    case 'double':
      return value instanceof JsonNumber
    case 'enum':
      return typeof value === 'string' && type.symbols.includes(value)
    case 'string':
    case 'bytes':
    case 'fixed':
      return typeof value === 'string'
    case 'array':
      return Array.isArray(value) && (value as readonly Json[]).every((one) => isValue(type.items, one))
    case 'map':
      return isJsonObject(value) && [...value.values()].every((one) => isValue(type.values, one))
    case 'union':
      return type.branches.some((branch) => isValue(branch, value))
    case 'record':
      return (
        isJsonObject(value) &&
        type.fields.every(({ name, type: inner, defaultValue }) => {
          const given = value.get(name)
          return given === undefined ? defaultValue !== undefined : isValue(inner, given)
        })
      )
  }
}

function isWhole(value: Json, max: bigint): boolean {
  if (!(value instanceof JsonNumber) || !value.isWhole) return false
  const number = BigInt(value.text)
  return number <= max && number >= -max - 1n
}
