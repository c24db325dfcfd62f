export { JsonSchemaMapping } from './json-schema-mapping.ts'
export { ONE_OF } from './json-schema-names.ts'
export { ignoresSiblings, JsonSchemaReferences } from './json-schema-references.ts'
