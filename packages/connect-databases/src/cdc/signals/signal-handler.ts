import type { ConnectorContext, SourcePosition } from '@ottla/connect'
import { z } from 'zod'
import type { CommonSettings } from '../events/capture-settings.ts'
import { namesTable, parseSnapshotArguments, type Signal, type SnapshotArguments } from './signal.ts'
import type { SignalChannels } from './signal-channels.ts'
import { parseStored, type SnapshotQueue } from './snapshot-queue.ts'

const blockingTables = z.array(z.object({ table: z.string(), query: z.string().optional() }))

/** The tables of a blocking snapshot, each with the query that replaces the usual one. */
export type BlockingTables = z.output<typeof blockingTables>

interface HandlerOptions {
  readonly settings: CommonSettings & { readonly 'read.only'?: boolean }
  readonly context: ConnectorContext
  readonly channels: SignalChannels
  readonly stored: SourcePosition
  /** Lists the names of the captured tables or collections, without the one for signals. */
  listTables(): Promise<string[]>
}

/** Starts, pauses and stops the snapshots that signals request, in any database. */
export class SignalHandler {
  /** The state of requested snapshots. The object is replaced whenever the state changes. */
  offsetFields: SourcePosition = {}
  hasOffsetFields = false
  /** The tables that the connector has to read before it streams on. It then calls `finishBlocking`. */
  blocking: BlockingTables
  readonly #options: HandlerOptions
  readonly #incremental: SnapshotQueue

  constructor(options: HandlerOptions, incremental: SnapshotQueue) {
    this.#options = options
    this.#incremental = incremental
    this.blocking = parseStored(blockingTables, options.stored, 'blocking_snapshot') ?? []
    this.updateFields()
  }

  /** Handles the signals from the topic and the file, and reads the next chunk of an incremental snapshot. */
  async work(): Promise<void> {
    const { channels, settings } = this.#options
    const signals = channels.take()
    const needsUpdate =
      signals.length > 0 ||
      channels.topicOffset !== this.offsetFields.signal_topic_offset ||
      channels.topicId !== this.offsetFields.signal_topic_id
    try {
      for (const signal of signals) await this.handle(signal)
    } catch (error) {
      // The connector reconnects and resumes from an offset that does not have the effect of these signals.
      channels.putBack(signals)
      throw error
    }
    // After new signals, the first chunk waits for the next call, so that an offset has the request if the chunk fails.
    if (signals.length === 0 && this.#incremental.needsChunk && !settings['read.only'])
      await this.#incremental.readChunk()
    else if (!needsUpdate) return
    this.updateFields()
  }

  finishBlocking(): void {
    this.blocking = []
    this.updateFields()
  }

  updateFields(): SourcePosition {
    const { topicOffset, topicId } = this.#options.channels
    this.offsetFields = {
      ...this.#incremental.offsetFields(),
      ...(this.blocking.length > 0 && { blocking_snapshot: JSON.stringify(this.blocking) }),
      ...(topicOffset !== undefined && { signal_topic_offset: topicOffset }),
      ...(topicId !== undefined && { signal_topic_id: topicId }),
    }
    this.hasOffsetFields = Object.keys(this.offsetFields).length > 0
    return this.offsetFields
  }

  /** An invalid signal is logged and ignored, because it stays in the log and would otherwise stop the task for good. */
  async handle(signal: Signal): Promise<void> {
    const { id, type, data } = signal
    const { logger } = this.#options.context
    const problem = await this.#apply(signal)
    if (problem === undefined) logger.info({ id, type, data }, 'received a signal')
    else logger.warn({ id, type, problem }, 'ignored a signal')
  }

  /** Returns the reason if the signal cannot be followed. */
  async #apply(signal: Signal): Promise<string | undefined> {
    const { type } = signal
    if (type === 'log') return undefined
    if (type === 'pause-snapshot' || type === 'resume-snapshot') {
      if (!('incremental_snapshot_collections' in this.#incremental.offsetFields())) return 'no snapshot is running'
      this.#incremental.setPaused(type === 'pause-snapshot')
      return undefined
    }
    if (type !== 'execute-snapshot' && type !== 'stop-snapshot') return 'its type is unknown'
    const given = parseSnapshotArguments(signal)
    if (typeof given === 'string') return given
    if (type === 'execute-snapshot') return this.#execute(signal.id, given)
    const entries = given['data-collections']
    this.#incremental.stop((table) => entries.length === 0 || entries.some((entry) => namesTable(entry, table)))
    return undefined
  }

  async #execute(id: string, given: SnapshotArguments): Promise<string | undefined> {
    const { settings, listTables } = this.#options
    const all = await listTables()
    const tables = new Set(given['data-collections'].flatMap((entry) => all.filter((name) => namesTable(entry, name))))
    if (tables.size === 0) return 'data-collections names no captured table'
    if (given.type === 'incremental' && settings['signal.data.collection'] === '' && !settings['read.only'])
      return 'an incremental snapshot needs signal.data.collection'
    for (const table of tables) {
      const filter = given['additional-conditions'].find((one) => namesTable(one['data-collection'], table))?.filter
      if (given.type === 'blocking') this.blocking = [...this.blocking, { table, query: filter }]
      else this.#incremental.add(table, given['additional-condition'] || filter || null, given['surrogate-key'] || null)
    }
    if (given.type === 'incremental') this.#incremental.announce(id)
    return undefined
  }
}
