import { addAbortSignal } from 'node:stream'
import { PartialSendError, type Producer, type RecordToSend } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { UsageError } from '../../errors/report.ts'
import { print } from '../../output/print-text.ts'
import { failureText, flagTool, warn } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'
import { ACCESS_FLAGS, serversOf, withToolClient } from '../runner/tool-client.ts'
import { mergedSettings, renamedFlags, untilSignal } from '../runner/tool-settings.ts'
import { LineReader, linesOf } from './line-reader.ts'

/** Maps flags to the producer settings that they set. If two flags set the same one, the later entry wins. */
const SETTING_FLAGS = {
  'batch-size': 'batch.size',
  'max-partition-memory-bytes': 'batch.size',
  timeout: 'linger.ms',
  'message-send-max-retries': 'retries',
  'retry-backoff-ms': 'retry.backoff.ms',
  'request-timeout-ms': 'request.timeout.ms',
  'metadata-expiry-ms': 'metadata.max.age.ms',
  'max-block-ms': 'max.block.ms',
  'max-memory-bytes': 'buffer.memory',
  'socket-buffer-size': 'send.buffer.bytes',
}
const LINE_READER = 'org.apache.kafka.tools.LineMessageReader'
/** The name of the same reader in Kafka 3.9. */
const FORMER_LINE_READER = 'kafka.tools.ConsoleProducer$LineMessageReader'
/** The maximum number of input chunks whose records are in flight. */
const CHUNKS_IN_FLIGHT = 64

export const main = flagTool({
  about: 'Write the lines of standard input to a topic.',
  flags: {
    ...ACCESS_FLAGS,
    'topic <topic>': 'the topic; required',
    'command-property <name=value>': 'a producer setting; can be repeated',
    'reader-property <name=value>':
      'parse.key, key.separator, parse.headers, headers.delimiter, headers.separator, headers.key.separator, null.marker, ignore.error',
    'reader-config <file>': 'a file of reader properties',
    'line-reader <class>': `only ${LINE_READER}`,
    sync: 'wait for each record, and exit with 1 if one fails',
    'compression-codec [codec]': 'none, gzip, snappy, lz4 or zstd; gzip without a value',
    'request-required-acks <acks>': 'sets acks',
    ...Object.fromEntries(Object.entries(SETTING_FLAGS).map(([flag, name]) => [`${flag} <number>`, `sets ${name}`])),
    'producer.config <file>': 'deprecated name of --command-config',
    'producer-property <name=value>': 'deprecated name of --command-property',
    'property <name=value>': 'deprecated name of --reader-property',
  },
  async run(flags) {
    const [topic, servers] = [flags.required('topic'), serversOf(flags)]
    const former = {
      'command-config': 'producer.config',
      'command-property': 'producer-property',
      'reader-property': 'property',
    }
    const given = renamedFlags(flags, former, 'Warning:')
    if (flags.has('max-partition-memory-bytes'))
      print('Warning: --max-partition-memory-bytes is deprecated. Use --batch-size.')
    if (![LINE_READER, FORMER_LINE_READER].includes(flags.text('line-reader') ?? LINE_READER)) {
      throw new UsageError(`--line-reader: Java classes cannot be loaded; only ${LINE_READER} is built in`)
    }
    const reader = new LineReader(mergedSettings(flags, 'reader-config', given('reader-property')))
    const own = mergedSettings(flags, given('command-config'), given('command-property'))
    const settings = new Map([['client.id', 'console-producer'], ...own, ...settingsOfFlags(flags)])
    const waitMs = Number(settings.get('max.block.ms') ?? 60_000)
    const isSync = flags.has('sync')
    await untilSignal(async (stop) => {
      try {
        await withToolClient({ servers, settings, waitMs, stop }, (client, sorted) =>
          writeLines({ producer: client.producer(sorted.producer), topic, reader, isSync, stop }),
        )
      } catch (error) {
        if (isSync || !(error instanceof ConnectionError)) throw error
        reportFailure(topic, error)
      }
    })
  },
})

function settingsOfFlags(flags: Flags): [string, string][] {
  const numbers = Object.entries(SETTING_FLAGS).map(([flag, name]) => [name, flags.integer(flag)] as const)
  const codec = flags.has('compression-codec') ? flags.text('compression-codec') || 'gzip' : undefined
  return [...numbers, ['compression.type', codec] as const, ['acks', flags.text('request-required-acks')] as const]
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [name, String(value)])
}

interface Writing {
  readonly producer: Producer
  readonly topic: string
  readonly reader: LineReader
  readonly isSync: boolean
  readonly stop: AbortSignal
}

async function writeLines({ producer, topic, reader, isSync, stop }: Writing): Promise<void> {
  const inFlight: Promise<unknown>[] = []
  const send = async (records: readonly RecordToSend[]) => {
    if (isSync) for (const record of records) await producer.send(topic, record)
    else if (records.length > 0)
      inFlight.push(producer.send(topic, records).catch((error) => reportFailure(topic, error)))
    if (inFlight.length > CHUNKS_IN_FLIGHT) await inFlight.shift()
  }
  const prompt = () => process.stdin.isTTY && process.stdout.isTTY && process.stdout.write('>')
  try {
    prompt()
    for await (const lines of linesOf(addAbortSignal(stop, process.stdin))) {
      const records: RecordToSend[] = []
      try {
        for (const line of lines) records.push(reader.read(line))
      } finally {
        // The lines before an invalid line are still sent.
        await send(records)
      }
      prompt()
    }
  } catch (error) {
    if (!stop.aborted) throw error
  } finally {
    await Promise.all(inFlight)
  }
}

/** Without `--sync`, Kafka's tool logs a failed record and still exits with 0. */
function reportFailure(topic: string, error: unknown): void {
  const isPartial = error instanceof PartialSendError
  warn(`ERROR Error when sending message to topic ${topic}: ${isPartial ? error.message : failureText(error)}`)
}
