import { levels as levelNames } from '../registry/config.ts'

/** A JSON Schema fragment in an OpenAPI document. */
export type JsonSchemaPart = Readonly<Record<string, unknown>>

const text = { type: 'string' }
const number = { type: 'integer' }
const flag = { type: 'boolean' }
const texts = listOf(text)
const textMap = { type: 'object', additionalProperties: text }
const oneOf = (...values: readonly string[]) => ({ type: 'string', enum: values })

export function partOf(name: SchemaName): JsonSchemaPart {
  return { $ref: `#/components/schemas/${name}` }
}

function listOf(items: JsonSchemaPart) {
  return { type: 'array', items }
}

function object(properties: Readonly<Record<string, JsonSchemaPart>>, ...required: readonly string[]) {
  return { type: 'object', properties, ...(required.length > 0 && { required }) }
}

const ref = (name: string) => ({ $ref: `#/components/schemas/${name}` })
const schemaType = oneOf('AVRO', 'JSON', 'PROTOBUF')
const schemaFields = {
  schema: text,
  schemaType,
  references: listOf(ref('Reference')),
  metadata: ref('Metadata'),
  ruleSet: ref('RuleSet'),
}
const levels = oneOf(...levelNames)
const configFields = {
  alias: text,
  aliasForDeks: text,
  normalize: flag,
  validateFields: flag,
  validateNewSchemas: flag,
  validateRules: flag,
  compatibilityPolicy: oneOf('STRICT', 'LENIENT'),
  compatibilityGroup: text,
  defaultMetadata: ref('Metadata'),
  overrideMetadata: ref('Metadata'),
  defaultRuleSet: ref('RuleSet'),
  overrideRuleSet: ref('RuleSet'),
}
const tags = listOf(ref('SchemaTags'))
const resource = { resourceName: text, resourceNamespace: text, resourceId: text, resourceType: oneOf('topic') }
const association = {
  subject: text,
  associationType: oneOf('key', 'value'),
  lifecycle: oneOf('STRONG', 'WEAK'),
  frozen: flag,
}
const kekFields = { kmsProps: textMap, doc: text, shared: flag }
const dekFields = {
  subject: text,
  version: number,
  algorithm: oneOf('AES128_GCM', 'AES256_GCM', 'AES256_SIV'),
  encryptedKeyMaterial: text,
}

/** The schemas of request and response bodies. */
export const schemas = {
  Text: text,
  Number: number,
  Texts: texts,
  Numbers: listOf(number),
  Object: { type: 'object' },
  Error: object({ error_code: number, message: text }, 'error_code', 'message'),
  Reference: object({ name: text, subject: text, version: number }, 'name', 'subject', 'version'),
  Metadata: object({ tags: { type: 'object', additionalProperties: texts }, properties: textMap, sensitive: texts }),
  Rule: object(
    {
      name: text,
      doc: text,
      kind: oneOf('TRANSFORM', 'CONDITION'),
      mode: oneOf('UPGRADE', 'DOWNGRADE', 'UPDOWN', 'WRITE', 'READ', 'WRITEREAD'),
      type: text,
      tags: texts,
      params: textMap,
      expr: text,
      onSuccess: text,
      onFailure: text,
      disabled: flag,
    },
    'name',
  ),
  RuleSet: object({
    migrationRules: listOf(ref('Rule')),
    domainRules: listOf(ref('Rule')),
    encodingRules: listOf(ref('Rule')),
    enableAt: oneOf('ALL', 'CLIENT', 'GATEWAY', 'SERVER', 'NONE'),
  }),
  SchemaTags: object({
    schemaEntity: object({ entityPath: text, entityType: oneOf('sr_record', 'sr_field') }, 'entityPath', 'entityType'),
    tags: texts,
  }),
  SchemaRequest: object({
    ...schemaFields,
    version: number,
    id: number,
    schemaTagsToAdd: tags,
    schemaTagsToRemove: tags,
    propagateSchemaTags: flag,
  }),
  Schema: object(
    {
      subject: text,
      version: number,
      id: number,
      guid: text,
      ...schemaFields,
      schemaTags: tags,
      ts: number,
      deleted: flag,
    },
    'schema',
  ),
  Schemas: listOf(ref('Schema')),
  TagRequest: object({
    newVersion: number,
    tagsToAdd: tags,
    tagsToRemove: tags,
    metadata: ref('Metadata'),
    ruleSet: ref('RuleSet'),
    rulesToMerge: ref('RuleSet'),
    rulesToRemove: texts,
  }),
  Places: listOf(object({ subject: text, version: number, context: text, id: number })),
  Compatibility: object({ is_compatible: flag, messages: texts }, 'is_compatible'),
  ConfigRequest: object({ ...configFields, compatibility: levels }),
  Config: object({ ...configFields, compatibilityLevel: levels }),
  Mode: object({ mode: oneOf('READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT') }, 'mode'),
  Association: object({ ...resource, ...association, guid: text, createTs: number, updateTs: number }),
  Associations: listOf(ref('Association')),
  AssociationRequest: object(
    { ...resource, associations: listOf(object({ ...association, schema: ref('SchemaRequest'), normalize: flag })) },
    'resourceName',
    'resourceNamespace',
    'associations',
  ),
  AssociationAnswer: object({ ...resource, associations: listOf(object({ ...association, schema: ref('Schema') })) }),
  Kek: object(
    { name: text, kmsType: text, kmsKeyId: text, ...kekFields, ts: number, deleted: flag },
    'name',
    'kmsType',
    'kmsKeyId',
  ),
  KekUpdate: object(kekFields),
  DekRequest: object({ ...dekFields, deleted: flag }),
  Dek: object({ kekName: text, ...dekFields, keyMaterial: text, ts: number, deleted: flag }),
}

export type SchemaName = keyof typeof schemas
