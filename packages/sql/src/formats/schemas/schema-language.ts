import type { RegistryClient, SchemaText } from '@ottla/serdes'
import type { MessagePath } from '@ottla/serdes/formats'
import type { Field } from '../../types/sql-type.ts'
import type { Row, Value } from '../../types/value.ts'
import type { Format, RecordPart } from '../record-part.ts'

/** Avro, JSON Schema or Protobuf: the operations that the formats with a Schema Registry need. */
export interface SchemaLanguage {
  readonly schemaType: 'AVRO' | 'JSON' | 'PROTOBUF'
  /** Generates the schema that ksqlDB registers for these columns. */
  print(part: RecordPart, topic: string): string
  /** Compiles a schema. `message` selects a Protobuf message by its full name or its path; the default is the first. */
  load(text: SchemaText, registry: RegistryClient, message?: string | MessagePath): Promise<LoadedSchema>
}

type PayloadReader = (payload: Buffer) => Value[] | null

/** A compiled schema. Its readers and writers match columns to fields by name. */
export interface LoadedSchema {
  /** The bytes between the schema id and the payload: Protobuf's message indexes, or none. */
  readonly path: Uint8Array
  /** Adds the options without which this schema of a value has no columns. */
  adaptFormat?(format: Format): Format
  inferColumns(part: 'key' | 'value', format: Format): Field[]
  /** `fetchVersions` returns the schemas of the subject, newest first, which may know a field that this one lacks. */
  createReader(part: RecordPart, fetchVersions: () => Promise<SchemaText[]>): PayloadReader | Promise<PayloadReader>
  createWriter(part: RecordPart): Promise<(row: Row) => Uint8Array>
}
