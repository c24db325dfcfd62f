import { DataError } from '@ottla/connect'

/** Decodes the bytes from `start` to `end`. */
export type TextDecoder = (bytes: Buffer, start: number, end: number) => string

/** The names that iconv-lite has for MySQL's character sets, if they differ. */
const ENCODINGS: Readonly<Record<string, string>> = {
  ucs2: 'utf16be',
  utf16: 'utf16be',
  utf32: 'utf32be',
  latin5: 'iso88599',
  latin7: 'iso885913',
  ujis: 'eucjp',
  eucjpms: 'eucjp',
  macroman: 'macintosh',
  macce: 'maccenteuro',
  geostd8: 'georgianps',
  hp8: 'hproman8',
}

/** MySQL's latin1 is Windows-1252, except that the five unassigned bytes stand for control characters. */
const LATIN1_FROM_0X80 = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ'

let iconv: typeof import('iconv-lite') | undefined

/** Loads the conversion tables that `textDecoder` needs. */
export async function loadCharacterSets(): Promise<void> {
  iconv ??= (await import('iconv-lite')).default
}

export function textDecoder(charset: string): TextDecoder {
  const name = charset.toLowerCase()
  if (name.startsWith('utf8') || name === 'ascii') return (bytes, start, end) => bytes.toString('utf8', start, end)
  if (name === 'latin1') {
    const replace = (character: string) => LATIN1_FROM_0X80[character.charCodeAt(0) - 0x80]!
    return (bytes, start, end) => bytes.toString('latin1', start, end).replace(/[\x80-\x9f]/g, replace)
  }
  const encoding = ENCODINGS[name] ?? name
  return (bytes, start, end) => {
    if (!iconv?.encodingExists(encoding)) throw new DataError(`the character set ${charset} is not supported`)
    return iconv.decode(bytes.subarray(start, end), encoding, { stripBOM: false })
  }
}
