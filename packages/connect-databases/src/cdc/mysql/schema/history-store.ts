import { Client, type ClientOptions, type Producer, settingsByOwner, succeeded } from '@ottla/client'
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
/** Debezium accepts a retention of five years too. */
const RETENTION_MS_MIN = 5 * 365 * 24 * 3_600_000
const CLOSE_MS = 2_000

class TopicStore implements HistoryStore {
  readonly description: string
  readonly #topic: string
  readonly #servers: string
  readonly #context: ConnectorContext
  readonly #reader: Client
  readonly #writer: Client
  readonly #producer: Producer
  /** The offset after the last record that was read or appended. */
  #endOffset = 0

  constructor(settings: BinlogSettings, context: ConnectorContext) {
    const { properties, platform } = context
    this.#topic = settings['schema.history.internal.kafka.topic']
    this.description = `the topic ${this.#topic}`
    this.#servers = settings['schema.history.internal.kafka.bootstrap.servers']
    this.#context = context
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
    this.#endOffset = 0
    if (isNew) return
    await this.#checkRetention()
    const { signal } = this.#context
    const range = { topic, partition: 0, from: 'earliest', until: 'end', signal } as const
    for await (const { value, offset } of this.#reader.read(range)) {
      this.#endOffset = offset + 1
      if (value?.length) yield Buffer.from(value).toString()
    }
    signal.throwIfAborted()
  }

  async append(records: readonly string[]): Promise<void> {
    const batch = records.map((value) => ({ partition: 0, value }))
    const [first] = await this.#producer.send(this.#topic, batch, { signal: this.#context.signal })
    // The offset is unknown with acks=0.
    if (first === undefined || first.offset < 0) return
    // The task has the definitions in memory, so it can go on until it restarts.
    if (first.offset < this.#endOffset)
      this.#context.reportGap?.({
        code: 'CONNECTOR_POSSIBLE_GAP',
        subject: this.#topic,
        at: this.#endOffset,
        detail: `the schema history topic ${this.#topic} has lost records that a restart needs`,
        remedy: 'Stop the connector, delete the topic, set snapshot.mode=recovery, and resume the connector',
      })
    this.#endOffset = first.offset + records.length
  }

  async close(): Promise<void> {
    await this.#producer.close({ timeoutMs: CLOSE_MS })
    await Promise.all([this.#reader.close(), this.#writer.close()])
  }

  /** An operator or the brokers' automatic creation may have made the topic with the usual retention. */
  async #checkRetention(): Promise<void> {
    const [topic, names] = [this.#topic, ['retention.ms', 'retention.bytes']]
    const settings = await this.#writer.admin.configs
      .describe([{ type: 'topic', name: topic }], { names })
      .then((described) => succeeded(described)[0]!.settings)
      .catch((error: unknown) => {
        this.#context.logger.info({ topic, error }, 'could not check the retention of the schema history topic')
        return []
      })
    const limits = settings.filter(
      ({ name, value }) => Number(value ?? -1) >= 0 && (name === 'retention.bytes' || Number(value) < RETENTION_MS_MIN),
    )
    for (const { name, value } of limits)
      this.#context.reportGap?.({
        code: 'CONNECTOR_POSSIBLE_GAP',
        subject: `${name} of ${topic}`,
        at: value!,
        detail: `the schema history topic ${topic} has ${name}=${value}, so the brokers can delete records that a restart needs`,
        remedy: `Set the topic's ${name} to -1`,
      })
  }
}
