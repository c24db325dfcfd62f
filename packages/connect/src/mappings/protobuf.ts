/** The Protobuf converter's mapping of schemas and values, without its settings and its registry client. */
export { connectSchemaOfMessage, readMessage, writeMessage } from '@ottla/connect-data/protobuf'
export { protobufText } from '@ottla/connect-data/protobuf-text'
