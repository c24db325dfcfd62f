import type { ConfigDef, ConfigKey } from '../../config/config-def.ts'

export const exactValues = {
  type: 'BOOLEAN',
  default: false,
  importance: 'HIGH',
  doc: "Whether to use types that keep every value, instead of the types that Java's converter uses. Nulls stay null. Recommended for new connectors.",
} as const satisfies ConfigKey

export const jsonSettings = {
  'schemas.enable': {
    type: 'BOOLEAN',
    default: true,
    importance: 'HIGH',
    doc: 'Include the schema in each serialized value.',
    displayName: 'Enable Schemas',
    group: 'Schemas',
    orderInGroup: 0,
    width: 'MEDIUM',
  },
  'schemas.cache.size': {
    type: 'INT',
    default: 1000,
    importance: 'HIGH',
    doc: 'The maximum number of schemas that the converter caches.',
    displayName: 'Schema Cache Size',
    group: 'Schemas',
    orderInGroup: 1,
    width: 'MEDIUM',
  },
  'schema.content': {
    type: 'STRING',
    default: null,
    importance: 'HIGH',
    doc: 'A JSON schema definition that is used to read all values. The values then contain only the payload, without an envelope.',
    displayName: 'Schema Content',
    group: 'Schemas',
    orderInGroup: 2,
    width: 'MEDIUM',
  },
  'decimal.format': {
    type: 'STRING',
    default: 'BASE64',
    importance: 'LOW',
    doc: 'How decimals are serialized: BASE64 or NUMERIC. Case is ignored.',
    check: (value: string) =>
      /^(base64|numeric)$/i.test(value) ? undefined : 'decimals are written as BASE64 or NUMERIC',
    displayName: 'Decimal Format',
    group: 'Serialization',
    orderInGroup: 0,
    width: 'MEDIUM',
  },
  'replace.null.with.default': {
    type: 'BOOLEAN',
    default: true,
    importance: 'LOW',
    doc: "Replace a null with the field's default value, if it has one, when reading and writing.",
    displayName: 'Replace null with default',
    group: 'Schemas',
    orderInGroup: 3,
    width: 'MEDIUM',
  },
  'exact.values': exactValues,
} as const satisfies ConfigDef
