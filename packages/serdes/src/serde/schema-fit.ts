import { isSchemaType, schemaTypes } from '../schema-types.ts'
import { referencesOf } from './references.ts'
import type { RegisteredSchema, RegistryClient, SchemaText } from './registry-client.ts'

/**
 * Throws unless the registry's schema can read data of the application's schema. Otherwise values would be written
 * incorrectly.
 */
export async function checkFit(given: SchemaText, schema: RegisteredSchema, registry: RegistryClient): Promise<void> {
  const { schemaType = 'AVRO' } = schema
  if (!isSchemaType(schemaType) || given.schema === schema.schema) return
  const parse = async (text: SchemaText) => schemaTypes[schemaType](text.schema, await referencesOf(text, registry))
  const [reader, writer] = [await parse(schema), await parse(given)]
  const findings = reader.findingsFor(writer as never, { newer: 'reader', policy: 'LENIENT' })
  if (findings.length === 0) return
  const reasons = findings.map(({ path, text }) => `${path}: ${text}`).join('; ')
  throw new TypeError(`schema ${schema.id} of the registry cannot read what the given schema writes: ${reasons}`)
}
