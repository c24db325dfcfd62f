export { protobufFromJson } from './json-encoder.ts'
export { messageToJson } from './json-printer.ts'
export { idiomaticReader, literalReader } from './message-reader.ts'
export { createMessage, isPlainStruct, isUnwrapped, structToObject } from './message-shape.ts'
