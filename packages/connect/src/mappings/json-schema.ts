/** The JSON Schema converter's mapping of schemas and values. */
export { JsonSchemaMapping } from '../registry/json-schema/json-schema-converter.ts'
export { ONE_OF } from '../registry/json-schema/json-schema-names.ts'
