import { isUtf8 } from 'node:buffer'
import { eraseStatus, printNotice } from '../output/status-line.ts'
import { compileFormat } from './format-string.ts'
import { printedRecords, type RecordFormat, type ShownRecord } from './record-text.ts'

export interface PrintOptions {
  readonly output: RecordFormat
  readonly format?: string
  readonly headers?: boolean
  readonly max?: number
  readonly registry?: string
}

const LINE_FEED = 0x0a

/** Formats and prints records, up to the `--max` limit. */
export class RecordPrinter {
  count = 0
  /** Whether the output ends with a line break. If not, a status line would overwrite it. */
  isAtLineStart = true
  readonly #options: PrintOptions
  readonly #render: (records: readonly ShownRecord[]) => Buffer
  #mayAdvise: boolean

  constructor(options: PrintOptions, withTopic: boolean) {
    const { output, format, headers: withHeaders = false, registry } = options
    const isTerminal = process.stdout.isTTY === true
    this.#options = options
    this.#mayAdvise = isTerminal && registry === undefined && format === undefined && /^(value|table)$/.test(output)
    this.#render =
      format === undefined
        ? (records) => printedRecords(records, output, { isTerminal, withTopic, withHeaders })
        : compileFormat(format, isTerminal)
  }

  /** How many more records may be printed. */
  get room(): number {
    return (this.#options.max ?? Number.POSITIVE_INFINITY) - this.count
  }

  async print(records: readonly ShownRecord[], write: (bytes: Buffer) => Promise<void>): Promise<void> {
    const taken = records.slice(0, this.room)
    if (taken.length === 0) return
    this.count += taken.length
    if (this.#mayAdvise) this.#advise(taken)
    const bytes = this.#render(taken)
    if (process.stdout.isTTY) {
      eraseStatus()
      if (bytes.length > 0) this.isAtLineStart = bytes.at(-1) === LINE_FEED
    }
    await write(bytes)
  }

  /** Prints a one-time hint on how to decode values that are binary. */
  #advise(records: readonly ShownRecord[]): void {
    const binary = records.find(
      ({ value, valueJson, isControl }) => !isControl && !valueJson && value && (value.includes(0) || !isUtf8(value)),
    )
    if (!binary?.value) return
    this.#mayAdvise = false
    const { value } = binary
    // Confluent's wire format: a zero byte, followed by a non-zero schema id.
    const hasSchema = value.length > 5 && value[0] === 0 && value.subarray(1, 5).some((byte) => byte !== 0)
    printNotice(
      hasSchema
        ? 'these values seem to have schemas: --registry http://HOST:8081 prints them as JSON'
        : 'these values are binary: -o hex shows their bytes, and --value-type long reads numbers',
    )
  }
}
