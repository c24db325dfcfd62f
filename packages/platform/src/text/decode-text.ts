export interface DecodedText {
  readonly text: string
  /** True if the input was text in neither UTF-8 nor UTF-16, and was decoded as Latin-1, as Java does. */
  readonly isLatin1: boolean
  /**
   * Why the input is not valid UTF-8 or UTF-16 text, with the remedy. Unless `isLatin1` is true, `text` is then
   * unusable.
   */
  readonly problem?: string
}

const REMEDY = 'save the file as UTF-8'

/**
 * Decodes UTF-8 or UTF-16, with or without a byte-order mark. Falls back to Latin-1, the encoding in which Apache Kafka
 * reads its settings.
 */
export function decodeText(bytes: Buffer): DecodedText {
  const encoding = detectEncoding(bytes)
  const unusable = (problem: string) => ({ text: bytes.toString('latin1'), isLatin1: false, problem })
  if (encoding === 'utf-32') return unusable(`this is UTF-32, which cannot be read; ${REMEDY}`)
  const text = decodeStrictly(bytes, encoding)
  if (text === undefined ? encoding === 'utf-8' && bytes.includes(0) : text.includes('\0'))
    return { ...unusable('this is not a text file: it contains zero bytes'), ...(text !== undefined && { text }) }
  if (text !== undefined) return { text, isLatin1: false }
  if (encoding !== 'utf-8') return unusable(`this begins as UTF-16, but is cut off or damaged; ${REMEDY}`)
  const latin1 = bytes.toString('latin1')
  const isInvalid = (line: string) => decodeStrictly(Buffer.from(line, 'latin1'), 'utf-8') === undefined
  const line = latin1.split(/\r\n?|\n/).findIndex(isInvalid) + 1
  const problem = `line ${line} is not UTF-8, but in an encoding such as Windows-1252; ${REMEDY}`
  return { text: latin1, isLatin1: true, problem }
}

/** Detects UTF-16 and UTF-32 by their byte-order marks, or else by the zero bytes of a leading ASCII character. */
function detectEncoding(bytes: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32' {
  const start = bytes.toString('hex', 0, 4)
  if (/^(fffe0000|0000feff|(?!00)..000000|000000(?!00)..)/.test(start)) return 'utf-32'
  if (/^(fffe|(?!00)..00)/.test(start)) return 'utf-16le'
  return /^(feff|00(?!00)..)/.test(start) ? 'utf-16be' : 'utf-8'
}

function decodeStrictly(bytes: Buffer, encoding: string): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    return undefined
  }
}
