import { shorten } from '@ottla/platform'

export const RESULT_BYTES_DEFAULT = 48 * 1024
export const RESULT_BYTES_MIN = 4 * 1024

/** A tool's result. `notes` tells the model what the result lacks. */
export interface ToolResult {
  readonly notes?: readonly string[]
  readonly [member: string]: unknown
}

interface Limits {
  readonly characters: number
  readonly items: number
}

/** Strings are cut to this length before any list is cut, because a missing item misleads more than a shortened one. */
const READABLE_CHARACTERS = 512
const CHARACTERS_MIN = 32
const NAMED_CUTS_MAX = 5
const PATH_CHARACTERS = 80

export function jsonBytes(value: unknown): number {
  return Buffer.byteLength(JSON.stringify(value))
}

/**
 * Formats a result as valid JSON of at most `bytesMax` bytes. If it is too large, long strings and then long lists are
 * cut, and a note names them.
 */
export function boundedJson({ notes = [], ...result }: ToolResult, bytesMax: number): string {
  const whole = JSON.stringify({ ...result, ...(notes.length > 0 && { notes }) })
  if (Buffer.byteLength(whole) <= bytesMax) return whole
  const lead = `The result was cut to fit ${bytesMax} bytes`
  for (const limits of shrinkingLimits(bytesMax)) {
    const cuts: string[] = []
    const kept = cut(result, limits, '', cuts) as object
    const keptNotes = notes.map((note) => cut(note, limits, 'notes', cuts))
    const others = cuts.length > NAMED_CUTS_MAX ? `, and ${cuts.length - NAMED_CUTS_MAX} more` : ''
    const note = `${lead}: ${cuts.slice(0, NAMED_CUTS_MAX).join(', ')}${others}.`
    const text = JSON.stringify({ ...kept, notes: [note, ...keptNotes] })
    if (Buffer.byteLength(text) <= bytesMax) return text
  }
  return JSON.stringify({ notes: [`${lead}, and nothing of it fits. Ask for less.`] })
}

function* shrinkingLimits(bytesMax: number): Generator<Limits> {
  const smaller = (limit: number) => Math.floor(limit * 0.75)
  for (let characters = smaller(bytesMax); characters > READABLE_CHARACTERS; characters = smaller(characters)) {
    yield { characters, items: Number.POSITIVE_INFINITY }
  }
  for (let items = 1_024; items >= 1; items = smaller(items)) yield { characters: READABLE_CHARACTERS, items }
  yield { characters: CHARACTERS_MIN, items: 1 }
}

/** Returns a copy of a JSON value within the limits. Adds a description of each cut to `cuts`, with lists first. */
function cut(value: unknown, limits: Limits, path: string, cuts: string[]): unknown {
  const place = path.slice(0, PATH_CHARACTERS)
  if (typeof value === 'string') {
    if (value.length <= limits.characters) return value
    cuts.push(`${place} has ${limits.characters} of ${value.length} characters`)
    return shorten(value, limits.characters)
  }
  if (Array.isArray(value)) {
    if (value.length > limits.items) cuts.unshift(`${place} has ${limits.items} of ${value.length} items`)
    return value.slice(0, limits.items).map((item, index) => cut(item, limits, `${path}[${index}]`, cuts))
  }
  if (typeof value !== 'object' || value === null) return value
  const prefix = path === '' ? '' : `${path}.`
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [key, cut(member, limits, prefix + key, cuts)]),
  )
}
