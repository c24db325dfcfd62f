import type { RegistryClient, SchemaText } from '@ottla/serdes'
import type { MessagePath, StoredSchema } from '@ottla/serdes/formats'
import type { OnLoss } from './loss.ts'
import type { ConnectSchema, SchemaAndValue } from './values/schema.ts'
import type { ConnectValue } from './values/value.ts'

/** Maps Connect schemas and values to one registry schema type: Avro, JSON Schema or Protobuf. */
export interface SchemaMapping {
  readonly schemaType: 'AVRO' | 'JSON' | 'PROTOBUF'
  /** Converts a Connect schema to the schema string to register. */
  textOf(schema: ConnectSchema | null): string
  recordNameOf(schema: ConnectSchema | null): string | undefined
  /** Creates a writer that encodes values of a Connect schema with a registered schema. */
  writer(text: SchemaText, schema: ConnectSchema | null, registry: RegistryClient): Promise<ValueWriter>
  reader(text: StoredSchema, path: MessagePath, registry: RegistryClient): Promise<ValueReader>
  /**
   * Applies a converter's `watchLosses` to later readers and writers. With `readsDetails`, a value is not lost if the
   * details of its schema or of itself have the rest.
   */
  watchLosses?(onLoss: OnLoss, keepsDigits?: boolean, readsDetails?: boolean): void
}

export interface ValueWriter {
  /** The bytes between the schema ID and the payload: Protobuf's message indexes, or empty. */
  readonly path: Uint8Array
  write(value: ConnectValue): Uint8Array
}

export interface ValueReader {
  readonly recordName: string | undefined
  read(bytes: Buffer): SchemaAndValue
}
