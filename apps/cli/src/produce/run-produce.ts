import { isUtf8 } from 'node:buffer'
import { once } from 'node:events'
import { createReadStream, type ReadStream, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { InputError, UsageError } from '../errors/report.ts'
import { printNotice } from '../output/status-line.ts'
import type { Entries } from './entry-flow.ts'
import { inputEntries } from './input-entries.ts'
import type { NamedSchemas } from './record-encoders.ts'
import { type LineOptions, recordOfLine, recordOfValue } from './record-of-line.ts'
import { type EntrySource, type Signals, type WriteOptions, writeEntries } from './write-entries.ts'

export interface RunOptions extends WriteOptions, LineOptions, NamedSchemas {
  /** `null` if the user gave no registry. */
  readonly registry: string | null
  readonly file?: string
  readonly valueFile?: readonly string[]
  readonly value?: readonly string[]
}

/** The first line of an array of objects, which is either on one line or indented. */
const ARRAY_START = /^\s*\[\s*(\{\s*("|$)|$)/

/** Runs `ottla produce`, which sends each input line as a record as soon as it arrives. */
export async function runProduce(topic: string, given: RunOptions): Promise<void> {
  const options = await withEncoders(topic, given)
  const hasValues = options.value !== undefined || options.valueFile !== undefined
  const isTyped = !hasValues && options.file === undefined && process.stdin.isTTY
  if (isTyped) printNotice(`each line is a record for ${topic}; Ctrl-D ends`)
  const source = hasValues ? { entries: (signals: Signals) => givenValues(options, signals) } : await linesOf(options)
  await writeEntries(topic, { ...options, progress: options.progress && !isTyped }, source)
}

async function linesOf(options: RunOptions): Promise<EntrySource> {
  let isUtf8SoFar = true
  const recordOf = (line: Buffer, number: number) => {
    if (number === 1 && options.format === 'lines' && ARRAY_START.test(line.toString('latin1', 0, 100))) {
      printNotice(
        "the input begins with a JSON array, but each line becomes one record. For a record for each element, convert it with jq -c '.[]'",
      )
    }
    const record = recordOfLine(line, options)
    // Plain lines may hold any bytes, but JSON that is not UTF-8 is usually a mistake.
    if (options.format !== 'lines' && isUtf8SoFar && !isUtf8(line)) {
      isUtf8SoFar = false
      printNotice(`line ${number} is not UTF-8: its bytes are written as they are`)
    }
    return record
  }
  if (options.file === undefined) return { entries: (signals) => inputEntries(process.stdin, recordOf, signals) }
  const input = await openFile(options.file)
  const { size } = statSync(options.file)
  return {
    entries: (signals) => inputEntries(input, recordOf, signals),
    ...(size > 0 && { fraction: () => input.bytesRead / size }),
  }
}

/** Yields one record per `--value`, or one per `--value-file` with the file's whole content. */
async function* givenValues(options: RunOptions, { stop, failed }: Signals): Entries {
  const read = (path: string) =>
    readFile(path).catch((error: Error) => {
      throw new InputError(`${path} cannot be read: ${error.message}`, { cause: error })
    })
  for (const [index, given] of (options.value ?? options.valueFile ?? []).entries()) {
    if (stop.aborted || failed.aborted) return
    const value = options.value === undefined ? await read(given) : Buffer.from(given)
    yield [{ record: recordOfValue(value, options), line: index + 1 }]
  }
}

/**
 * Adds schema encoders to the options. The schema code is imported only if needed, and schemas are fetched before the
 * first line is read.
 */
async function withEncoders(topic: string, options: RunOptions): Promise<RunOptions> {
  for (const part of ['key', 'value'] as const) {
    if (options[`${part}Message`] !== undefined && options[`${part}Schema`] === undefined) {
      throw new UsageError(`--${part}-message needs --${part}-schema`)
    }
  }
  if (options.keySchema === undefined && options.valueSchema === undefined) return options
  const [{ withRegistry }, { encodersFor }] = await Promise.all([
    import('../schema/registry-access.ts'),
    import('./record-encoders.ts'),
  ])
  return { ...options, encoders: await withRegistry(options, (registry) => encodersFor(topic, registry, options)) }
}

/** Opens a file as a stream, and rejects if it cannot be read. */
export async function openFile(path: string): Promise<ReadStream> {
  const stream = createReadStream(path)
  try {
    await once(stream, 'readable')
    return stream
  } catch (error) {
    throw new InputError(`${path} cannot be read: ${(error as Error).message}`, { cause: error })
  }
}
