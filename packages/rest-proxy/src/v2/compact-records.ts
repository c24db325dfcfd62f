import { isUtf8 } from 'node:buffer'

/** Bounds the pattern's backtracking stack, and keeps the number of records below the limit of a request. */
const BODY_BYTES_MAX = 1024 * 1024
/** The pattern doubles with each level of nesting. */
const DEPTH_MAX = 4

// The next character decides every choice in these patterns, so a failing match takes linear time.
const UNESCAPED = String.raw`[^"\\\x00-\x1f]*`
const STRING = String.raw`"${UNESCAPED}(?:\\["\\bfnrt]${UNESCAPED})*"`
const SCALAR = String.raw`${STRING}|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?|true|false|null`

/** Returns the pattern of a valid JSON value that `compactOf` would not change. */
function buildPattern(depth: number): string {
  if (depth === 0) return `(?:${SCALAR})`
  const inner = buildPattern(depth - 1)
  return String.raw`(?:${SCALAR}|\{(?:${STRING}:${inner}(?:,(?=")|(?=\})))*\}|\[(?:${inner}(?:,(?!\])|(?=\])))*\])`
}

const START = '{"records":['
const KEY = new RegExp(`"key":${buildPattern(1)},`, 'y')
const VALUE = new RegExp(`"value":${buildPattern(DEPTH_MAX)}\\}`, 'y')

type CompactRecord = Record<'key' | 'value', Uint8Array | null>

/**
 * The fast path for a produce request in the JSON format, whose keys and values are stored as they are. It validates them
 * without building their objects, and returns views of the body. It accepts only compact JSON whose records have a value
 * and at most a key before it, and returns undefined for any other body, valid or not.
 */
export function readCompactRecords(body: Buffer): { records: CompactRecord[] } | undefined {
  if (body.length > BODY_BYTES_MAX || !isUtf8(body)) return undefined
  const text = body.toString('latin1')
  if (!text.startsWith(START)) return undefined
  const { buffer, byteOffset } = body
  let position = START.length
  const take = (pattern: RegExp, name: string) => {
    pattern.lastIndex = position
    if (!pattern.test(text)) return undefined
    const start = position + name.length
    position = pattern.lastIndex
    return text[start] === 'n' ? null : new Uint8Array(buffer, byteOffset + start, position - 1 - start)
  }
  const records: CompactRecord[] = []
  do {
    if (text[position++] !== '{') return undefined
    const key = text[position + 1] === 'k' ? take(KEY, '"key":') : null
    const value = take(VALUE, '"value":')
    if (key === undefined || value === undefined) return undefined
    records.push({ key, value })
  } while (text[position++] === ',')
  return text.slice(position - 1) === ']}' ? { records } : undefined
}
