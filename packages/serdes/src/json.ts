import { type Json, parseJson as parse } from '@ottla/java-compat/json'

/** Parses one value. Comments are skipped, because Java's parser of Avro schemas allows them. */
export function parseJson(text: string, { rejectsDuplicates = false } = {}): Json {
  // The depth is limited because code that walks a schema uses several stack frames per level.
  return parse(text, { allowsComments: true, maxDepth: 500, rejectsDuplicates })
}
