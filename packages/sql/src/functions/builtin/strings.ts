import { createHash } from 'node:crypto'
import { bufferOf } from '@ottla/platform'
import { EvaluationError, quoteExcerpt } from '../../types/evaluation-error.ts'
import { trim } from '../../types/text.ts'
import { type Implementation, lenient, type ScalarOverload, scalar, strict } from '../definition.ts'
import { checkElementCount, checkLength, MAX_ELEMENTS, spendSteps } from '../work-limit.ts'

const ofString = (run: (text: string) => string) => strict('text STRING', 'STRING', run)

const MASKS = 'upper STRING, lower STRING, digit STRING, other STRING'

export const STRING_FUNCTIONS = [
  scalar(
    'LEN',
    'Returns the number of UTF-16 code units in a string, or the number of bytes.',
    strict('text STRING', 'INT', (text: string) => text.length),
    strict('bytes BYTES', 'INT', (bytes: Uint8Array) => bytes.length),
  ),
  scalar(
    'LCASE',
    'Converts a string to lower case.',
    ofString((text) => text.toLowerCase()),
  ),
  scalar(
    'UCASE',
    'Converts a string to upper case.',
    ofString((text) => text.toUpperCase()),
  ),
  scalar('TRIM', 'Removes spaces and control characters from both ends of a string.', ofString(trim)),
  scalar(
    'INITCAP',
    'Converts the first letter of each word to upper case and the others to lower case. White space separates words.',
    ofString((text) => text.toLowerCase().replace(/(?<![^ \t-\r])[^ \t-\r]/gu, (letter) => letter.toUpperCase())),
  ),
  scalar(
    'MD5',
    'Returns the MD5 hash of a string in UTF-8, as hexadecimal digits.',
    ofString((text) => createHash('md5').update(text).digest('hex')),
  ),
  scalar(
    'CONCAT',
    'Joins the arguments that are not null. `a || b` is the same as `CONCAT(a, b)`.',
    ...alsoForBytes(lenient('parts STRING...', 'STRING', concatenate)),
  ),
  scalar(
    'CONCAT_WS',
    'Joins the arguments that are not null with a separator.',
    ...alsoForBytes(
      lenient(
        'separator STRING, first STRING, others STRING...',
        'STRING',
        (separator: string | null, ...parts: (string | null)[]) =>
          separator === null
            ? null
            : joinStrings(
                parts.filter((part) => part !== null),
                separator,
              ),
      ),
    ),
  ),
  scalar(
    'SUBSTRING',
    'Returns the part that starts at a position. Positions count from 1, or from the end if they are negative.',
    ...alsoForBytes(strict('text STRING, position INT, length INT?', 'STRING', takeSubstring)),
  ),
  scalar(
    'REPLACE',
    'Replaces every occurrence of a string.',
    strict('text STRING, old STRING, new STRING', 'STRING', (text: string, old: string, replacement: string) =>
      joinStrings(old === '' ? ['', ...text, ''] : text.split(old), replacement),
    ),
  ),
  scalar(
    'INSTR',
    'Returns the position of the nth occurrence of a part, or 0. A negative start searches backwards from the end.',
    lenient('text STRING, part STRING, start INT?, nth INT?', 'INT', findOccurrence),
  ),
  scalar(
    'LPAD',
    'Pads the start of a value to a length, or truncates its end. It returns null if the padding is empty.',
    ...padding((text, length, pad) => text.padStart(length, pad)),
  ),
  scalar(
    'RPAD',
    'Pads the end of a value to a length, or truncates it. It returns null if the padding is empty.',
    ...padding((text, length, pad) => text.padEnd(length, pad)),
  ),
  scalar(
    'SPLIT',
    'Splits a value at each separator, and keeps empty parts. An empty separator splits it into characters or bytes.',
    ...alsoForBytes(strict('text STRING, separator STRING', 'ARRAY<STRING>', split)),
  ),
  scalar(
    'SPLIT_TO_MAP',
    'Splits a string into entries, and each entry into a key and a value. Entries without a value are dropped.',
    strict('text STRING, entrySeparator STRING, valueSeparator STRING', 'MAP<STRING, STRING>', splitToMap),
  ),
  scalar(
    'CHR',
    "Returns the character for a code point or for escapes such as `'\\u0041'`, or null if there is none.",
    strict('codePoint INT', 'STRING', (code: number) =>
      code >= 0 && code <= 0x10ffff ? String.fromCodePoint(code) : null,
    ),
    strict('escapes STRING', 'STRING', (text: string) =>
      /^(\\u[\da-fA-F]{4}){1,1000}$/.test(text) ? (JSON.parse(`"${text}"`) as string) : null,
    ),
  ),
  scalar(
    'ELT',
    'Returns the nth of the strings, or null if there is none.',
    lenient(
      'n INT, strings STRING...',
      'STRING',
      (n: number | null, ...strings: (string | null)[]) => strings[(n ?? 0) - 1] ?? null,
    ),
  ),
  scalar(
    'FIELD',
    'Returns the position of the first argument among the others, or 0.',
    lenient('text STRING, strings STRING...', 'INT', (text: string | null, ...strings: (string | null)[]) =>
      text === null ? 0 : strings.indexOf(text) + 1,
    ),
  ),
  scalar(
    'UUID',
    'Returns a random UUID, or formats 16 bytes as a UUID. The random one is not suitable as a secret.',
    {
      parameters: '',
      returns: 'STRING',
      create:
        ({ random }) =>
        () =>
          createUuid(random),
    },
    strict('bytes BYTES', 'STRING', (bytes: Uint8Array) => (bytes.length === 16 ? formatUuid(bufferOf(bytes)) : null)),
  ),
  scalar(
    'MASK',
    'Replaces upper-case letters with `X`, lower-case letters with `x`, digits with `n` and all else with `-`. Four more arguments replace these characters, and NULL leaves a class unmasked.',
    strict('text STRING', 'STRING', mask),
    lenient(`text STRING, ${MASKS}`, 'STRING', (text: string | null, ...masks: Masks) =>
      text === null ? null : mask(text, ...masks),
    ),
  ),
  scalar('MASK_LEFT', 'Masks the first characters, like MASK.', ...maskingRange((_length, count) => [0, count])),
  scalar(
    'MASK_RIGHT',
    'Masks the last characters, like MASK.',
    ...maskingRange((length, count) => [length - count, length]),
  ),
  scalar(
    'MASK_KEEP_LEFT',
    'Masks all but the first characters, like MASK.',
    ...maskingRange((length, count) => [count, length]),
  ),
  scalar(
    'MASK_KEEP_RIGHT',
    'Masks all but the last characters, like MASK.',
    ...maskingRange((length, count) => [0, length - count]),
  ),
]

/** Adds the same overload for BYTES, which works on strings that have one character for each byte. */
function alsoForBytes(overload: ScalarOverload): ScalarOverload[] {
  const toBytes = (text: string) => Buffer.from(text, 'latin1')
  const toText = (value: unknown) => (value instanceof Uint8Array ? bufferOf(value).toString('latin1') : value)
  const forBytes: ScalarOverload = {
    ...overload,
    parameters: overload.parameters.replaceAll('STRING', 'BYTES').replace('text', 'bytes'),
    returns: overload.returns.replace('STRING', 'BYTES'),
    create(site): Implementation {
      const run = overload.create(site) as (...values: unknown[]) => string | string[] | null
      return (...values: unknown[]) => {
        const result = run(...values.map(toText))
        return typeof result === 'string' ? toBytes(result) : (result?.map(toBytes) ?? null)
      }
    },
  }
  return [overload, forBytes]
}

function concatenate(...parts: (string | null)[]): string {
  let result = ''
  for (const part of parts) result += part ?? ''
  checkLength(result.length)
  return result
}

/** Joins strings, unless the result would be too long. */
export function joinStrings(parts: readonly string[], separator: string): string {
  checkLength(parts.reduce((length, part) => length + separator.length + part.length, -separator.length))
  spendSteps(parts.length >> 2)
  return parts.join(separator)
}

function takeSubstring(text: string, position: number, length = Infinity): string {
  const start = Math.max(0, position < 0 ? text.length + position : position - 1)
  return text.slice(start, start + Math.max(0, length))
}

function findOccurrence(text: string | null, part: string | null, start: number | null = 1, nth: number | null = 1) {
  if (start === null || nth === null) return null
  if (text === null || part === null || part === '' || start === 0 || nth < 1) return 0
  // A backward search compares the part at every position, so it is slow if both strings are long.
  if (start < 0) spendSteps(Math.floor((text.length * part.length) / 128))
  let index = start > 0 ? start - 2 : text.length + start + 1
  for (let found = 0; found < nth; found++) {
    if (start < 0 && index <= 0) return 0
    const next = start > 0 ? text.indexOf(part, index + 1) : text.lastIndexOf(part, index - 1)
    if (next < 0) return 0
    spendSteps(part.length >> 3)
    index = next
  }
  return index + 1
}

function padding(fill: (text: string, length: number, pad: string) => string): ScalarOverload[] {
  const run = (text: string, length: number, pad: string) => {
    if (length < 0 || pad === '') return null
    checkLength(length)
    return length <= text.length ? text.slice(0, length) : fill(text, length, pad)
  }
  return alsoForBytes(strict('text STRING, length INT, padding STRING', 'STRING', run))
}

function split(text: string, separator: string): string[] {
  const parts = text === '' ? [''] : text.split(separator, MAX_ELEMENTS + 1)
  checkElementCount(parts.length)
  return parts
}

function splitToMap(text: string, entrySeparator: string, valueSeparator: string): Map<string, string> | null {
  if (entrySeparator === '' || valueSeparator === '' || entrySeparator === valueSeparator) return null
  const map = new Map<string, string>()
  for (const entry of split(text, entrySeparator)) {
    const [key = '', value] = entry.split(valueSeparator, 2)
    if (value !== undefined) map.set(key, value)
  }
  return map
}

function createUuid(random: () => number): string {
  const bytes = Buffer.alloc(16)
  for (let offset = 0; offset < 16; offset += 4) bytes.writeUInt32BE(Math.floor(random() * 2 ** 32), offset)
  bytes[6] = (bytes[6]! & 0x0f) | 0x40
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  return formatUuid(bytes)
}

function formatUuid(bytes: Buffer): string {
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

type Mask = string | null
type Masks = [upper?: Mask, lower?: Mask, digit?: Mask, other?: Mask]

function mask(text: string, ...[upper = 'X', lower = 'x', digit = 'n', other = '-']: Masks): string {
  for (const character of [upper, lower, digit, other]) {
    if (character !== null && [...character].length !== 1) {
      throw new EvaluationError(`A mask must be one character or NULL, but it is ${quoteExcerpt(character)}.`)
    }
  }
  spendSteps(text.length)
  return text.replace(
    /(\p{Lu})|(\p{Ll})|(\p{Nd})|./gsu,
    (character, isUpper, isLower, isDigit) =>
      (isUpper ? upper : isLower ? lower : isDigit ? digit : other) ?? character,
  )
}

function maskingRange(findRange: (length: number, count: number) => [start: number, end: number]): ScalarOverload[] {
  const run = (text: string | null, count: number | null, ...masks: Masks) => {
    if (text === null || count === null) return null
    if (count < 0) throw new EvaluationError(`The number of characters must not be negative, but it is ${count}.`)
    const [start, end] = findRange(text.length, Math.min(count, text.length))
    return text.slice(0, start) + mask(text.slice(start, end), ...masks) + text.slice(end)
  }
  return [lenient('text STRING, count INT', 'STRING', run), lenient(`text STRING, count INT, ${MASKS}`, 'STRING', run)]
}
