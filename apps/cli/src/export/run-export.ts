import { closeSync, fsyncSync, openSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import type { Client } from '@ottla/client'
import { withClient } from '../connection/cluster-access.ts'
import { outageClientOptions } from '../connection/outage.ts'
import { PlannedReader } from '../consume/planned-reader.ts'
import { chosenPartitions, planReads, type RangeOptions, wantedRange } from '../consume/read-plan.ts'
import { type Select, type SelectionOptions, withSelection } from '../consume/record-selection.ts'
import { InputError, UsageError } from '../errors/user-errors.ts'
import { counted } from '../output/amounts.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { printText } from '../output/print-text.ts'
import { printNotice, withStatus } from '../output/status-line.ts'
import { type ConfirmOptions, isConfirmed } from '../prompts/confirm.ts'
import { fileFormatOf } from './file-format.ts'
import { recordEncoder } from './record-encoder.ts'

export interface ExportOptions extends RangeOptions, SelectionOptions, ConfirmOptions {
  readonly format?: string
  readonly progress: boolean
  readonly output: OutputFormat
}

type Write = (bytes: Uint8Array) => void | Promise<void>

/** Runs `ottla export`. The output file appears only once it is complete. */
export async function runExport(topic: string, path: string, options: ExportOptions): Promise<void> {
  const format = fileFormatOf(path, options.format)
  const range = wantedRange(options, true)
  if (path === '-' && options.output !== 'table')
    throw new UsageError('-o needs a file: standard output has the records')
  if (path === '-' && format === 'parquet' && process.stdout.isTTY)
    throw new UsageError('Parquet is binary: name a file')
  const encoder = await recordEncoder(format, path)
  let records = 0
  const readInto = async (client: Client, select: Select, write: Write, stop: AbortSignal) => {
    const partitions = chosenPartitions([await client.topic(topic)], options.partition)
    const plan = await planReads(client, partitions, range, options.isolation)
    const reader = new PlannedReader(client, plan, { isolation: options.isolation, isBounded: true, stop })
    const hasStatus = options.progress && !(path === '-' && process.stdout.isTTY)
    await withStatus(hasStatus ? () => reader.status() : undefined, () =>
      reader.run(async (read) => {
        const chosen = await select(read)
        records += chosen.length
        await write(encoder.add(chosen))
      }),
    )
    if (stop.aborted) throw new InputError(`stopped before the end${path === '-' ? '' : `; ${path} was not written`}`)
    await write(encoder.end())
  }
  const fill = (write: Write, stop: AbortSignal) =>
    withSelection({ ...options, isAvroReadable: format === 'csv' }, (select) =>
      withClient(options, (client) => readInto(client, select, write, stop), outageClientOptions),
    )
  if (path !== '-') await confirmReplacing(path, options)
  await untilStopped((stop) => (path === '-' ? fill(printText, stop) : writeWhole(path, (write) => fill(write, stop))))
  printNotice(`${counted(records, 'record')} exported${path === '-' ? '' : ` to ${path}`}`)
  printData({ topic, file: path, format, records }, options.output)
}

async function confirmReplacing(path: string, options: ConfirmOptions): Promise<void> {
  const found = onFile(path, () => statSync(path, { throwIfNoEntry: false }))
  if (found === undefined) return
  if (!found.isFile()) throw new UsageError(`${path} is not a regular file; - writes to standard output`)
  await isConfirmed(options, `replace ${path}`, 'refuse')
}

/**
 * Writes to a temporary file and renames it at the end, so that a failure leaves no partial file and keeps the old one.
 */
async function writeWhole(path: string, fill: (write: Write) => Promise<void>): Promise<void> {
  const draft = `${path}.${process.pid}.part`
  const file = onFile(path, () => openSync(draft, 'wx'))
  try {
    try {
      await fill((bytes) => onFile(path, () => writeFileSync(file, bytes)))
      onFile(path, () => fsyncSync(file))
    } finally {
      closeSync(file)
    }
    onFile(path, () => renameSync(draft, path))
  } finally {
    rmSync(draft, { force: true })
  }
}

function onFile<T>(path: string, action: () => T): T {
  try {
    return action()
  } catch (error) {
    throw new InputError(`${path} cannot be written: ${(error as Error).message}`, { cause: error })
  }
}
