import { bufferOf } from '@ottla/platform'
import type { Field } from '../types/sql-type.ts'
import type { Row } from '../types/value.ts'
import { checkRecordPart } from './formats.ts'
import type { RecordPart } from './record-part.ts'

/** Encodes the rows of a query for a client that accepts `application/vnd.ksql.v1+protobuf`. */
export interface RestProtobufWriter {
  /** The .proto file, for the response's header. */
  readonly protoSchema: string
  /** Returns a row's `protobufBytes`, in base64. */
  write(row: Row): string
}

/** Creates the writer for rows with these columns. Throws a `SqlError` if Protobuf cannot hold them. */
export async function createRestProtobufWriter(columns: readonly Field[]): Promise<RestProtobufWriter> {
  const part: RecordPart = { part: 'value', format: { name: 'PROTOBUF_NOSR' }, columns }
  checkRecordPart(part)
  const codec = (await import('./schemas/protobuf.ts')).createProtobufCodec(part)
  return { protoSchema: codec.schema, write: (row) => bufferOf(codec.serialize(row)).toString('base64') }
}
