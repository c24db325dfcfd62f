import { decodeUnicode, readUnicodeFile, TextFileError } from '@ottla/app-kit/text-file'
import { UsageError } from '../errors/user-errors.ts'

/** Reads a UTF-8 or UTF-16 file, and converts its line ends to line feeds. */
export function readScript(file: string): string {
  return asUsageError(() => readUnicodeFile(file))
}

export function decodeScript(bytes: Buffer, origin: string): string {
  return asUsageError(() => decodeUnicode(bytes, origin))
}

/** The shell continues after a `UsageError`, as in `RUN SCRIPT`. */
function asUsageError(read: () => string): string {
  try {
    return read()
  } catch (cause) {
    throw cause instanceof TextFileError ? new UsageError(cause.message, { cause }) : cause
  }
}

/** Parses the values of `--define`. The names are converted to upper case, because variables ignore case. */
export function parseVariables(definitions: readonly string[] = []): Map<string, string> {
  return new Map(
    definitions.map((definition) => {
      const [, name, value = ''] = /^([\w@]+)=(.*)$/s.exec(definition) ?? []
      if (name === undefined) throw new UsageError(`--define takes name=value, not "${definition}"`)
      return [name.toUpperCase(), value]
    }),
  )
}
