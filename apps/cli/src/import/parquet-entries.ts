import { brotliDecompressSync, gunzipSync } from 'node:zlib'
import type { RecordToProduce } from '@ottla/client'
import { decompressSync } from '@ottla/protocol/compression'
import { atLine, headersOfText, isExport, type RowOptions, rowRecords } from '@ottla/record-io'
import { asyncBufferFromFile, parquetMetadataAsync, parquetReadObjects, parquetSchema } from 'hyparquet'
import { InputError, UsageError } from '../errors/user-errors.ts'
import type { Entries } from '../produce/entry-flow.ts'
import { decimalOf, takeDecimals } from './parquet-decimals.ts'

const ENTRIES_TOGETHER = 1_000

const compressors = {
  GZIP: (page: Uint8Array, size: number) => gunzipSync(page, { maxOutputLength: Math.max(size, 1) }),
  BROTLI: (page: Uint8Array, size: number) => brotliDecompressSync(page, { maxOutputLength: Math.max(size, 1) }),
  ZSTD: (page: Uint8Array, size: number) => decompressSync('zstd', page, { limitBytes: size }),
}

/** Timestamps keep their sub-millisecond digits, which a `Date` would lose. */
const parsers = {
  timestampFromMilliseconds: (time: bigint) => new Time(time * 1_000_000n),
  timestampFromMicroseconds: (time: bigint) => new Time(time * 1_000n),
  timestampFromNanoseconds: (time: bigint) => new Time(time),
  dateFromDays: (days: number) => new Date(days * 86_400_000).toISOString().split('T')[0],
}

class Time {
  readonly ms: number
  readonly #restNs: bigint

  constructor(ns: bigint) {
    this.#restNs = ((ns % 1_000_000n) + 1_000_000n) % 1_000_000n
    this.ms = Number((ns - this.#restNs) / 1_000_000n)
  }

  toString(): string {
    const rest = String(this.#restNs)
      .padStart(6, '0')
      .replace(/(000)+$/, '')
    return new Date(this.ms).toISOString().replace('Z', `${rest}Z`)
  }
}

type Row = Record<string, unknown>

/**
 * Yields the records of a Parquet file, holding one row group in memory at a time. `onProgress` receives the fraction
 * read.
 */
export async function* parquetEntries(
  path: string,
  options: RowOptions,
  onProgress: (fraction: number) => void,
): Entries {
  const unreadable = (cause: Error): never => {
    throw new InputError(`${path} cannot be read as Parquet: ${cause.message}`, { cause })
  }
  const file = await asyncBufferFromFile(path).catch(unreadable)
  const metadata = await parquetMetadataAsync(file).catch(unreadable)
  const columns = parquetSchema(metadata).children.map(({ element }) => element.name)
  const scales = takeDecimals(metadata)
  const cellOf = (row: Row, name: string) =>
    scales.has(name) ? decimalOf(row[name], scales.get(name)!) : jsonOf(row[name])
  const ofCells = isExport(columns, options) ? undefined : rowRecords(columns, options)
  const recordOf = (row: Row) => ofCells?.(columns.map((name) => cellOf(row, name))) ?? exportedRecord(row)
  let rowStart = 0
  for (const group of metadata.row_groups) {
    const rowEnd = rowStart + Number(group.num_rows)
    const reading = { file, metadata, rowStart, rowEnd, compressors, parsers: parsers as never, utf8: false }
    const rows = await parquetReadObjects(reading).catch(unreadable)
    for (let next = 0; next < rows.length; next += ENTRIES_TOGETHER) {
      onProgress((rowStart + next) / Number(metadata.num_rows))
      yield rows.slice(next, next + ENTRIES_TOGETHER).map((row, index) => {
        const line = rowStart + next + index + 1
        return { record: atLine(line, () => recordOf(row)), line }
      })
    }
    rowStart = rowEnd
  }
}

/** Formats a cell as JSON. Longs keep all their digits, and bytes become Base64. */
function jsonOf(cell: unknown): string {
  if (cell === undefined || cell === null) return 'null'
  if (typeof cell === 'bigint') return String(cell)
  if (typeof cell === 'number') return Number.isFinite(cell) ? String(cell) : `"${cell}"`
  if (cell instanceof Time) return `"${cell}"`
  if (cell instanceof Uint8Array) return `"${Buffer.from(cell).toString('base64')}"`
  if (Array.isArray(cell)) return `[${cell.map(jsonOf).join(',')}]`
  if (typeof cell !== 'object') return JSON.stringify(cell)
  return `{${Object.entries(cell)
    .map(([name, one]) => `${JSON.stringify(name)}:${jsonOf(one)}`)
    .join(',')}}`
}

function exportedRecord({ key, value, payload, headers, partition, timestamp }: Row): RecordToProduce {
  const isGiven = (cell: unknown) => cell !== null && cell !== undefined
  return {
    key: bytesOf(key),
    value: bytesOf(value ?? payload),
    headers: headersOfText(typeof headers === 'string' ? headers : jsonOf(headers)),
    ...(isGiven(partition) && { partition: wholeOf('partition', partition) }),
    ...(isGiven(timestamp) && {
      timestampMs: wholeOf('timestamp', timestamp instanceof Time ? timestamp.ms : timestamp),
    }),
  }
}

function bytesOf(cell: unknown): Uint8Array | null {
  if (cell === null || cell === undefined) return null
  return cell instanceof Uint8Array ? cell : Buffer.from(typeof cell === 'string' ? cell : jsonOf(cell))
}

function wholeOf(name: string, cell: unknown): number {
  if (!Number.isSafeInteger(Number(cell))) throw new UsageError(`${name} is ${cell}, not an integer up to 2^53`)
  return Number(cell)
}
