import { type Client, ClientError, type ConsumedRecord, type Producer, recoveryOf } from '@ottla/client'
import { CompactedTopicReader } from '@ottla/client/parts'
import { backoffAfter, type Logger, Mutex, messageOf, noteIfInterrupted } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { NEWEST_VERSION } from '../../catalog/command.ts'
import { ensureTopic } from '../cluster/kafka-cluster.ts'
import type { StartOffsets } from '../cluster/start-offsets.ts'
import { ServiceError } from '../service-error.ts'
import type { SqlSettings } from '../settings/sql-settings.ts'
import { CommandState, type CommandStore, type LogEntry, type PreparedEntry } from './command-state.ts'

export interface CommandTopicOptions {
  readonly client: Client
  readonly settings: SqlSettings
  readonly logger: Logger
  /** Called after each command, and when the server has stopped applying commands. */
  onChange(): void
}

const COMMAND_BYTES_MAX = 16 * 1024 * 1024
/** The header by which a writer recognizes its own record. */
const WRITE_ID_HEADER = 'ottla.write.id'
const WRITE_WITHIN_MS = 60_000
const INTERRUPTED = 'The server is stopping. Check on another server whether the statement has taken effect.'

export function commandTopicOf(settings: SqlSettings): string {
  return `_confluent-ksql-${settings.get('ksql.service.id')}_command_topic`
}

/**
 * The command topic of a service. All servers write with the same transactional id, so a writer that starts fences the
 * one before it. A command therefore commits only if no other was committed since its writer read the topic to its end.
 */
export class CommandTopic implements CommandStore {
  readonly state = new CommandState()
  readonly #options: CommandTopicOptions
  readonly #topic: string
  readonly #reader: CompactedTopicReader
  readonly #mutex = new Mutex()
  #producer: Producer | undefined
  /** The write in progress. `offset` is set once the reader has applied its record. */
  #pending: { readonly id: string; offset?: number } | undefined
  #isClosed = false

  /** Creates the topic if it is missing, and replays it. */
  static async open(options: CommandTopicOptions): Promise<CommandTopic> {
    const { client, settings } = options
    const name = commandTopicOf(settings)
    const minInsync = settings.get('ksql.internal.topic.min.insync.replicas')
    const configs = {
      'cleanup.policy': 'delete',
      'retention.ms': '-1',
      'retention.bytes': '-1',
      'unclean.leader.election.enable': 'false',
      'max.message.bytes': String(COMMAND_BYTES_MAX),
      ...(minInsync !== undefined && { 'min.insync.replicas': String(minInsync) }),
    }
    const replicationFactor = settings.get('ksql.internal.topic.replicas')
    const { length } = (await ensureTopic(client, { name, partitions: 1, replicationFactor, configs })).partitions
    if (length !== 1)
      throw new ServiceError('serverError', `The command topic ${name} has ${length} partitions, but must have one.`)
    const startOffset = await client.admin.partitions.offsetAt({ topic: name, partition: 0 }, 'earliest')
    const commands = new CommandTopic(options)
    if (startOffset > 0)
      commands.#stopApplying(
        `The commands before offset ${startOffset} were deleted from ${name}. Restore the topic from a backup, or use a new ksql.service.id.`,
      )
    try {
      await commands.catchUp()
      return commands
    } catch (error) {
      await commands.close()
      throw error
    }
  }

  private constructor(options: CommandTopicOptions) {
    this.#options = options
    this.#topic = commandTopicOf(options.settings)
    this.#reader = new CompactedTopicReader(options.client, {
      topic: this.#topic,
      partitionCount: 1,
      isolationLevel: 'read_committed',
      logger: options.logger,
      apply: (record) => this.#apply(record),
      onGap: ({ detail }) => {
        this.#stopApplying(
          `The command topic ${this.#topic} was truncated or recreated: ${detail}. Restore it, and restart the server.`,
        )
        options.onChange()
        // The reader goes on, so that statements get this problem as their error.
        return 'continue'
      },
    })
  }

  catchUp(): Promise<void> {
    return this.#reader.readToEnd()
  }

  async waitFor(offset: number, timeoutMs: number): Promise<boolean> {
    return (
      offset <= this.state.lastOffset ||
      ((await this.#reader.waitForRecord(0, offset, timeoutMs)) && this.state.problem === undefined)
    )
  }

  append<T extends PreparedEntry>(prepare: () => Promise<T>): Promise<T & { readonly offset: number }> {
    return this.#mutex.runExclusive(async () => {
      const { clock, random } = this.#options.client
      const deadlineMs = clock.monotonicMs() + WRITE_WITHIN_MS
      const pending: { readonly id: string; offset?: number } = { id: Buffer.from(random.bytes(12)).toString('hex') }
      this.#pending = pending
      let prepared: T | undefined
      for (let failureCount = 0; ; failureCount++) {
        let isPreparing = false
        try {
          const producer = await this.#begin()
          // The commit of the previous attempt may have succeeded although it reported an error.
          const isWritten = pending.offset !== undefined
          isPreparing = true
          if (!isWritten) prepared = await this.#prepareOrAbort(producer, prepare)
          isPreparing = false
          if (!isWritten && prepared!.entry !== undefined)
            await this.#commit(producer, prepared!.entry, prepared!.start, pending.id)
          else if (prepared!.rows !== undefined) {
            await producer.sendInBatches(prepared!.rows.topic, prepared!.rows.records)
            await producer.commit()
          } else await producer.abort()
          return { ...prepared!, offset: pending.offset ?? this.state.lastOffset }
        } catch (error) {
          // Closing ends the reader and aborts the transaction, which fails whichever step is running.
          if (this.#isClosed) throw new ServiceError('stopping', INTERRUPTED)
          if (isPreparing) throw error
          await this.#discardProducer()
          if (!isWorthRetrying(error) || clock.monotonicMs() >= deadlineMs) throw error
          // The first failure is usually that another server has written since this one did.
          if (failureCount > 0)
            await clock.sleep(
              backoffAfter(failureCount, { backoffMs: 50, backoffMaxMs: 2000, random }) * (0.5 + random.float()),
            )
        }
      }
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#reader.close()
    await this.#discardProducer()
  }

  async #begin(): Promise<Producer> {
    const { client, settings } = this.#options
    if (this.#isClosed) throw new ServiceError('stopping', 'The server is stopping.')
    this.#producer ??= client.producer({
      transactionalId: settings.get('ksql.service.id'),
      lingerMs: 0,
      maxRequestSize: COMMAND_BYTES_MAX,
      // An open transaction of a crashed writer delays the start of the other servers for this long.
      transactionTimeoutMs: 10_000,
    })
    const producer = this.#producer
    await producer.begin()
    await this.catchUp()
    return producer
  }

  async #prepareOrAbort<T>(producer: Producer, prepare: () => Promise<T>): Promise<T> {
    try {
      const { problem } = this.state
      if (problem !== undefined) throw new ServiceError('unavailable', `The server accepts no commands. ${problem}`)
      return await prepare()
    } catch (error) {
      await producer.abort().catch(() => this.#discardProducer())
      throw error
    }
  }

  async #commit(producer: Producer, entry: LogEntry, start: StartOffsets | undefined, writeId: string): Promise<void> {
    const record = {
      partition: 0,
      key: JSON.stringify(entry.commandId),
      value: JSON.stringify(entry),
      headers: { [WRITE_ID_HEADER]: writeId },
    }
    const finish = noteIfInterrupted('command-with-start-offsets-fails', start !== undefined)
    const { offset } = await producer.send(this.#topic, record)
    // The next command gets the same query id if this one fails, so the offsets must not outlast the transaction.
    if (start !== undefined) await producer.sendOffsets(start.offsets, start.groupId)
    await producer.commit()
    finish()
    if (await this.waitFor(offset, WRITE_WITHIN_MS)) return
    throw new ServiceError(
      'behindOnCommands',
      `The command was stored at offset ${offset}, but this server has not applied it yet.`,
    )
  }

  async #discardProducer(): Promise<void> {
    const producer = this.#producer
    this.#producer = undefined
    await producer?.close({ timeoutMs: 0 })
  }

  #apply({ offset, value, headers }: ConsumedRecord): void {
    const { settings, logger, onChange } = this.#options
    const { state } = this
    if (state.problem !== undefined || state.isTerminated) return
    if (settings.get('ksql.commands.skip.offsets').includes(String(offset))) {
      logger.warn({ topic: this.#topic, offset }, 'skipping a command that is listed in ksql.commands.skip.offsets')
      return
    }
    const subject = `The command at offset ${offset} of ${this.#topic}`
    try {
      const entry = JSON.parse(Buffer.from(value ?? []).toString()) as LogEntry
      if ('originalProperties' in entry)
        this.#stopApplying(
          `${subject} was written by ksqlDB. Use another ksql.service.id, and run the statements again.`,
        )
      else if (entry.version > NEWEST_VERSION)
        this.#stopApplying(
          `${subject} has version ${entry.version}, which is from a newer release. Upgrade this server.`,
        )
      else if (!(entry.version >= 1) || typeof entry.commandId !== 'string')
        throw new TypeError('it has no version or no id')
      else state.apply(entry, offset)
    } catch (error) {
      this.#stopApplying(
        `${subject} is corrupt (${messageOf(error)}). To continue without it, add its offset to ksql.commands.skip.offsets on all servers.`,
      )
    }
    const writeId = headers.find(({ key }) => key === WRITE_ID_HEADER)?.value
    if (writeId != null && Buffer.from(writeId).toString() === this.#pending?.id) this.#pending.offset = offset
    onChange()
  }

  #stopApplying(problem: string): void {
    this.state.problem = problem
    this.#options.logger.error({ problem }, 'the server has stopped applying commands')
  }
}

function isWorthRetrying(error: unknown): boolean {
  if (error instanceof ClientError && error.kind === 'fenced') return true
  if (error instanceof ClientError && error.cause instanceof KafkaError) return isWorthRetrying(error.cause)
  if (error instanceof KafkaError && /PRODUCER|INVALID_TXN_STATE|TRANSACTION_ABORTABLE/.test(error.errorName))
    return true
  return !(error instanceof ServiceError) && recoveryOf(error) === 'retriable'
}
