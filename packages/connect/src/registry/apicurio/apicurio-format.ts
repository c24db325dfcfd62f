import type { ConnectSchema, ConnectValue, SchemaAndValue } from '@ottla/connect-data'
import type { RecordHeader } from '@ottla/protocol/record'
import type { SchemaId } from './apicurio-registry.ts'

export type Write = (value: ConnectValue, headers: RecordHeader[]) => Uint8Array
export type Read = (payload: Buffer) => SchemaAndValue

/** The wire format of an Apicurio converter. `stored` lists a schema's dependencies, followed by the schema itself. */
export interface ApicurioFormat {
  readonly artifactType: string
  readonly idKind: SchemaId['kind']
  formatSchema(schema: ConnectSchema): string
  createWriter(stored: readonly string[], schema: ConnectSchema, id: number): Write
  createReader(stored: readonly string[]): Read
  split(bytes: Buffer, headers: readonly RecordHeader[]): SchemaId & { readonly payload: Buffer }
}
