/** The JSON Schema converter's mapping of schemas and values. */
export { JsonSchemaMapping, ONE_OF } from '@ottla/connect-data/json-schema'
