import { isUtf8 } from 'node:buffer'
import { bufferOf } from '@ottla/platform'
import { DataError } from '../errors.ts'
import type { JsonNode } from './json-node.ts'
import { JsonParser } from './json-parser.ts'

/** Decodes JSON bytes as UTF-8, or as UTF-16 if the first two bytes indicate it. */
export function jsonText(bytes: Uint8Array): string {
  const buffer = bufferOf(bytes)
  if (buffer.length >= 2 && buffer[0] !== 0x7b) {
    const first = buffer.readUInt16BE(0)
    const isBigEndian = first === 0xfeff || (first & 0xff00) === 0
    if (isBigEndian || first === 0xfffe || (first & 0xff) === 0) return utf16(buffer, isBigEndian)
  }
  const text = utf8Text(buffer)
  return text.charCodeAt(0) === 0xfeff ? text.slice(1) : text
}

export function utf8Text(buffer: Buffer): string {
  const text = buffer.toString('utf8')
  if (text.includes('\ufffd') && !isUtf8(buffer)) throw new DataError('the data are not valid UTF-8')
  return text
}

function utf16(buffer: Buffer, isBigEndian: boolean): string {
  const even = Buffer.from(buffer.subarray(0, buffer.length & ~1))
  const text = (isBigEndian ? even.swap16() : even).toString('utf16le')
  return text.charCodeAt(0) === 0xfeff ? text.slice(1) : text
}

/**
 * Matches numbers for which JSON.parse loses information: too many digits, integers written with a decimal point,
 * exponents and negative zero. A false positive inside a string only causes the slower parser to be used.
 */
const inexact = /(?:^|[:,[])\s*(?:-0|-?[\d.]{16}|-?\d+\.0+(?!\d)|-?\d+(?:\.\d+)?[eE])/
/** A positive exponent can also make an integer that a double does not hold exactly. */
const longNumber = /(?:^|[:,[])\s*-?(?:[\d.]{16}|[\d.]+[eE][+\d])/

/**
 * How much of a number the parser must preserve: every digit, enough to distinguish int64 from float64 (`type`), or
 * only the value because the schema supplies the type.
 */
export type Exactness = 'every digit' | 'type' | 'value'

/**
 * Parses the first JSON value and ignores anything after it, as Java does. Returns undefined if there is only
 * whitespace.
 */
export function parseJson(text: string, exactness: Exactness): JsonNode | undefined {
  return parsePlain(text, exactness) ?? new JsonParser(text).parse()
}

/** Parses a string that must be exactly one JSON value. Returns undefined otherwise. */
export function parseWholeJson(text: string, exactness: Exactness): JsonNode | undefined {
  const plain = parsePlain(text, exactness)
  if (plain !== undefined) return plain
  try {
    return new JsonParser(text).parseWhole()
  } catch {
    // The caller falls back to parsing the whole record, which reports the error.
    return undefined
  }
}

/** Fast path that uses JSON.parse. Returns undefined if that would lose information or if the JSON is invalid. */
export function parsePlain(text: string, exactness: Exactness): JsonNode | undefined {
  if (exactness === 'every digit' || (exactness === 'type' ? inexact : longNumber).test(text)) return undefined
  if (hasManyOpenings(text)) return undefined
  try {
    return JSON.parse(text) as JsonNode
  } catch {
    // The caller falls back to JsonParser, which is more lenient and reports the error.
    return undefined
  }
}

const OPENINGS_MAX = 1000

/** Whether the JSON has so many opening brackets that it might exceed the nesting limit. */
function hasManyOpenings(text: string): boolean {
  if (text.length < 2 * OPENINGS_MAX) return false
  let count = 0
  for (let position = 0; position < text.length; position++) {
    const code = text.charCodeAt(position)
    if ((code === 0x5b || code === 0x7b) && ++count > OPENINGS_MAX) return true
  }
  return false
}
