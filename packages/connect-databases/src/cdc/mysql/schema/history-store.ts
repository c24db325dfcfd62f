import { Client, type ClientOptions, type Producer, settingsByOwner } from '@ottla/client'
import { ConnectError, type ConnectorContext } from '@ottla/connect'
import { definedEntries, ensureTopic, withPrefix } from '@ottla/connect/parts'
import { messageOf } from '../../../sql/sql-error.ts'
import { type BinlogSettings, FILE_HISTORY } from '../binlog-settings.ts'
import { appendToHistoryFile, readHistoryFile } from './history-file.ts'

/** Stores the records of the schema history, each of which is a JSON document. */
export interface HistoryStore {
  /** Names the topic or file in messages. */
  readonly description: string
  /** Yields all records in the order in which they were appended. A store that does not exist yet is created. */
  read(): AsyncIterable<string>
  /** Resolves when the records are stored durably. */
  append(records: readonly string[]): Promise<void>
  close(): Promise<void>
}

export function openHistoryStore(settings: BinlogSettings, context: ConnectorContext): HistoryStore {
  if (settings['schema.history.internal'] !== FILE_HISTORY) return new TopicStore(settings, context)
  const path = settings['schema.history.internal.file.filename']
  return {
    description: `the file ${path}`,
    read: () => readHistoryFile(path),
    append: (records) => appendToHistoryFile(path, records),
    close: () => Promise.resolve(),
  }
}

/** The history is only valid as a whole, so its topic never deletes a record. */
const TOPIC_CONFIGS = { 'cleanup.policy': 'delete', 'retention.ms': '9223372036854775807', 'retention.bytes': '-1' }
const CLOSE_MS = 2_000

class TopicStore implements HistoryStore {
  readonly description: string
  readonly #topic: string
  readonly #servers: string
  readonly #signal: AbortSignal
  readonly #reader: Client
  readonly #writer: Client
  readonly #producer: Producer

  constructor(settings: BinlogSettings, { properties, platform, signal }: ConnectorContext) {
    this.#topic = settings['schema.history.internal.kafka.topic']
    this.description = `the topic ${this.#topic}`
    this.#servers = settings['schema.history.internal.kafka.bootstrap.servers']
    this.#signal = signal
    const settingsOf = (role: string) =>
      settingsByOwner(
        definedEntries({
          'bootstrap.servers': settings['schema.history.internal.kafka.bootstrap.servers'],
          'client.id': `${settings['topic.prefix']}-schemahistory`,
          'enable.metrics.push': 'false',
          ...withPrefix(properties, `schema.history.internal.${role}.`),
        }),
      )
    const writing = settingsOf('producer')
    this.#reader = new Client({ ...(settingsOf('consumer').client as ClientOptions), platform })
    this.#writer = new Client({ ...(writing.client as ClientOptions), platform })
    this.#producer = this.#writer.producer(writing.producer)
  }

  async *read(): AsyncIterable<string> {
    const topic = this.#topic
    const isNew = await ensureTopic(this.#writer, { name: topic, partitions: 1, configs: TOPIC_CONFIGS }).catch(
      (cause: unknown) => {
        const message = `cannot open the schema history topic ${topic} at ${this.#servers}: ${messageOf(cause)}`
        throw new ConnectError(`${message}. Check the schema.history.internal settings`, { cause })
      },
    )
    if (isNew) return
    const range = { topic, partition: 0, from: 'earliest', until: 'end', signal: this.#signal } as const
    for await (const { value } of this.#reader.read(range)) if (value?.length) yield Buffer.from(value).toString()
    this.#signal.throwIfAborted()
  }

  async append(records: readonly string[]): Promise<void> {
    const batch = records.map((value) => ({ partition: 0, value }))
    await this.#producer.send(this.#topic, batch, { signal: this.#signal })
  }

  async close(): Promise<void> {
    await this.#producer.close({ timeoutMs: CLOSE_MS })
    await Promise.all([this.#reader.close(), this.#writer.close()])
  }
}
