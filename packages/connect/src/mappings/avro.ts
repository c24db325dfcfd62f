/** The Avro converter's mapping of schemas and values, without its settings and its registry client. */

export { bytesOfDecimal, decimalOfBytes } from '@ottla/connect-data'
export { AvroInput, avroReader, avroText, avroWriter, connectSchemaOf } from '@ottla/connect-data/avro'
