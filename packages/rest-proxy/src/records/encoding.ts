import { HttpError } from '@ottla/http-server'
import { compactOf, type JsonMember } from '@ottla/record-io'
import { JsonValueError } from '@ottla/serdes/schemas'
import { rejection } from '../errors.ts'
import { base64Bytes } from '../routing/input.ts'
import type { SchemaWriter } from './schemas.ts'

export type Encoding = 'binary' | 'text' | 'json' | SchemaWriter

/** A key or value in a request. */
export interface Datum {
  readonly parsed: unknown
  /** The value's original JSON, with one character per byte, which preserves all digits of numbers. */
  readonly text: string | undefined
  /** The value's path in the request, for error messages. */
  readonly place: string
}

export function bytesOf({ parsed, text, place }: Datum, encoding: Encoding, invalidStatus: number): Uint8Array | null {
  if (parsed === undefined || parsed === null) return null
  if (encoding === 'json') return Buffer.from(compactOf(text!), 'latin1')
  if (encoding === 'binary') {
    const bytes = base64Bytes(parsed)
    if (bytes === undefined) throw new HttpError(invalidStatus, `${place} is not valid base64`)
    return bytes
  }
  if (encoding === 'text') {
    if (typeof parsed !== 'string') throw new HttpError(invalidStatus, `${place} is not a string`)
    if (/\p{Surrogate}/u.test(parsed)) throw new HttpError(invalidStatus, `${place} has half of a surrogate pair`)
    return Buffer.from(parsed)
  }
  try {
    return encoding.write(Buffer.from(compactOf(text!), 'latin1').toString())
  } catch (error) {
    if (!(error instanceof JsonValueError)) throw error
    const message = `${place} does not fit its schema: ${error.message}`
    throw invalidStatus === 422 ? rejection('dataNotOfSchema', message) : new HttpError(invalidStatus, message)
  }
}

/** Returns the JSON text of an object's member. For a duplicate name the last one wins, as with `JSON.parse`. */
export function memberText(members: readonly JsonMember[], name: string): string | undefined {
  return members.findLast((member) => member.name === name)?.text
}
