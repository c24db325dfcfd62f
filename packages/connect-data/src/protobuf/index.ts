export { connectSchemaOfMessage } from './protobuf-schema.ts'
export { readMessage, writeMessage } from './protobuf-value.ts'
