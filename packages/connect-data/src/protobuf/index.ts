export { readMessage } from './protobuf-reader.ts'
export { connectSchemaOfMessage } from './protobuf-schema.ts'
export { writeMessage } from './protobuf-writer.ts'
