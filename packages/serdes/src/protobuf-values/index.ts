export { literalReader } from './message-reader.ts'
export { createMessage, isPlainStruct, isUnwrapped, structToObject } from './message-shape.ts'
