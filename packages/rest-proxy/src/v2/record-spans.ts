import * as Byte from '@ottla/java-compat/json-core'
import { JsonCursor, toJsonToken } from '@ottla/java-compat/json-core'
import { endOfValue } from '@ottla/java-compat/raw-json'

/** The position of a JSON value in a request body. */
export interface Span {
  readonly start: number
  readonly end: number
  /** True if `compactOf` would not change the value. */
  readonly isCompact: boolean
}

export type RecordSpans = Record<'key' | 'value', Span | undefined>

const KEY = toJsonToken('"key":')
const VALUE = toJsonToken('"value":')
const RECORDS = toJsonToken('"records":')
const DEPTH_MAX = 100
/** Holds the body that is being read. A larger body gets a cursor of its own. */
const bodyCursor = new JsonCursor(1024 * 1024)

/**
 * Finds the key and the value of each record of a produce request in one pass. The body must be valid JSON. For a
 * duplicate name the last member wins, as with `JSON.parse`.
 */
export function findRecordSpans(body: Buffer): RecordSpans[] {
  const cursor = bodyCursor.load(body)
  let records: RecordSpans[] = []
  for (cursor.skip(Byte.OPENING_BRACE); hasMore(cursor, Byte.CLOSING_BRACE);) {
    if (readName(cursor) === 'records' && cursor.skip(Byte.OPENING_BRACKET)) {
      records = []
      while (hasMore(cursor, Byte.CLOSING_BRACKET)) {
        if (cursor.skip(Byte.OPENING_BRACE)) records.push(readRecord(cursor))
        else readSpan(cursor)
      }
    } else readSpan(cursor)
  }
  return records
}

function readRecord(cursor: JsonCursor): RecordSpans {
  const record: RecordSpans = { key: undefined, value: undefined }
  while (hasMore(cursor, Byte.CLOSING_BRACE)) {
    const name = readName(cursor)
    const span = readSpan(cursor)
    if (name === 'value') record.value = span
    else if (name === 'key') record.key = span
  }
  return record
}

function hasMore(cursor: JsonCursor, closing: number): boolean {
  return cursor.skip(Byte.COMMA) || !cursor.skip(closing)
}

function readName(cursor: JsonCursor): string | undefined {
  if (cursor.skipToken(KEY)) return 'key'
  if (cursor.skipToken(VALUE)) return 'value'
  if (cursor.skipToken(RECORDS)) return 'records'
  const name = cursor.readString()
  cursor.skip(Byte.COLON)
  return name
}

function readSpan(cursor: JsonCursor): Span {
  cursor.peek()
  const start = cursor.position
  cursor.isCompact = true
  if (cursor.skipValue(DEPTH_MAX)) return { start, end: cursor.position, isCompact: cursor.isCompact }
  // The value is nested too deeply for the cursor's recursion.
  cursor.position = endOfValue(cursor.sliceAscii(0, cursor.length), start)
  if (cursor.position === start) throw new Error(`the body is not valid JSON at byte ${start}`)
  return { start, end: cursor.position, isCompact: false }
}
