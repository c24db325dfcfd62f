import { parseExactJson, stringifyExactJson } from '@ottla/java-compat/json'
import { Mutex } from '@ottla/platform'
import type { PlaceOffset } from '../define/connector.ts'
import type { SourcePosition } from '../record.ts'
import { OffsetTable } from './offset-table.ts'
import type { OpenLog, RecordLog, TextRecord } from './record-log.ts'

/** The name under which workers keep their own notes in the store. No connector can have it. */
export const WORKER_NOTES = ''

/** Stores source offsets by connector and source partition. */
export interface OffsetStore {
  /** Returns a source partition's offset, or null if none is stored. */
  get(connector: string, partition: SourcePosition): Promise<SourcePosition | null>
  /** Stores offsets. A null offset deletes the partition's entry. */
  put(connector: string, offsets: readonly PlaceOffset[]): Promise<void>
  /** Returns all stored offsets of a connector. */
  all(connector: string): Promise<readonly PlaceOffset[]>
}

/** An offset store that serializes all offsets to one JSON string, which the `save` callback persists. */
export class TextOffsetStore implements OffsetStore {
  readonly table = new OffsetTable()
  readonly #save: (text: string) => Promise<void>
  readonly #saves = new Mutex()

  /** `text` is the string last passed to `save`, or empty for a new store. */
  constructor(text: string, save: (text: string) => Promise<void>) {
    const stored = parseExactJson(text.trim() || '{}') as object
    for (const [key, offset] of Object.entries(stored)) this.table.apply({ key, value: stringifyExactJson(offset) })
    this.#save = save
  }

  /** Returns a source partition's offset, or null if none is stored. */
  async get(connector: string, partition: SourcePosition): Promise<SourcePosition | null> {
    return this.table.get(connector, partition)
  }

  /**
   * Offsets become visible only after they are saved, because a source may discard its data up to the offset that it
   * reads.
   */
  put(connector: string, offsets: readonly PlaceOffset[]): Promise<void> {
    return this.#saves.runExclusive(async () => {
      const changes = this.table.encode(connector, offsets)
      await this.#save(offsetsText([...this.table.records(), ...changes]))
      for (const record of changes) this.table.apply(record)
    })
  }

  /** Returns all stored offsets of a connector. */
  async all(connector: string): Promise<readonly PlaceOffset[]> {
    return this.table.all(connector)
  }
}

/** Serializes records as one JSON object with the latest value of each key. */
export function offsetsText(records: readonly TextRecord[]): string {
  const latest = [...new Map(records.map(({ key, value }) => [key, value]))].filter(([, value]) => value !== null)
  return `{\n${latest.map(([key, value]) => `  ${JSON.stringify(key)}: ${value}`).join(',\n')}\n}\n`
}

/** An offset store backed by a topic. Each read first catches up with other workers' writes. */
export class TopicOffsetStore implements OffsetStore {
  readonly topic: string
  readonly table = new OffsetTable()
  readonly log: RecordLog

  constructor(topic: string, openLog: OpenLog) {
    this.topic = topic
    this.log = openLog((record) => this.table.apply(record))
  }

  async get(connector: string, partition: SourcePosition): Promise<SourcePosition | null> {
    await this.log.readToEnd()
    return this.table.get(connector, partition)
  }

  put(connector: string, offsets: readonly PlaceOffset[]): Promise<void> {
    return this.log.write(this.table.encode(connector, offsets))
  }

  async all(connector: string): Promise<readonly PlaceOffset[]> {
    await this.log.readToEnd()
    return this.table.all(connector)
  }
}
