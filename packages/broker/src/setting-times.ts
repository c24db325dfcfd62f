import { ConfigResourceType, configKey, type MetadataPublisher, type MetadataRecord } from '@ottla/metadata'
import { decodeBatches, type ReadableMetadataLog } from '@ottla/metadata/log'
import { AssertionError, type Clock, endsWithin, inTurns, type Logger } from '@ottla/platform'
import type { ConfigRecord } from '@ottla/protocol/records'

export interface SettingTimesOptions {
  readonly log: Pick<ReadableMetadataLog, 'startOffset' | 'read'>
  readonly metadata: Pick<MetadataPublisher, 'image'>
  readonly clock: Clock
  readonly logger: Logger
}

export interface SettingTime {
  readonly timeMs: number
  /**
   * False if the value was set before the oldest record in the metadata log. `timeMs` is then the time of that record.
   */
  readonly isExact: boolean
}

type Changes = Map<string, Map<string, { readonly value: string; readonly timeMs: number }>>

/**
 * The longest time that a request waits while a large metadata log is read. The read continues afterwards, so that a
 * later request gets the change times of the settings.
 */
const WAIT_MAX_MS = 2_000

/**
 * Finds when dynamic settings got their current values, from the record timestamps in the metadata log. Snapshots have
 * no such timestamps. The log is read on first use, and incrementally after that.
 */
export class SettingTimes {
  readonly #options: SettingTimesOptions
  /** The last change of each setting, by `configKey` and setting name. */
  #changes: Changes = new Map()
  /** The records of an open metadata transaction, which take effect when it ends. */
  #transaction: MetadataRecord[] | undefined
  #nextOffset = 0
  /** The timestamp of the first batch that was read, if the log does not start at offset 0. */
  #startMs: number | undefined
  #reading: Promise<boolean> | undefined

  constructor(options: SettingTimesOptions) {
    this.#options = options
  }

  /** Reads the log up to the published metadata offset. Returns false if that fails or takes too long. */
  async catchUp(): Promise<boolean> {
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined
    })
    const reading = this.#reading
    return (await endsWithin(this.#options.clock, WAIT_MAX_MS, reading)) && reading
  }

  /**
   * Returns when a setting was changed, or `undefined` if it is not in the metadata or is newer than the last
   * `catchUp`.
   */
  of(resourceType: number, resourceName: string, name: string): SettingTime | undefined {
    const key = configKey(resourceType, resourceName)
    const { image } = this.#options.metadata
    const value = image.configs.get(key)?.get(name)
    if (value === undefined) return undefined
    const change = this.#changes.get(key)?.get(name)
    if (change?.value === value) return { timeMs: change.timeMs, isExact: true }
    if (change !== undefined || this.#startMs === undefined || image.offset >= this.#nextOffset) return undefined
    return { timeMs: this.#startMs, isExact: false }
  }

  async #read(): Promise<boolean> {
    const { metadata, logger } = this.#options
    try {
      while (this.#nextOffset <= metadata.image.offset) if (!(await this.#readUpTo(metadata.image.offset))) break
      // Drop the settings of deleted topics, which the deletion record does not list.
      for (const key of this.#changes.keys()) if (!metadata.image.configs.has(key)) this.#changes.delete(key)
      return true
    } catch (error) {
      if (error instanceof AssertionError) throw error
      logger.warn({ error }, 'cannot read from the metadata log when the settings last changed')
      return false
    }
  }

  /** Reads up to `lastOffset`, because later records may be uncommitted. Returns whether any records were read. */
  async #readUpTo(lastOffset: number): Promise<boolean> {
    const { log, clock } = this.#options
    let isAfterGap = this.#nextOffset < log.startOffset
    const from = Math.max(this.#nextOffset, log.startOffset)
    if (isAfterGap) [this.#changes, this.#transaction, this.#startMs] = [new Map(), undefined, undefined]
    for await (const bytes of log.read(from)) {
      await inTurns(clock, decodeBatches(bytes), ({ position, records }) => {
        if (position.offset < from || position.offset > lastOffset) return
        if (isAfterGap) this.#startMs = position.timestampMs
        isAfterGap = false
        for (const record of records) this.#note(record, position.timestampMs)
        this.#nextOffset = position.offset + 1
      })
      if (this.#nextOffset > lastOffset) break
    }
    return this.#nextOffset > from
  }

  #note(record: MetadataRecord, timeMs: number): void {
    const { kind } = record
    if (kind === 'beginTransaction') this.#transaction = []
    else if (kind === 'endTransaction' || kind === 'abortTransaction') {
      const records = kind === 'endTransaction' ? (this.#transaction ?? []) : []
      this.#transaction = undefined
      for (const kept of records) this.#note(kept, timeMs)
    } else if (kind !== 'config' && kind !== 'topic') return
    else if (this.#transaction !== undefined) this.#transaction.push(record)
    // A recreated topic inherits no settings from its predecessor.
    else if (kind === 'topic') this.#changes.delete(configKey(ConfigResourceType.TOPIC, record.value.name))
    else this.#noteValue(record.value, timeMs)
  }

  #noteValue({ resourceType, resourceName, name, value }: ConfigRecord, timeMs: number): void {
    const key = configKey(resourceType, resourceName)
    const changes = this.#changes.get(key) ?? new Map()
    if (value === null) changes.delete(name)
    else if (changes.get(name)?.value !== value) changes.set(name, { value, timeMs })
    if (changes.size > 0) this.#changes.set(key, changes)
    else this.#changes.delete(key)
  }
}
