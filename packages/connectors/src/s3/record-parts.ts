import { isUtf8 } from 'node:buffer'
import {
  type ConnectHeader,
  type ConnectSchema,
  type ConnectValue,
  DataError,
  type SinkRecord,
  schemas,
} from '@ottla/connect'
import { javaText } from '@ottla/connect/formats'
import { byteArrayFormat, jsonLinesFormat } from './line-formats.ts'
import type { ObjectFormat } from './object-format.ts'
import { AVRO, type FormatClass, JSON_LINES, PARQUET, type S3Settings } from './settings.ts'

/** One part of a record (value, key or headers). Each part is written to separate objects. */
export interface RecordPart {
  readonly suffix: string
  readonly format: ObjectFormat
  schemaOf(record: SinkRecord): ConnectSchema | null
  dataOf(record: SinkRecord): ConnectValue
}

const headerFields = { key: schemas.string(), value: schemas.string({ optional: true }) }
const headersSchema = schemas.array(schemas.struct(headerFields))

export async function recordParts(settings: S3Settings): Promise<RecordPart[]> {
  const parts: RecordPart[] = [
    {
      suffix: '',
      format: await formatOf(settings['format.class'], settings),
      schemaOf: (record) => record.valueSchema,
      dataOf: (record) => record.value,
    },
  ]
  if (settings['store.kafka.keys']) {
    parts.push({
      suffix: '.keys',
      format: await formatOf(settings['keys.format.class'], settings),
      schemaOf: (record) => record.keySchema,
      dataOf: ({ key }) => {
        if (key === null) throw new DataError('the key is null, and store.kafka.keys is true')
        return key
      },
    })
  }
  if (settings['store.kafka.headers']) {
    parts.push({
      suffix: '.headers',
      format: await formatOf(settings['headers.format.class'], settings),
      schemaOf: () => headersSchema,
      dataOf: ({ headers }) => headers.map((header) => ({ key: header.key, value: headerText(header) })),
    })
  }
  return parts
}

function headerText({ value, schema, inferredFrom }: ConnectHeader): string | null {
  if (inferredFrom) return Buffer.from(inferredFrom).toString(isUtf8(inferredFrom) ? 'utf8' : 'base64')
  if (value === null || value === undefined) return null
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64')
  return value instanceof Date ? value.toJSON() : javaText(value, schema)
}

async function formatOf(name: FormatClass, settings: S3Settings): Promise<ObjectFormat> {
  if (name === AVRO) return (await import('./avro-format.ts')).avroFormat(settings)
  if (name === PARQUET) return (await import('./parquet-format.ts')).parquetFormat(settings)
  return name === JSON_LINES ? jsonLinesFormat(settings) : byteArrayFormat(settings)
}
