import { bytesOfDecimal, type ConnectValue, type Decimal, decimalOfBytes, logicalTypeOf } from '@ottla/connect-data'
import { AvroInput, avroReader, avroText, avroWriter, connectSchemaOf } from '@ottla/connect-data/avro'
import { AvroOutput, loadAvroType } from '@ottla/serdes/formats'
import { AVRO_NAMESPACE, createAvroKeyName } from '../formats.ts'
import type { RecordPart } from '../record-part.ts'
import { inferConnectColumns, toConnectSchema, typeOfPart, unwrapIfBare } from './connect-types.ts'
import { createRowReader, createRowWriter } from './connect-values.ts'
import { lacksField } from './field-matching.ts'
import { projectSchema } from './projection.ts'
import type { SchemaLanguage } from './schema-language.ts'

const output = new AvroOutput()

export const avroLanguage: SchemaLanguage = {
  schemaType: 'AVRO',

  print(part, topic) {
    const defaultName = part.part === 'key' ? createAvroKeyName(topic) : `${AVRO_NAMESPACE}.KsqlDataSourceSchema`
    const schema = toConnectSchema(typeOfPart(part), { typeName: part.format.schemaFullName ?? defaultName })
    return avroText({ ...schema, optional: false }, { hasMetadata: true, keepsEnums: false })
  },

  async load(text, registry) {
    const type = await loadAvroType(text, registry)
    const schema = connectSchemaOf(type, undefined, true)
    // Confluent's serializers store a value whose whole schema is `bytes` without Avro's length prefix.
    const isRaw = type.kind === 'bytes'
    const decimalSchema = schema !== null && logicalTypeOf(schema) === 'decimal' ? schema : undefined
    const project = (part: RecordPart) => schema && projectSchema(typeOfPart(part), schema)
    return {
      path: new Uint8Array(0),
      adaptFormat: (format) => unwrapIfBare(schema, format),
      inferColumns: (part, format) => inferConnectColumns(schema, part, format),
      async createReader(part, fetchVersions) {
        const texts = lacksField(typeOfPart(part), schema) ? await fetchVersions() : []
        const versions = texts
          .filter(({ schemaType = 'AVRO' }) => schemaType === 'AVRO')
          .map(async (version) => connectSchemaOf(await loadAvroType(version, registry), undefined, true))
        const projected = project(part)
        const toRow = createRowReader(part, projected, await Promise.all(versions))
        if (isRaw) return (payload) => toRow(decimalSchema ? decimalOfBytes(payload, decimalSchema) : payload)
        const read = avroReader(type, projected)
        return (payload) => toRow(read(new AvroInput(payload)))
      },
      async createWriter(part) {
        const projected = project(part)
        const fromRow = createRowWriter(part, projected)
        const write = avroWriter(type, projected)
        const encode = (value: ConnectValue): Uint8Array => {
          if (!isRaw) return output.collect((target) => write(value, target))
          return decimalSchema ? bytesOfDecimal(value as Decimal, decimalSchema) : (value as Uint8Array)
        }
        return (row) => encode(fromRow(row))
      },
    }
  },
}
