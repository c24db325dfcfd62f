/** The Protobuf converter's mapping of schemas and values, without its settings and its registry client. */
export { connectSchemaOfMessage } from '../registry/protobuf/protobuf-schema.ts'
export { protobufText } from '../registry/protobuf/protobuf-text.ts'
export { readMessage, writeMessage } from '../registry/protobuf/protobuf-value.ts'
