import { schemas } from '@ottla/connect-data'
import { type ConfigDef, parseConfig } from '../config/config-def.ts'
import { HeaderParser } from '../converters/header/header-parser.ts'
import type { Plugin, Transformation } from '../plugin.ts'

const insertSettings = {
  header: { type: 'STRING', importance: 'HIGH', doc: 'The name of the header.' },
  'value.literal': {
    type: 'STRING',
    importance: 'HIGH',
    doc: 'The value of the header. Its type is inferred as for other headers: 5 is an int8.',
  },
} as const satisfies ConfigDef

/** Adds the same header to each record. */
export const insertHeader: Plugin<Transformation> = {
  className: 'org.apache.kafka.connect.transforms.InsertHeader',
  config: insertSettings,
  create: (properties) => {
    const { header: key, 'value.literal': text } = parseConfig(insertSettings, properties)
    const { schema, value } = text === '' ? { schema: schemas.string(), value: '' } : new HeaderParser(text).parse()
    return { apply: (record) => ({ ...record, headers: [...record.headers, { key, schema, value }] }) }
  },
}

const dropSettings = {
  headers: {
    type: 'LIST',
    importance: 'HIGH',
    doc: 'The names of the headers to remove.',
    check: (headers: readonly string[]) => (headers.length > 0 ? undefined : 'it has to name at least one header'),
  },
} as const satisfies ConfigDef

/** Removes headers from each record. */
export const dropHeaders: Plugin<Transformation> = {
  className: 'org.apache.kafka.connect.transforms.DropHeaders',
  config: dropSettings,
  create: (properties) => {
    const dropped = new Set(parseConfig(dropSettings, properties).headers)
    return { apply: (record) => ({ ...record, headers: record.headers.filter(({ key }) => !dropped.has(key)) }) }
  },
}
