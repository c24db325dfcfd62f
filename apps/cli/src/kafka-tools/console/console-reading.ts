import { type Client, ClientError, type ConsumedRecord, type PollOptions, type SettingsByOwner } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { KafkaError } from '@ottla/protocol'
import { InputError, UsageError } from '../../errors/report.ts'
import { print, printFlushed, survivingClosedPipe } from '../../output/print-text.ts'
import { failureText, warn } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'
import { type ToolAccess, withToolClient } from '../runner/tool-client.ts'
import { mergedSettings, renamedFlags, untilSignal } from '../runner/tool-settings.ts'
import { formatterOf, type RecordFormatter } from './record-formatter.ts'

/** The flags shared by `kafka-console-consumer` and `kafka-console-share-consumer`. */
export const READING_FLAGS = {
  'max-messages <count>': 'exit after this many records',
  'timeout-ms <ms>': 'exit if no record arrives for this long',
  'command-property <name=value>': 'a consumer setting; can be repeated',
  'formatter <class>': "one of Kafka's built-in formatters",
  'formatter-property <name=value>':
    'print.timestamp, .partition, .offset, .delivery, .headers, .key, .value; key.separator, line.separator, headers.separator, null.literal',
  'formatter-config <file>': 'a file of formatter properties',
  'key-deserializer <class>': "one of Kafka's built-in deserializers",
  'value-deserializer <class>': "one of Kafka's built-in deserializers",
  'enable-systest-events': 'print shutdown_complete at the end',
  'consumer-property <name=value>': 'deprecated name of --command-property',
  'property <name=value>': 'deprecated name of --formatter-property',
}

/**
 * Returns the consumer settings and the formatter. `formerConfig` is the tool's deprecated name for `--command-config`.
 */
export async function readConsoleFlags(flags: Flags, formerConfig: string) {
  const former = {
    'command-config': formerConfig,
    'command-property': 'consumer-property',
    'formatter-property': 'property',
  }
  const given = renamedFlags(flags, former, 'Option')
  const settings = mergedSettings(flags, given('command-config'), given('command-property'))
  const groups = new Set([flags.text('group'), settings.get('group.id')].filter((group) => group !== undefined))
  if (groups.size > 1) throw new UsageError(`--group and group.id name different groups: ${[...groups].join(', ')}`)
  for (const group of groups) settings.set('group.id', group)
  const properties = mergedSettings(flags, 'formatter-config', given('formatter-property'))
  for (const part of ['key', 'value']) {
    const className = flags.text(`${part}-deserializer`)
    if (className) properties.set(`${part}.deserializer`, className)
  }
  return { settings, format: await formatterOf(flags.text('formatter'), properties) }
}

export interface RecordHooks<R> {
  /** Called with records after they have been flushed to standard output. */
  readonly onPrinted?: (records: readonly R[]) => void
  /** Called with a record that cannot be formatted. Without this hook, such a record stops the consumer. */
  readonly onUnprintable?: ((record: R, error: InputError) => void) | undefined
}

/** The poll timeout, which bounds how long it takes to notice a signal. */
const POLL_MS = 200
const RECORDS_MAX = 5_000

/** Prints records until `--max-messages` or `--timeout-ms` is reached, or a signal arrives. */
export class ConsoleReading {
  count = 0
  readonly #flags: Flags
  readonly #format: RecordFormatter
  readonly #countMax: number
  readonly #idleMsMax: number

  constructor(flags: Flags, format: RecordFormatter) {
    const unlimited = (limit = -1) => (limit < 0 ? Number.POSITIVE_INFINITY : limit)
    this.#flags = flags
    this.#format = format
    this.#countMax = unlimited(flags.integer('max-messages'))
    this.#idleMsMax = unlimited(flags.integer('timeout-ms'))
  }

  /** Runs `work` with a client, then prints the number of records processed. */
  withClient(
    access: ToolAccess,
    work: (client: Client, sorted: SettingsByOwner, stop: AbortSignal) => Promise<void>,
  ): Promise<void> {
    return untilSignal(async (stop) => {
      try {
        await withToolClient({ ...access, stop, waitMs: this.#idleMsMax }, (client, sorted) =>
          survivingClosedPipe(() => work(client, sorted, stop)),
        )
      } catch (error) {
        if (!isFailureOfReading(error)) throw error
        warn(`ERROR Error processing message, terminating consumer process: ${failureText(error)}`)
      } finally {
        warn(`Processed a total of ${this.count} messages`)
        if (this.#flags.has('enable-systest-events')) print('shutdown_complete')
      }
    })
  }

  /**
   * Polls the consumer and prints the records. Each poll asks for no more records than may still be printed, and starts
   * only after the previous records have been printed.
   */
  async run<R extends ConsumedRecord>(
    consumer: { poll(options: PollOptions): Promise<R[]> },
    stop: AbortSignal,
    hooks: RecordHooks<R>,
  ): Promise<void> {
    let lastMs = performance.now()
    while (this.count < this.#countMax && !stop.aborted) {
      const leftMs = lastMs + this.#idleMsMax - performance.now()
      const recordsMax = Math.min(RECORDS_MAX, this.#countMax - this.count)
      const records = await consumer.poll({ timeoutMs: Math.max(0, Math.min(POLL_MS, leftMs)), recordsMax })
      if (records.length > 0) {
        await this.#print(records, hooks)
        lastMs = performance.now()
      } else if (leftMs <= 0) {
        warn(`ERROR TimeoutException: no record came within ${this.#idleMsMax} ms`)
        break
      }
    }
  }

  async #print<R extends ConsumedRecord>(records: readonly R[], hooks: RecordHooks<R>): Promise<void> {
    const output: Uint8Array[] = []
    const printed: R[] = []
    try {
      for (const record of records) if (this.#add(record, output, hooks)) printed.push(record)
    } finally {
      await printFlushed(Buffer.concat(output))
      hooks.onPrinted?.(printed)
    }
  }

  #add<R extends ConsumedRecord>(record: R, output: Uint8Array[], { onUnprintable }: RecordHooks<R>): boolean {
    this.count += 1
    try {
      this.#format(record, output)
      return true
    } catch (error) {
      if (onUnprintable === undefined || !(error instanceof InputError)) throw error
      onUnprintable(record, error)
      return false
    }
  }
}

/** Whether this is a consumer error, after which Kafka's tools exit with 0. */
function isFailureOfReading(error: unknown): boolean {
  if (error instanceof ClientError) return error.kind !== 'invalid-config'
  return error instanceof KafkaError || error instanceof ConnectionError
}
