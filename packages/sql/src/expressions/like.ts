import { cacheByText } from '../functions/text-cache.ts'
import { spendSteps } from '../functions/work-limit.ts'

/** The part of a pattern between two `%`. A null stands for `_`, and a string for characters that must match exactly. */
type Segment = (string | null)[]

/** Returns a function that matches LIKE patterns. It compiles each pattern once. */
export function createLike(escapeCharacter: string | null): (text: string, pattern: string) => boolean {
  const compile = cacheByText((pattern) => compileLike(pattern, escapeCharacter))
  return (text, pattern) => compile(pattern)(text)
}

/** Matching never backtracks over a `%`, because the leftmost match of each segment leaves the most text for the rest. */
function compileLike(pattern: string, escapeCharacter: string | null): (text: string) => boolean {
  const [first = [], ...middle] = splitPattern(pattern, escapeCharacter)
  const last = middle.pop()
  if (last === undefined) return (text) => matchAt(text, 0, first) === text.length
  return (text) => {
    let position = matchAt(text, 0, first)
    for (let i = 0; i < middle.length && position >= 0; i++) position = findFrom(text, position, middle[i]!)
    return position >= 0 && matchAtEnd(text, last) >= position
  }
}

function splitPattern(pattern: string, escapeCharacter: string | null): Segment[] {
  let segment: Segment = []
  const segments = [segment]
  for (let i = 0; i < pattern.length; i++) {
    const isEscaped = pattern[i] === escapeCharacter && i + 1 < pattern.length
    const character = pattern[isEscaped ? ++i : i]!
    if (!isEscaped && character === '%') {
      segment = []
      segments.push(segment)
    } else if (!isEscaped && character === '_') {
      segment.push(null)
    } else {
      segment.push(typeof segment.at(-1) === 'string' ? segment.pop() + character : character)
    }
  }
  return segments
}

/** Returns the end of a match that starts at a position, or -1. */
function matchAt(text: string, start: number, segment: Segment): number {
  let position = start
  for (const part of segment) {
    if (part === null ? position >= text.length : !text.startsWith(part, position)) return -1
    position += part === null ? (text.codePointAt(position)! > 0xffff ? 2 : 1) : part.length
  }
  return position
}

/** Returns the start of a match that ends at the end of the text, or -1. */
function matchAtEnd(text: string, segment: Segment): number {
  let position = text.length
  for (let i = segment.length - 1; i >= 0; i--) {
    const part = segment[i] ?? null
    if (part === null ? position === 0 : !text.endsWith(part, position)) return -1
    position -= part === null ? ((text.codePointAt(position - 2) ?? 0) > 0xffff ? 2 : 1) : part.length
  }
  return position
}

/** Returns the end of the leftmost match at or after a position, or -1. */
function findFrom(text: string, from: number, segment: Segment): number {
  const prefix = segment[0] ?? ''
  for (let start = text.indexOf(prefix, from); start >= 0; start = text.indexOf(prefix, start + 1)) {
    const end = matchAt(text, start, segment)
    if (end >= 0 || start === text.length) return end
    spendSteps(segment.reduce((steps, part) => steps + 1 + ((part?.length ?? 0) >> 3), 0))
  }
  return -1
}
