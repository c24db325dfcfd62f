import { readFileSync } from 'node:fs'
import { type DecodedText, decodeText } from '@ottla/platform'

/** A file cannot be read or is not a text file. */
export class TextFileError extends Error {}

/**
 * Reads a text file in UTF-8 or UTF-16, with or without a byte-order mark. Anything else is read as Latin-1, as Apache
 * Kafka reads its settings.
 */
export function readTextFile(path: string): DecodedText {
  let bytes: Buffer
  try {
    bytes = readFileSync(path)
  } catch (error) {
    throw new TextFileError(`${path} cannot be read: ${(error as Error).message}`)
  }
  const file = decodeText(bytes)
  if (file.text.includes('\0')) throw new TextFileError(`${path} is not a text file: it contains zero bytes`)
  return file
}
