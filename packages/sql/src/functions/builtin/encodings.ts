import { bufferOf } from '@ottla/platform'
import { EvaluationError, quoteExcerpt } from '../../types/evaluation-error.ts'
import { parseBase64 } from '../../types/text.ts'
import { toBigintValue, type Value } from '../../types/value.ts'
import { scalar, strict } from '../definition.ts'

interface Encoding {
  toBytes(text: string): Uint8Array
  toText(bytes: Buffer): string
}

const ENCODINGS = new Map<string, Encoding>([
  ['hex', { toBytes: parseHex, toText: (bytes) => bytes.toString('hex') }],
  ['utf8', { toBytes: (text) => Buffer.from(text), toText: (bytes) => bytes.toString() }],
  ['base64', { toBytes: parseBase64, toText: (bytes) => bytes.toString('base64') }],
  [
    'ascii',
    {
      toBytes: (text) => Buffer.from(text.replace(/\P{ASCII}/gu, '?')),
      toText: (bytes) => bytes.toString('latin1').replace(/\P{ASCII}/gu, '\ufffd'),
    },
  ],
])

const NAMES = "The encodings are `'hex'`, `'utf8'`, `'ascii'` and `'base64'`."

export const ENCODING_FUNCTIONS = [
  scalar(
    'ENCODE',
    `Converts a string from one encoding to another. ${NAMES}`,
    strict('text STRING, from STRING, to STRING', 'STRING', (text: string, from: string, to: string) =>
      findEncoding(to).toText(bufferOf(findEncoding(from).toBytes(text))),
    ),
  ),
  scalar(
    'TO_BYTES',
    `Decodes a string to bytes. ${NAMES}`,
    strict('text STRING, encoding STRING', 'BYTES', (text: string, name: string) => findEncoding(name).toBytes(text)),
  ),
  scalar(
    'FROM_BYTES',
    `Encodes bytes as a string. ${NAMES}`,
    strict('bytes BYTES, encoding STRING', 'STRING', (bytes: Uint8Array, name: string) => {
      const text = findEncoding(name).toText(bufferOf(bytes))
      // In ksqlDB, FROM_BYTES writes hexadecimal digits in upper case, and ENCODE writes them in lower case.
      return name.toLowerCase() === 'hex' ? text.toUpperCase() : text
    }),
  ),
  readingNumber('INT', 4, (view, isLittleEndian) => view.getInt32(0, isLittleEndian)),
  readingNumber('BIGINT', 8, (view, isLittleEndian) => toBigintValue(view.getBigInt64(0, isLittleEndian))),
  readingNumber('DOUBLE', 8, (view, isLittleEndian) => view.getFloat64(0, isLittleEndian)),
]

function findEncoding(name: string): Encoding {
  const encoding = ENCODINGS.get(name.toLowerCase())
  if (encoding !== undefined) return encoding
  throw new EvaluationError(`The encoding ${quoteExcerpt(name)} does not exist. Use hex, utf8, ascii or base64.`)
}

/** Accepts `0a1b`, `X'0a1b'`, and `0xa1b`, which may have an odd number of digits. */
function parseHex(text: string): Uint8Array {
  let digits = text
  if (text.startsWith('0x')) digits = (text.length % 2 === 1 ? '0' : '') + text.slice(2)
  else if (/^[xX]'.*'$/.test(text)) digits = text.slice(2, -1)
  if (digits.length % 2 === 0 && !/[^\da-fA-F]/.test(digits)) return Buffer.from(digits, 'hex')
  throw new EvaluationError(`${quoteExcerpt(text)} is not a valid hexadecimal string.`)
}

function readingNumber(type: string, sizeBytes: number, read: (view: DataView, isLittleEndian: boolean) => Value) {
  return scalar(
    `${type}_FROM_BYTES`,
    `Reads ${sizeBytes} bytes in the order \`'BIG_ENDIAN'\` (the default) or \`'LITTLE_ENDIAN'\`. Other lengths return null.`,
    strict('bytes BYTES, order STRING?', type, (bytes: Uint8Array, order = 'BIG_ENDIAN') => {
      if (!/^(BIG|LITTLE)_ENDIAN$/i.test(order)) {
        throw new EvaluationError(`The byte order ${quoteExcerpt(order)} is neither BIG_ENDIAN nor LITTLE_ENDIAN.`)
      }
      if (bytes.length !== sizeBytes) return null
      return read(new DataView(bytes.buffer, bytes.byteOffset, sizeBytes), order.toUpperCase() === 'LITTLE_ENDIAN')
    }),
  )
}
