import { InvalidJsonError, type Json, parseJson } from '@ottla/java-compat/json'
import { DataError } from '../errors.ts'
import type { ConnectSchema } from './schema.ts'
import type { ConnectValue } from './value.ts'

/** Stands for a value of any type, as its JSON. Given this schema, an Avro record or a Protobuf message is read and written as JSON. */
export const JSON_TEXT: ConnectSchema = { type: 'string', name: 'io.ottla.connect.JsonText', optional: true }

export function isJsonText(schema: ConnectSchema): boolean {
  return schema.name === JSON_TEXT.name
}

/** Parses the JSON text that is to be written as the record or message `typeName`. */
export function parseJsonText(value: ConnectValue, typeName: string): Json {
  try {
    return parseJson(String(value))
  } catch (cause) {
    if (!(cause instanceof InvalidJsonError)) throw cause
    throw new DataError(`the string for a ${typeName} is not valid JSON: ${cause.message}`, { cause })
  }
}
