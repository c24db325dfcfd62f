import { readFileSync } from 'node:fs'
import { type DecodedText, decodeText } from '@ottla/platform'

/** A file that cannot be read, or is not a text. */
export class TextFileError extends Error {}

/**
 * A text file, in whatever way an editor saved it: UTF-8 or UTF-16, with or without a byte-order mark, and everything
 * else as Latin-1, which is how Apache Kafka reads its settings.
 */
export function readTextFile(path: string): DecodedText {
  let bytes: Buffer
  try {
    bytes = readFileSync(path)
  } catch (error) {
    throw new TextFileError(`${path} cannot be read: ${(error as Error).message}`)
  }
  const file = decodeText(bytes)
  if (file.text.includes('\0')) throw new TextFileError(`${path} is not a text file: it has bytes that are zero`)
  return file
}
