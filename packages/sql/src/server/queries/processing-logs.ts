import type { Client, Producer } from '@ottla/client'
import { parseProducerOptions } from '@ottla/client/parts'
import { type Logger, messageOf, rateLimited } from '@ottla/platform'
import { formatGap } from '@ottla/platform/gaps'
import { type DroppedRecord, type FailedRecord, StreamsError } from '@ottla/streams'
import { TABLES_FIRST_SETTING } from '../../catalog/command.ts'
import type { RunEnvironment } from '../../run/environment.ts'
import { SqlDecimal } from '../../types/decimal.ts'
import type { Row } from '../../types/value.ts'
import { ensureTopic } from '../cluster/kafka-cluster.ts'
import type { SqlSettings } from '../settings/sql-settings.ts'

/** The columns of the stream over the processing log. */
export const LOG_COLUMNS = [
  'logger VARCHAR, level VARCHAR, `TIME` BIGINT, message STRUCT<type INT',
  'deserializationError STRUCT<target VARCHAR, errorMessage VARCHAR, recordB64 VARCHAR, cause ARRAY<VARCHAR>, `topic` VARCHAR>',
  'recordProcessingError STRUCT<errorMessage VARCHAR, record VARCHAR, cause ARRAY<VARCHAR>>',
  'productionError STRUCT<errorMessage VARCHAR>',
  'serializationError STRUCT<target VARCHAR, errorMessage VARCHAR, record VARCHAR, cause ARRAY<VARCHAR>, `topic` VARCHAR>',
  'kafkaStreamsThreadError STRUCT<errorMessage VARCHAR, threadName VARCHAR, cause ARRAY<VARCHAR>>>',
].join(', ')

/** The kinds of entries. The position of a kind is its `type` in the log. */
const KINDS = [
  'deserializationError',
  'recordProcessingError',
  'productionError',
  'serializationError',
  'kafkaStreamsThreadError',
] as const
const ENTRIES_PER_SECOND_MAX = 1000
const TEXT_LENGTH_MAX = 4096
const ROW_LENGTH_MAX = 64 * 1024
const LOG_LINE_EVERY_MS = 10_000

interface LogOptions {
  readonly client: Client
  readonly settings: SqlSettings
  readonly logger: Logger
}

/** The processing log of a server: the records that its queries could not read, evaluate or write. */
export class ProcessingLogs {
  /** The topic of the log, if it has one. */
  readonly topic: string | undefined
  readonly includesRows: boolean
  /** The entries that were not written to the topic, because there were too many or the write failed. */
  droppedCount = 0
  readonly #options: LogOptions
  readonly #logger: Logger
  #producer: Producer | undefined
  #second = 0
  #countInSecond = 0

  constructor(options: LogOptions) {
    const { settings, logger, client } = options
    const isCreated = settings.get('ksql.logging.processing.topic.auto.create')
    this.topic =
      settings.get('ksql.logging.processing.topic.name') ??
      (isCreated ? `${settings.get('ksql.service.id')}ksql_processing_log` : undefined)
    this.includesRows = settings.get('ksql.logging.processing.rows.include')
    this.#options = options
    this.#logger = rateLimited(logger, client.clock, LOG_LINE_EVERY_MS)
  }

  async start(): Promise<void> {
    const { client, settings } = this.#options
    if (this.topic === undefined) return
    if (settings.get('ksql.logging.processing.topic.auto.create')) {
      const partitions = settings.get('ksql.logging.processing.topic.partitions')
      await ensureTopic(client, {
        name: this.topic,
        partitions,
        replicationFactor: settings.get('ksql.logging.processing.topic.replication.factor'),
      })
    }
    // A full buffer drops entries rather than holding them.
    this.#producer = client.producer({ maxBlockMs: 1000, bufferMemory: 8 * 1024 * 1024 })
  }

  open(queryId: string): QueryLog {
    return new QueryLog(this, queryId)
  }

  /** `describe` is called only if the entry is written to the topic. */
  write(queryId: string, kind: (typeof KINDS)[number], error: unknown, describe: () => object): void {
    const errorMessage = messageOf(error).slice(0, TEXT_LENGTH_MAX)
    // The runner of a query logs a thread's failure itself.
    if (kind !== 'kafkaStreamsThreadError')
      this.#logger.warn({ queryId, kind, reason: errorMessage }, 'a query could not process a record')
    if (this.#producer === undefined) return
    const { clock } = this.#options.client
    const second = Math.floor(clock.monotonicMs() / 1000)
    this.#countInSecond = second === this.#second ? this.#countInSecond + 1 : 1
    this.#second = second
    if (this.#countInSecond > ENTRIES_PER_SECOND_MAX) {
      this.droppedCount++
      return
    }
    const details = { errorMessage, ...(kind !== 'productionError' && { cause: listCauses(error) }), ...describe() }
    const message = {
      type: KINDS.indexOf(kind),
      ...Object.fromEntries(KINDS.map((one) => [one, one === kind ? details : null])),
    }
    const value = JSON.stringify({ level: 'ERROR', logger: `processing.${queryId}`, time: clock.now(), message })
    this.#producer.send(this.topic!, { value }).catch((cause: unknown) => {
      this.droppedCount++
      this.#logger.warn({ topic: this.topic, error: cause }, 'could not write to the processing log')
    })
  }

  warn(queryId: string, message: string): void {
    this.#options.logger.warn({ queryId }, message)
  }

  async close(): Promise<void> {
    await this.#producer?.close({ timeoutMs: 2000 })
  }
}

/** The part of the processing log that belongs to one query. */
export class QueryLog {
  failedRecordCount = 0
  lateRecordCount = 0
  keylessRecordCount = 0
  newerRowCount = 0
  reorderedRowCount = 0
  readonly #logs: ProcessingLogs
  readonly #queryId: string

  constructor(logs: ProcessingLogs, queryId: string) {
    this.#logs = logs
    this.#queryId = queryId
  }

  deserializationError(record: Pick<FailedRecord, 'topic' | 'key' | 'value'>, error: unknown): void {
    this.failedRecordCount++
    this.#logs.write(this.#queryId, 'deserializationError', error, () => {
      const target = (error as { part?: unknown } | undefined)?.part === 'key' ? 'key' : 'value'
      const bytes = this.#logs.includesRows ? record[target]?.subarray(0, ROW_LENGTH_MAX) : undefined
      return {
        target,
        topic: record.topic,
        recordB64: bytes === undefined ? null : Buffer.from(bytes).toString('base64'),
      }
    })
  }

  processingError(error: unknown, row: Row): void {
    this.failedRecordCount++
    this.#logs.write(this.#queryId, 'recordProcessingError', error, () => ({
      record: this.#logs.includesRows ? formatJson(row).slice(0, ROW_LENGTH_MAX) : null,
    }))
  }

  warn(message: string): void {
    this.#logs.warn(this.#queryId, message)
  }

  /** A record without a value is a tombstone, which a stream ignores by design. */
  droppedRecord({ missing, topic, partition, offset }: DroppedRecord): void {
    if (missing !== 'key') return
    this.keylessRecordCount++
    const error = new Error(
      `Skipped the record at ${topic}-${partition}, offset ${offset}: a table, join or aggregate needs a key. Declare the topic as a stream, and give it a key with GROUP BY or PARTITION BY.`,
    )
    this.#logs.write(this.#queryId, 'recordProcessingError', error, () => ({ record: null }))
  }

  newerRow(): void {
    if (this.newerRowCount++ > 0) return
    this.warn(
      'a joined table has no version of a row for the time of a record, only a newer one; EXPLAIN counts these records as newerTableRows',
    )
  }

  reorderedRow(): void {
    if (this.reorderedRowCount++ > 0) return
    this.warn(
      'rows of one key arrived out of time order, so LATEST_BY_OFFSET, EARLIEST_BY_OFFSET or deduplication may have chosen another row than in time order, and COLLECT_LIST and COLLECT_SET are not in time order; EXPLAIN counts them as reorderedRows. To choose by time, use QUALIFY ROW_NUMBER() OVER (PARTITION BY ... ORDER BY ROWTIME) = 1, with DESC for the latest row. To collect the latest n values, use TOPK(ROWTIME, value, n)',
    )
  }

  productionError(error: unknown): void {
    this.failedRecordCount++
    this.#logs.write(this.#queryId, 'productionError', error, () => ({}))
  }

  threadError(error: unknown): void {
    if (error instanceof StreamsError && error.kind === 'production') this.productionError(error)

    this.#logs.write(this.#queryId, 'kafkaStreamsThreadError', error, () => ({ threadName: this.#queryId }))
  }
}

export function toRunEnvironment(
  {
    functions,
    registry,
    client,
    isWrittenTopic,
  }: Pick<RunEnvironment, 'functions' | 'registry' | 'isWrittenTopic'> & { readonly client: Client },
  settings: SqlSettings,
  log: QueryLog,
): RunEnvironment {
  return {
    functions,
    registry,
    settings: settings.forPlans,
    maxTimestampAheadMs: maxTimestampAheadOf(settings),
    reportsRows:
      settings.get('ksql.streams.late.records.topic.name') !== undefined ||
      settings.get('ksql.logging.processing.rows.include'),
    maxStateBytes: settings.get('ksql.fail.on.production.error')
      ? undefined
      : parseProducerOptions(settings.kafka.producer).maxRequestSize,
    now: () => client.clock.now(),
    random: () => client.random.float(),
    onNewerRow: settings.get(TABLES_FIRST_SETTING) ? undefined : () => log.newerRow(),
    isWrittenTopic,
    onReorderedRow: () => log.reorderedRow(),
    onGap: (gap) => log.warn(formatGap(gap)),
    onError: (error, row) => log.processingError(error, row),
  }
}

export function maxTimestampAheadOf(settings: SqlSettings): number | undefined {
  const limitMs = settings.get('ksql.streams.max.timestamp.ahead.ms')
  return limitMs < 0 ? undefined : limitMs
}

function listCauses(error: unknown): string[] {
  const causes: string[] = []
  for (
    let cause = (error as Error | undefined)?.cause;
    cause != null && causes.length < 5;
    cause = (cause as Error).cause
  ) {
    causes.push(messageOf(cause).slice(0, TEXT_LENGTH_MAX))
  }
  // An error without a cause is its own root cause.
  return causes.length > 0 ? causes : [messageOf(error).slice(0, TEXT_LENGTH_MAX)]
}

/** Formats data that contains SQL values. */
export function formatJson(data: unknown): string {
  function toJson(this: Record<string, unknown>, name: string, value: unknown) {
    // A Buffer's own toJSON has already replaced it in `value`.
    const original = this[name]
    if (original instanceof Uint8Array) return Buffer.from(original).toString('base64')
    if (value instanceof Map) return [...value]
    return typeof value === 'bigint' || value instanceof SqlDecimal ? String(value) : value
  }
  return JSON.stringify(data, toJson)
}
