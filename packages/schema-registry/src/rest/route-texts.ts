import type { SchemaName } from './open-api-schemas.ts'

export interface RouteText {
  readonly text: string
  /** The names of the query parameters, separated by spaces. */
  readonly query?: string
  readonly body?: SchemaName
  /** The response schema. It is absent if the response has no body. */
  readonly answer?: SchemaName
}

const paged = 'offset limit'
const found = 'format referenceFormat findTags'
const associations = `resourceType associationType lifecycle ${paged}`
const keks = '/dek-registry/v1/keks'
const deks = `${keks}/:name/deks`
const dek = `${deks}/:subject`

/** The OpenAPI description of each route. A test fails if a route has none. */
export const routeTexts: Readonly<Record<string, RouteText>> = {
  'GET /': { text: 'Check that the registry is up', answer: 'Object' },
  'POST /': { text: 'Check that the registry is up, for clients that use POST', body: 'Object', answer: 'Object' },
  'GET /openapi.json': { text: 'Get this OpenAPI description', answer: 'Object' },

  'GET /subjects': {
    text: 'List subjects',
    query: `subjectPrefix deleted deletedOnly withSettings requireAll ${paged}`,
    answer: 'Texts',
  },
  'POST /subjects/:subject': {
    text: 'Look up a schema under a subject',
    query: 'normalize format deleted',
    body: 'SchemaRequest',
    answer: 'Schema',
  },
  'DELETE /subjects/:subject': {
    text: 'Delete a subject (soft delete first, then permanent)',
    query: 'permanent',
    answer: 'Numbers',
  },
  'GET /subjects/:subject/metadata': {
    text: 'Get the latest version with the given metadata properties',
    query: 'key value format deleted',
    answer: 'Schema',
  },
  'GET /subjects/:subject/versions': {
    text: 'List the versions of a subject',
    query: `deleted deletedOnly deletedAsNegative ${paged}`,
    answer: 'Numbers',
  },
  'POST /subjects/:subject/versions': {
    text: 'Register a schema, or return its existing version',
    query: 'normalize format',
    body: 'SchemaRequest',
    answer: 'Schema',
  },
  'GET /subjects/:subject/versions/:version': { text: 'Get a version', query: `${found} deleted`, answer: 'Schema' },
  'GET /subjects/:subject/versions/:version/schema': {
    text: 'Get only the schema string of a version',
    query: 'format deleted',
    answer: 'Text',
  },
  'GET /subjects/:subject/versions/:version/referencedby': {
    text: 'List the IDs of schemas that reference a version',
    query: `deleted ${paged}`,
    answer: 'Numbers',
  },
  'DELETE /subjects/:subject/versions/:version': {
    text: 'Delete a version (soft delete first, then permanent)',
    query: 'permanent',
    answer: 'Number',
  },
  'POST /subjects/:subject/versions/:version/tags': {
    text: 'Create a new version with changed tags, metadata or rules',
    body: 'TagRequest',
    answer: 'Schema',
  },
  'POST /compatibility/subjects/:subject/versions': {
    text: 'Check compatibility with the versions that the config selects',
    query: 'normalize verbose',
    body: 'SchemaRequest',
    answer: 'Compatibility',
  },
  'POST /compatibility/subjects/:subject/versions/:version': {
    text: 'Check compatibility with one version',
    query: 'normalize verbose',
    body: 'SchemaRequest',
    answer: 'Compatibility',
  },

  'GET /schemas': {
    text: 'List the schemas of all subjects',
    query: `subjectPrefix deleted latestOnly ${paged}`,
    answer: 'Schemas',
  },
  'GET /schemas/types': { text: 'List the supported schema types', answer: 'Texts' },
  'GET /schemas/ids/:id': { text: 'Get a schema by ID', query: `subject ${found} fetchMaxId`, answer: 'Schema' },
  'GET /schemas/ids/:id/schema': { text: 'Get only the schema string by ID', query: 'subject format', answer: 'Text' },
  'GET /schemas/ids/:id/subjects': {
    text: 'List the subjects that use a schema ID',
    query: `subject deleted ${paged}`,
    answer: 'Texts',
  },
  'GET /schemas/ids/:id/versions': {
    text: 'List the subject versions that use a schema ID',
    query: `subject deleted ${paged}`,
    answer: 'Places',
  },
  'GET /schemas/guids/:guid': { text: 'Get a schema by GUID', query: 'format', answer: 'Schema' },
  'GET /schemas/guids/:guid/ids': { text: 'List the IDs of a GUID in each context', answer: 'Places' },
  'GET /contexts': { text: 'List contexts', query: paged, answer: 'Texts' },
  'DELETE /contexts/:context': { text: 'Delete an empty context' },

  'GET /config': { text: 'Get the global config', answer: 'Config' },
  'PUT /config': { text: 'Update the global config', body: 'ConfigRequest', answer: 'ConfigRequest' },
  'DELETE /config': { text: 'Reset the global config to the defaults', query: 'recursive', answer: 'Config' },
  'GET /config/:subject': { text: 'Get the config of a subject', query: 'defaultToGlobal', answer: 'Config' },
  'PUT /config/:subject': { text: 'Update the config of a subject', body: 'ConfigRequest', answer: 'ConfigRequest' },
  'DELETE /config/:subject': {
    text: 'Delete the config of a subject, so that the global config applies',
    query: 'recursive',
    answer: 'Config',
  },
  'GET /mode': { text: 'Get the global mode', answer: 'Mode' },
  'PUT /mode': { text: 'Set the global mode', query: 'force', body: 'Mode', answer: 'Mode' },
  'DELETE /mode': { text: 'Reset the global mode to READWRITE', query: 'recursive', answer: 'Mode' },
  'GET /mode/:subject': { text: 'Get the mode of a subject', query: 'defaultToGlobal', answer: 'Mode' },
  'PUT /mode/:subject': { text: 'Set the mode of a subject', query: 'force', body: 'Mode', answer: 'Mode' },
  'DELETE /mode/:subject': {
    text: 'Delete the mode of a subject, so that the global mode applies',
    query: 'recursive',
    answer: 'Mode',
  },

  'GET /v1/metadata/id': { text: 'Get the Kafka cluster ID and the group of the registry', answer: 'Object' },
  'GET /v1/metadata/version': {
    text: 'Get the Confluent release whose responses this registry follows',
    answer: 'Object',
  },
  'GET /v1/metadata/deployment': { text: 'Get the attributes of the deployment', answer: 'Object' },

  'GET /associations/subjects/:subject': {
    text: 'List the associations of a subject',
    query: associations,
    answer: 'Associations',
  },
  'GET /associations/resources/:id': {
    text: 'List the associations of a topic by its ID',
    query: associations,
    answer: 'Associations',
  },
  'GET /associations/resources/:id/:name': {
    text: 'List the associations of a topic by cluster and name; - means any cluster',
    query: associations,
    answer: 'Associations',
  },
  'POST /associations': {
    text: 'Associate a topic with subjects',
    query: 'context dryRun',
    body: 'AssociationRequest',
    answer: 'AssociationAnswer',
  },
  'PUT /associations': {
    text: 'Create or update the associations of a topic',
    query: 'context dryRun',
    body: 'AssociationRequest',
    answer: 'AssociationAnswer',
  },
  'PUT /associations/resources/:id': {
    text: 'Create or update the associations of a topic by its ID',
    query: 'context dryRun',
    body: 'AssociationRequest',
    answer: 'AssociationAnswer',
  },
  'DELETE /associations/resources/:id': {
    text: 'Delete associations of a topic',
    query: 'resourceType associationType cascadeLifecycle dryRun',
  },
  'POST /associations::batchGet': {
    text: 'Get the associations of several topics',
    query: 'includeSchemas',
    body: 'Object',
    answer: 'Object',
  },
  'POST /associations::batchMutate': {
    text: 'Change the associations of several topics',
    query: 'context dryRun',
    body: 'Object',
    answer: 'Object',
  },

  [`GET ${keks}`]: {
    text: 'List key encryption keys (KEKs)',
    query: `subjectPrefix deleted requireAll ${paged}`,
    answer: 'Texts',
  },
  [`POST ${keks}`]: { text: 'Create a KEK', query: 'testSharing', body: 'Kek', answer: 'Kek' },
  [`GET ${keks}/:name`]: { text: 'Get a KEK', query: 'deleted', answer: 'Kek' },
  [`PUT ${keks}/:name`]: { text: 'Update a KEK', body: 'KekUpdate', answer: 'Kek' },
  [`DELETE ${keks}/:name`]: { text: 'Delete a KEK (soft delete first, then permanent)', query: 'permanent' },
  [`POST ${keks}/:name/undelete`]: { text: 'Undelete a KEK' },
  [`POST ${keks}/:name/test`]: { text: 'Test whether the registry can use a KEK', answer: 'Kek' },
  [`GET ${deks}`]: {
    text: 'List the subjects that have data encryption keys (DEKs) under a KEK',
    query: `deleted ${paged}`,
    answer: 'Texts',
  },
  [`POST ${deks}`]: {
    text: 'Create a DEK for the subject in the body',
    query: 'rewrap',
    body: 'DekRequest',
    answer: 'Dek',
  },
  [`GET ${dek}`]: { text: 'Get the DEK of a subject', query: 'algorithm deleted', answer: 'Dek' },
  [`POST ${dek}`]: { text: 'Create a DEK for a subject', query: 'algorithm rewrap', body: 'DekRequest', answer: 'Dek' },
  [`DELETE ${dek}`]: {
    text: 'Delete all versions of a DEK (soft delete first, then permanent)',
    query: 'algorithm permanent',
  },
  [`POST ${dek}/undelete`]: { text: 'Undelete all versions of a DEK', query: 'algorithm' },
  [`GET ${dek}/versions`]: {
    text: 'List the versions of a DEK',
    query: `algorithm deleted ${paged}`,
    answer: 'Numbers',
  },
  [`GET ${dek}/versions/:version`]: { text: 'Get a version of a DEK', query: 'algorithm deleted', answer: 'Dek' },
  [`DELETE ${dek}/versions/:version`]: {
    text: 'Delete a version of a DEK (soft delete first, then permanent)',
    query: 'algorithm permanent',
  },
  [`POST ${dek}/versions/:version/undelete`]: { text: 'Undelete a version of a DEK', query: 'algorithm' },
}
