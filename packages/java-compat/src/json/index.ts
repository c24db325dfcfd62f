export { parseExactJson, stringifyExactJson } from './exact-json.ts'
export { InvalidJsonError, JsonReader, type JsonReaderOptions, type PlainJson, parseJson } from './json-reader.ts'
export { isJsonObject, type Json, JsonNumber, type JsonObject } from './json-tree.ts'
export { formatJsonDouble, quoteJson, quoteJsonUtf8, stringifyJson } from './json-writer.ts'
