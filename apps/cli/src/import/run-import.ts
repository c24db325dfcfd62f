import { statSync } from 'node:fs'
import type { Readable } from 'node:stream'
import { exitCode } from '@ottla/app-kit/exit-code'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import { type Client, succeeded } from '@ottla/client'
import { findTopic } from '@ottla/operations'
import { jsonLineReader } from '@ottla/record-io'
import type { CsvOptions } from '@ottla/record-io/csv'
import { InputError, UsageError } from '../errors/user-errors.ts'
import { type FileFormat, fileFormatOf } from '../export/file-format.ts'
import { counted } from '../output/amounts.ts'
import { printData } from '../output/format.ts'
import { Progress } from '../output/progress.ts'
import { printNotice, withStatus } from '../output/status-line.ts'
import type { Entries } from '../produce/entry-flow.ts'
import { chunksOf, inputEntries } from '../produce/input-entries.ts'
import { openFile } from '../produce/run-produce.ts'
import { type Signals, type WriteOptions, writeEntries } from '../produce/write-entries.ts'

export interface ImportOptions extends WriteOptions, CsvOptions {
  readonly format?: string
  readonly dryRun?: boolean
}

/**
 * The limit on partition numbers in an imported file. A larger number is treated as an error in the file, and no topic
 * is created for it.
 */
const PARTITIONS_MAX = 10_000

/**
 * Runs `ottla import`. A regular file is validated completely first, so that a bad row does not leave a partial import.
 */
export async function runImport(topic: string, path: string, options: ImportOptions): Promise<void> {
  const file = new ImportedFile(path, fileFormatOf(path, options.format), options)
  const checked = options.dryRun || file.canBeReadTwice ? await check(file, options) : undefined
  if (options.dryRun) {
    printNotice(`would write ${counted(checked!.records, 'record')} to ${topic}`)
    return printData({ topic, records: checked!.records }, options.output)
  }
  async function* entries(signals: Signals, client: Client): Entries {
    if (checked !== undefined && !options.repartition) await prepareTopic(client, topic, checked.partitions)
    yield* file.entries(signals)
  }
  const isStopped = await writeEntries(topic, options, { entries, ...(checked && { fraction: () => file.fraction }) })
  if (isStopped) process.exitCode = exitCode.failed
}

class ImportedFile {
  #fraction = () => 0
  readonly #path: string
  readonly #format: FileFormat
  readonly #options: ImportOptions

  constructor(path: string, format: FileFormat, options: ImportOptions) {
    if (path === '-' && format === 'parquet') throw new UsageError('Parquet is read from its end: name a file, not -')
    this.#path = path
    this.#format = format
    this.#options = options
  }

  /** The fraction of the file that has been read. */
  get fraction(): number {
    return this.#fraction()
  }

  get canBeReadTwice(): boolean {
    return this.#path !== '-' && (statSync(this.#path, { throwIfNoEntry: false })?.isFile() ?? true)
  }

  async *entries(signals: Signals): Entries {
    const end = AbortSignal.any([signals.stop, signals.failed])
    for await (const entries of await this.#open(signals, end)) {
      if (end.aborted) return
      yield entries
    }
  }

  async #open(signals: Signals, end: AbortSignal): Promise<Entries> {
    if (this.#format === 'parquet') {
      const { parquetEntries } = await import('./parquet-entries.ts')
      return parquetEntries(this.#path, this.#options, (fraction) => {
        this.#fraction = () => fraction
      })
    }
    const csv = this.#format === 'csv' ? await import('@ottla/record-io/csv') : undefined
    const input = await this.#input()
    return (
      csv?.csvEntries(chunksOf(input, end), this.#options) ??
      inputEntries(input, jsonLineReader(this.#options), signals)
    )
  }

  async #input(): Promise<Readable> {
    if (this.#path === '-') return process.stdin
    const stream = await openFile(this.#path)
    const size = Math.max(statSync(this.#path).size, 1)
    this.#fraction = () => stream.bytesRead / size
    return stream
  }
}

/**
 * Reads the whole file without producing. Returns the record count and the number of partitions needed, which is 0 if
 * no record names one.
 */
function check(file: ImportedFile, options: ImportOptions): Promise<{ records: number; partitions: number }> {
  const progress = new Progress()
  let partitions = 0
  const read = async (stop: AbortSignal) => {
    for await (const entries of file.entries({ stop, failed: stop })) {
      progress.records += entries.length
      for (const { record } of entries) {
        partitions = Math.max(partitions, (record.partition ?? -1) + 1)
        progress.bytes += record.value?.length ?? 0
      }
    }
    if (stop.aborted) throw new InputError('stopped; nothing was written')
    return { records: progress.records, partitions }
  }
  const status = () => `checking ${progress.text(file.fraction)}`
  return untilStopped((stop) => withStatus(options.progress ? status : undefined, () => read(stop)))
}

async function prepareTopic(client: Client, name: string, partitions: number): Promise<void> {
  if (partitions === 0) return
  const count = (await findTopic(client, name))?.partitions.length
  if (partitions > (count ?? PARTITIONS_MAX)) {
    const there = count === undefined ? `there is no topic ${name}` : `${name} has ${counted(count, 'partition')}`
    throw new InputError(
      `the file names partition ${partitions - 1}, and ${there}; --repartition places records by their keys`,
    )
  }
  if (count !== undefined) return
  succeeded(await client.admin.topics.create([{ name, partitions }]))
  await client.retrying(() => client.topic(name, { fresh: true }))
  printNotice(`created ${name} with ${counted(partitions, 'partition')}`)
}
