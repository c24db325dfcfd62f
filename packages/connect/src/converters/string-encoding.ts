import { ConnectError } from '@ottla/connect-data'

export interface Encoding {
  encode(text: string): Buffer
  decode(bytes: Buffer): string
}

const QUESTION_MARK = 0x3f

const utf8: Encoding = {
  // Java encodes a lone surrogate as a question mark, whereas JavaScript would write U+FFFD.
  encode: (text) => Buffer.from(/[\ud800-\udfff]/.test(text) ? text.replace(/\p{Surrogate}/gu, '?') : text),
  decode: (bytes) => {
    const text = bytes.toString()
    return text.includes('\ufffd') ? decodeLoneSurrogates(bytes) : text
  },
}

/**
 * Decodes a UTF-8 encoded lone surrogate as one replacement character, as Java does. JavaScript would produce three.
 */
function decodeLoneSurrogates(bytes: Buffer): string {
  const replaced = bytes.toString('latin1').replace(/\xed[\xa0-\xbf][\x80-\xbf]/g, '\xef\xbf\xbd')
  return Buffer.from(replaced, 'latin1').toString()
}

const utf16 = (isBigEndian: boolean): Encoding => ({
  encode: (text) => (isBigEndian ? Buffer.from(text, 'utf16le').swap16() : Buffer.from(text, 'utf16le')),
  decode: (bytes) => {
    const even = Buffer.from(bytes.subarray(0, bytes.length & ~1))
    return (isBigEndian ? even.swap16() : even).toString('utf16le')
  },
})

const utf16WithMark: Encoding = {
  encode: (text) => utf16(true).encode(text === '' ? '' : `\ufeff${text}`),
  decode: (bytes) => {
    const mark = bytes.length < 2 ? 0 : bytes.readUInt16BE(0)
    return utf16(mark !== 0xfffe).decode(mark === 0xfeff || mark === 0xfffe ? bytes.subarray(2) : bytes)
  },
}

/** Creates a single-byte encoding such as ISO-8859-1. Characters that it cannot represent become question marks. */
function singleByte(characters: string): Encoding {
  const bytes = new Map([...characters].map((character, byte) => [character, byte]))
  return {
    encode: (text) => Buffer.from(Array.from(text, (character) => bytes.get(character) ?? QUESTION_MARK)),
    decode: (encoded) => Array.from(encoded, (byte) => characters[byte]).join(''),
  }
}

const allBytes = Uint8Array.from({ length: 256 }, (_, byte) => byte)
const latin1 = Buffer.from(allBytes).toString('latin1')

/** Encodings whose Java names TextDecoder does not know or maps to a different encoding. */
const encodings: Readonly<Record<string, () => Encoding>> = {
  'utf-8': () => utf8,
  utf8: () => utf8,
  'utf-16': () => utf16WithMark,
  'utf-16be': () => utf16(true),
  'utf-16le': () => utf16(false),
  'us-ascii': () => singleByte(latin1.slice(0, 128).padEnd(256, '\ufffd')),
  ascii: () => singleByte(latin1.slice(0, 128).padEnd(256, '\ufffd')),
  'iso-8859-1': () => singleByte(latin1),
  latin1: () => singleByte(latin1),
}

export function encodingOf(name: string): Encoding {
  const known = encodings[name.toLowerCase()]
  if (known !== undefined) return known()
  try {
    const characters = new TextDecoder(name).decode(allBytes)
    if (characters.length === 256) return singleByte(characters)
  } catch {
    // TextDecoder does not support this encoding. Fall through to the error below.
  }
  throw new ConnectError(`${JSON.stringify(name)} is not a supported encoding`, {
    javaClass: 'org.apache.kafka.common.errors.SerializationException',
  })
}
