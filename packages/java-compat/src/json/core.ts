export * from './json-bytes.ts'
export { JsonCursor } from './json-cursor.ts'
export { JsonToken, toJsonToken } from './json-token.ts'
export { compileLayoutReader, type Layout, type Members, type UsualValue } from './layout-compiler.ts'
