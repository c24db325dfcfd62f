import { isUtf8 } from 'node:buffer'
import { readFileSync } from 'node:fs'
import { ByteOrderMark } from '@ottla/record-io'
import { UsageError } from '../errors/user-errors.ts'

/** Reads a UTF-8 or UTF-16 file, and converts its line ends to line feeds. */
export function readScript(file: string): string {
  let bytes: Buffer
  try {
    bytes = readFileSync(file)
  } catch (cause) {
    throw new UsageError(`${file} cannot be read: ${(cause as Error).message}`, { cause })
  }
  return decodeScript(bytes, file)
}

export function decodeScript(bytes: Buffer, origin: string): string {
  const mark = new ByteOrderMark()
  const text = Buffer.concat([mark.push(bytes), mark.end()])
  if (!isUtf8(text) || text.includes(0))
    throw new UsageError(`${origin} is neither UTF-8 nor UTF-16 with a byte-order mark; save it as UTF-8`)
  return text.toString().replace(/\r\n?/g, '\n')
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
