import { type ConnectSchema, type ConnectValue, DataError, type SourceContext, schemas } from '@ottla/connect'
import { setOwn, structOf } from '@ottla/connect/formats'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { DateReader } from '../text/date-reader.ts'
import { quoted, type Spelling } from '../text/value-reader.ts'
import type { RowData } from './file-format.ts'
import { parseSchemaSetting } from './schema-setting.ts'
import type { SchemaSettings } from './settings.ts'

/** Reads one field from a row of a file format. */
export type FieldReader<Source> = (row: Source) => ConnectValue

const optionalString = schemas.string({ optional: true })

/** The key and value schemas, either from the settings or generated from the names in a file. */
export class RowSchemas {
  /** The configured value schema, or undefined if it is generated. */
  readonly value: ConnectSchema | undefined
  readonly spelling: Spelling
  readonly #key: ConnectSchema | undefined
  readonly #settings: SchemaSettings

  constructor(settings: SchemaSettings, context: SourceContext) {
    const parse = (text: string) => (text === '' ? undefined : parseSchemaSetting(text))
    const zone = TimeZone.of(settings['parser.timestamp.timezone'] || 'UTC')
    this.value = parse(settings['value.schema'])
    this.#key = parse(settings['key.schema'])
    this.#settings = settings
    const reportCut = (text: string) =>
      context.reportGap?.({
        code: 'PRECISION_LOST',
        subject: context.connectorName,
        detail: `a time such as ${quoted(text)} is cut to milliseconds`,
        remedy: 'Declare its field as a STRING in value.schema',
      })
    this.spelling = {
      dates: new DateReader(settings['parser.timestamp.date.formats'], zone, context.platform.clock.now(), reportCut),
      decimalSeparator: settings['parser.decimal.separator'],
    }
  }

  /** Creates a function that converts rows with these column names to keys and values. */
  readerOf<Source>(
    names: readonly string[],
    fieldReader: (name: string, schema: ConnectSchema) => FieldReader<Source>,
  ): (row: Source) => RowData {
    const settings = this.#settings
    const valueSchema = this.value ?? generated(names, settings['schema.generation.value.name'])
    const keySchema = this.#key ?? this.#generatedKey(valueSchema)
    const readValue = structReader(valueSchema, fieldReader)
    const readKey = keySchema && structReader(keySchema, fieldReader)
    const timeField = settings['timestamp.mode'] === 'FIELD' ? settings['timestamp.field'] : undefined
    return (row) => {
      const value = readValue(row)
      const timestamp = timeField === undefined ? undefined : (value[timeField] as Date).getTime()
      return { keySchema, key: readKey?.(row), valueSchema, value, timestamp }
    }
  }

  #generatedKey({ fields }: ConnectSchema): ConnectSchema | null {
    const settings = this.#settings
    if (!settings['schema.generation.enabled']) return null
    const keyFields = settings['schema.generation.key.fields'].map((wanted) => {
      const field =
        fields!.find(({ name }) => name === wanted) ??
        fields!.find(({ name }) => name.toLowerCase() === wanted.toLowerCase())
      if (field !== undefined) return { name: wanted, schema: field.schema }
      throw new DataError(`schema.generation.key.fields names ${wanted}, which the file does not have`)
    })
    return structOf(keyFields, { name: settings['schema.generation.key.name'] })
  }
}

function generated(names: readonly string[], name: string): ConnectSchema {
  return structOf(
    names.map((field) => ({ name: field, schema: optionalString })),
    { name },
  )
}

export function structReader<Source>(
  schema: ConnectSchema,
  fieldReader: (name: string, schema: ConnectSchema) => FieldReader<Source>,
): (row: Source) => Record<string, ConnectValue> {
  const fields = schema.fields!.map(({ name, schema: field }) => ({ name, read: fieldReader(name, field) }))
  return (row) => {
    const struct = {}
    for (const { name, read } of fields) setOwn(struct, name, read(row))
    return struct
  }
}
