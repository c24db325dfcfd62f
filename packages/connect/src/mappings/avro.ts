/** The Avro converter's mapping of schemas and values, without its settings and its registry client. */

export { AvroInput } from '../registry/avro/avro-input.ts'
export { avroReader } from '../registry/avro/avro-reader.ts'
export { connectSchemaOf } from '../registry/avro/avro-schema.ts'
export { avroText } from '../registry/avro/avro-text.ts'
export { avroWriter } from '../registry/avro/avro-writer.ts'
export { bytesOfDecimal, decimalOfBytes } from '../values/logical-value.ts'
