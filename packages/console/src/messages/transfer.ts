import type { Client, RecordToProduce } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import {
  atLine,
  ByteOrderMark,
  CSV_COLUMNS,
  csvLine,
  exportLine,
  exportRow,
  InputLines,
  jsonLineReader,
} from '@ottla/record-io'
import { csvEntries } from '@ottla/record-io/csv'
import { requireChangeable } from '../service-topic-guard.ts'
import { type Range, readRange } from './ranges.ts'
import type { Search } from './search.ts'

export interface ImportedFile {
  readonly bytes: Buffer
  readonly format: 'csv' | 'ndjson'
  readonly keyColumn?: string | undefined
  readonly encoding?: string | undefined
}

const IMPORTED_RECORDS_MAX = 200_000

/** Yields all records that match the query, partition by partition, in the format of `ottla export`. */
export async function* exportText(
  { client, query, selection, signal }: Pick<Search, 'client' | 'query' | 'selection' | 'signal'>,
  ranges: readonly Range[],
  format: ImportedFile['format'],
): AsyncGenerator<string> {
  if (format === 'csv') yield csvLine(CSV_COLUMNS, ',')
  for (const range of ranges) {
    for await (const records of readRange(client, query, range, signal)) {
      // CSV is for people and spreadsheets, so it has Avro's readable form, in which decimals are numbers.
      const chosen = await (format === 'csv'
        ? selection.select(records, signal)
        : selection.selectForExport(records, signal))
      const lines =
        format === 'csv'
          ? chosen.filter((one) => !one.isControl).map((one) => exportRow(one, ','))
          : chosen.map(exportLine)
      if (lines.length > 0) yield lines.join('')
    }
  }
}

/** Parses a file as `ottla import` does. Throws at the first invalid line, before anything is written. */
export async function recordsOfFile(file: ImportedFile): Promise<RecordToProduce[]> {
  const records: RecordToProduce[] = []
  try {
    for await (const record of file.format === 'csv' ? csvRecords(file) : jsonRecords(file)) {
      if (records.push(record) > IMPORTED_RECORDS_MAX) {
        throw new HttpError(
          413,
          `The file has more than ${IMPORTED_RECORDS_MAX} records; ottla import takes any number`,
        )
      }
    }
  } catch (error) {
    // The parsers' errors name CLI flags; replace them with the form's field names.
    const inFields = (text: string) => text.replace('--key-column', 'Key column').replace('--encoding', 'Encoding')
    if (error instanceof Error) error.message = inFields(error.message).replace(/, (and --delimiter|or use --).*/, '')
    throw error
  }
  return records
}

async function* chunksOf(bytes: Buffer): AsyncGenerator<Buffer> {
  for (let at = 0; at < bytes.length; at += 65_536) yield bytes.subarray(at, at + 65_536)
}

async function* csvRecords({ bytes, keyColumn, encoding }: ImportedFile): AsyncGenerator<RecordToProduce> {
  const options = { ...(keyColumn && { keyColumn }), ...(encoding && { encoding }) }
  for await (const entries of csvEntries(chunksOf(bytes), options)) yield* entries.map(({ record }) => record)
}

async function* jsonRecords({ bytes, keyColumn }: ImportedFile): AsyncGenerator<RecordToProduce> {
  const [mark, input, recordOf] = [
    new ByteOrderMark(),
    new InputLines(),
    jsonLineReader(keyColumn ? { keyColumn } : {}),
  ]
  let number = 0
  const read = (lines: Buffer[]) => lines.flatMap((line) => atLine(++number, () => recordOf(line)) ?? [])
  for await (const chunk of chunksOf(bytes)) yield* read(input.push(mark.push(chunk)))
  yield* read([...input.push(mark.end()), ...input.end()])
}

/** Produces to an existing topic, and returns the count and the last record's partition and offset. */
export async function writeRecords(client: Client, topic: string, records: readonly RecordToProduce[]) {
  await requireChangeable(client, topic)
  const { partitions } = await client.topic(topic, { fresh: true, allowAutoTopicCreation: false })
  const beyond = records.find(({ partition = 0 }) => partition >= partitions.length)
  if (beyond !== undefined)
    throw new HttpError(400, `${topic} has no partition ${beyond.partition}; choose another, or partition by key`)
  const producer = client.producer({
    maxRequestSize: 100 * 1024 * 1024,
    bufferMemory: 128 * 1024 * 1024,
    deliveryTimeoutMs: 60_000,
  })
  try {
    const written = records.length === 0 ? [] : await producer.send(topic, records)
    return { count: written.length, partition: written.at(-1)?.partition, offset: written.at(-1)?.offset }
  } finally {
    await producer.close()
  }
}
