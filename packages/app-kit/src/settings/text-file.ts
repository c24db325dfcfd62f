import { readFileSync } from 'node:fs'
import { type DecodedText, decodeText } from '@ottla/platform'

/** A file cannot be read or is not a text file. */
export class TextFileError extends Error {}

/**
 * Reads a text file in UTF-8 or UTF-16, with or without a byte-order mark. A file in a single-byte encoding is read as
 * Latin-1, as Apache Kafka reads its settings. That can be the wrong one, so it causes a warning.
 */
export function readTextFile(path: string): DecodedText {
  const file = readTextFileQuietly(path)
  if (file.isLatin1)
    process.emitWarning(`${path}: ${file.problem}. It is read as Latin-1`, { code: 'OTTLA_READ_AS_LATIN1' })
  return file
}

/** Like `readTextFile`, for a caller that reports Latin-1 itself. */
export function readTextFileQuietly(path: string): DecodedText {
  const file = decodeText(readBytes(path))
  if (file.problem !== undefined && !file.isLatin1) throw new TextFileError(`${path}: ${file.problem}`)
  return file
}

/** Reads a text file that must be in UTF-8 or UTF-16, and converts its line ends to line feeds. */
export function readUnicodeFile(path: string): string {
  return decodeUnicode(readBytes(path), path)
}

/** Like `readUnicodeFile`, for bytes from another `origin`, such as standard input. */
export function decodeUnicode(bytes: Buffer, origin: string): string {
  const { text, problem } = decodeText(bytes)
  if (problem !== undefined) throw new TextFileError(`${origin}: ${problem}`)
  return text.replace(/\r\n?/g, '\n')
}

function readBytes(path: string): Buffer {
  try {
    return readFileSync(path)
  } catch (cause) {
    throw new TextFileError(`${path} cannot be read: ${(cause as Error).message}`)
  }
}
