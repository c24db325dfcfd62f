export interface DecodedText {
  readonly text: string
  /** True if the input was neither UTF-8 nor UTF-16, and was decoded as Latin-1, as Java does. */
  readonly isLatin1: boolean
}

/**
 * Decodes UTF-8 or UTF-16, with or without a byte-order mark. Falls back to Latin-1, the encoding in which Apache Kafka
 * reads its settings.
 */
export function decodeText(bytes: Buffer): DecodedText {
  const encoding = utf16Of(bytes)
  if (encoding !== undefined) return { text: new TextDecoder(encoding).decode(bytes), isLatin1: false }
  try {
    return { text: new TextDecoder('utf-8', { fatal: true }).decode(bytes), isLatin1: false }
  } catch {
    return { text: bytes.toString('latin1'), isLatin1: true }
  }
}

/** Detects UTF-16 by its byte-order mark, or else by the zero byte of a leading ASCII character. */
function utf16Of(bytes: Buffer): 'utf-16le' | 'utf-16be' | undefined {
  const [first, second] = bytes
  if (bytes.length < 2 || bytes.length % 2 === 1) return undefined
  if ((first === 0xff && second === 0xfe) || (second === 0 && first !== 0)) return 'utf-16le'
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be'
  return undefined
}
