import { isUtf8 } from 'node:buffer'
import { HttpError } from '@ottla/http-server'
import { z } from 'zod'

const ENTRIES_MAX = 200_000

/** A non-negative int32. Like Confluent's proxy, it also accepts a quoted number. */
export const count = wholeNumber(2 ** 31 - 1)
export const offset = wholeNumber(Number.MAX_SAFE_INTEGER)
export const flag = z.union([z.boolean(), z.stringbool()], 'expected true or false')
/** A resource name, short enough for the 32,767-byte limit on strings in Kafka's protocol. */
export const name = z.string().min(1).max(8_000)
export const instant = z
  .union(
    [offset, z.iso.datetime({ offset: true }).transform(Date.parse)],
    'expected milliseconds or a time in ISO 8601',
  )
  .pipe(z.int().min(0))

function wholeNumber(max: number) {
  const inQuotes = z.string().regex(/^\d+$/).transform(Number)
  return z.union([z.number(), inQuotes], 'expected an integer').pipe(z.int().min(0).max(max))
}

/** Parses a JSON body, or returns `undefined` for an empty one. */
export function parseBody(bytes: Buffer): unknown {
  if (bytes.length === 0) return undefined
  if (!isUtf8(bytes) || bytes.subarray(0, 2).includes(0)) throw new HttpError(400, 'the body is not encoded in UTF-8')
  try {
    return JSON.parse(bytes.toString())
  } catch (error) {
    throw new HttpError(400, `the body is not valid JSON: ${(error as Error).message}`)
  }
}

/** Validates a value against a schema. The error names the first problem and its path. */
export function checked<T>(shape: z.ZodType<T>, value: unknown, subject: string, status: number): T {
  requireFewEntries(value, subject)
  const { data, error } = shape.safeParse(value)
  if (error === undefined) return data
  const { path, message } = error.issues[0]!
  const place = path.length === 0 ? subject : z.core.toDotPath(path)
  throw new HttpError(status, `${place}: ${message.replace(/^Invalid input: /, '').slice(0, 500)}`)
}

/**
 * Limits the total number of list entries before validation, because zod checks every entry and collects its errors
 * before it checks the length.
 */
function requireFewEntries(value: unknown, subject: string): void {
  let count = 0
  for (const list of listsIn(value)) {
    count += list.length
    if (count <= ENTRIES_MAX) for (const entry of list) for (const inner of listsIn(entry)) count += inner.length
  }
  if (count > ENTRIES_MAX) throw new HttpError(413, `${subject} has more than ${ENTRIES_MAX} entries in its lists`)
}

/** Returns the lists in an object, except those in record keys and values, which are not validated. */
function listsIn(value: unknown): unknown[][] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return []
  const lists: unknown[][] = []
  for (const name of Object.keys(value)) {
    if (name === 'key' || name === 'value') continue
    const one = (value as Record<string, unknown>)[name]
    if (Array.isArray(one)) lists.push(one)
    // The value may be an object whose properties are lists, such as a map from each partition to its brokers.
    else if (typeof one === 'object' && one !== null) {
      const values = Object.values(one)
      lists.push(values)
      for (const inner of values) if (Array.isArray(inner)) lists.push(inner)
    }
  }
  return lists
}

/**
 * Decodes standard or URL-safe base64, with optional padding and line breaks. Returns `undefined` for invalid
 * characters, which Node's decoder would skip.
 */
export function base64Bytes(text: unknown): Buffer | undefined {
  if (typeof text !== 'string') return undefined
  const compact = text.includes('\n') ? text.replace(/\r?\n/g, '') : text
  const digits = compact.length - (compact.endsWith('==') ? 2 : compact.endsWith('=') ? 1 : 0)
  if (digits % 4 === 1 || /[^\w+/-]/.test(compact.slice(0, digits))) return undefined
  return Buffer.from(compact, 'base64')
}

/** The type of a `Content-Type`, or of one entry of an `Accept`, without its parameters. */
export function mediaTypeOf(header = ''): string {
  return header.split(';', 1)[0]!.trim().toLowerCase()
}
