import type { Token } from './json-layout.ts'

const KEYWORDS = new Set([
  ...'syntax edition package import public option message enum oneof service rpc returns stream extend'.split(' '),
  ...'extensions reserved optional required repeated map group export local'.split(' '),
])

/** Splits the text of a .proto file into tokens, which together are the same text. */
export function protoTokens(proto: string): Token[] {
  const found = proto.match(/"[^"\\]*(?:\\.[^"\\]*)*"?|[\w.]+|[^\w."]+/g) ?? []
  return found.map((text) => {
    if (text.startsWith('"')) return { text, kind: 'string' }
    if (/^(?:\d|true$|false$)/.test(text)) return { text, kind: 'literal' }
    return { text, kind: KEYWORDS.has(text) ? 'name' : 'mark' }
  })
}
