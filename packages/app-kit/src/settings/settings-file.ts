import { type Logger, parseProperties } from '@ottla/platform'
import { readTextFileQuietly, TextFileError } from './text-file.ts'

export interface SettingsFile {
  readonly entries: ReadonlyMap<string, string>
  /** Settings that appear more than once in the file. */
  readonly repeated: readonly string[]
  /** Settings with non-ASCII characters in a file that is not UTF-8, which may have been decoded wrongly. */
  readonly ambiguous: readonly string[]
}

/** A command may read one file for several of its parts. */
const warned = new Set<string>()

/** Reads a Java properties file. Throws `TextFileError` if it cannot be read or decoded. */
export function readSettingsFile(path: string): SettingsFile {
  const file = readSettingsFileQuietly(path)
  if (file.ambiguous.length > 0 && !warned.has(path)) {
    warned.add(path)
    const text = `${path} is not UTF-8. It is read as Latin-1, which affects ${file.ambiguous.join(', ')}`
    process.emitWarning(text, { code: 'OTTLA_READ_AS_LATIN1' })
  }
  return file
}

/** Like `readSettingsFile`, for a caller that uses `reportSettingsFile`. */
export function readSettingsFileQuietly(path: string): SettingsFile {
  const { text, isLatin1 } = readTextFileQuietly(path)
  const { entries, repeated, malformed } = parseProperties(text)
  if (malformed.length > 0) {
    throw new TextFileError(`${path} has a \\u without four hex digits after it, at ${malformed.join(', ')}`)
  }
  if (!isLatin1) return { entries, repeated, ambiguous: [] }
  const written = [...entries].map(([name, value]) => ({ name, line: `${name}=${value}` }))
  // Bytes 0x80 to 0x9f indicate another encoding: Latin-1 has no letters in this range, and Windows and DOS code pages
  // each use it differently.
  const foreign = written.filter(({ line }) => /[\x80-\x9f]/.test(line)).map(({ name }) => name)
  if (foreign.length > 0) {
    throw new TextFileError(`${path} is neither UTF-8 nor Latin-1, at ${foreign.join(', ')}: save it as UTF-8`)
  }
  const ambiguous = written.filter(({ line }) => /[\xa0-\xff]/.test(line)).map(({ name }) => name)
  return { entries, repeated, ambiguous }
}

/** Warns about the settings of a file that may not mean what the user intended. */
export function reportSettingsFile({ repeated, ambiguous }: Omit<SettingsFile, 'entries'>, logger: Logger): void {
  if (repeated.length > 0)
    logger.warn({ settings: repeated }, 'settings appear twice in the file; the last value is used')
  if (ambiguous.length > 0)
    logger.warn({ settings: ambiguous }, 'the file is not UTF-8 and is read as Latin-1, as Kafka does')
}
