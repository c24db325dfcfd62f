import { parseExactJson, stringifyExactJson } from '@ottla/java-compat/json'
import { Lane } from '@ottla/platform'
import type { PlaceOffset } from '../define/connector.ts'
import type { SourcePosition } from '../record.ts'
import { OffsetTable } from './offset-table.ts'
import type { OpenLog, RecordLog, TextRecord } from './record-log.ts'

/** The offsets of sources, by connector and source partition. */
export interface OffsetStore {
  get(connector: string, partition: SourcePosition): Promise<SourcePosition | null>
  /** A null offset removes its partition. */
  put(connector: string, offsets: readonly PlaceOffset[]): Promise<void>
  all(connector: string): Promise<readonly PlaceOffset[]>
}

/** Keeps offsets as text, which `save` puts somewhere safe. */
export class TextOffsetStore implements OffsetStore {
  readonly #table = new OffsetTable()
  readonly #save: (text: string) => Promise<void>
  readonly #saves = new Lane()

  /** `text` is what `save` was given last; empty at first. */
  constructor(text: string, save: (text: string) => Promise<void>) {
    const stored = parseExactJson(text.trim() || '{}') as object
    for (const [key, offset] of Object.entries(stored)) this.#table.apply({ key, value: stringifyExactJson(offset) })
    this.#save = save
  }

  async get(connector: string, partition: SourcePosition): Promise<SourcePosition | null> {
    return this.#table.get(connector, partition)
  }

  /** An offset is visible only once it is saved: a source may discard its data up to the offset that it reads here. */
  put(connector: string, offsets: readonly PlaceOffset[]): Promise<void> {
    return this.#saves.runExclusive(async () => {
      const changes = this.#table.encode(connector, offsets)
      await this.#save(offsetsText([...this.#table.records(), ...changes]))
      for (const record of changes) this.#table.apply(record)
    })
  }

  async all(connector: string): Promise<readonly PlaceOffset[]> {
    return this.#table.all(connector)
  }
}

/** One JSON object with the last value of each key. */
export function offsetsText(records: readonly TextRecord[]): string {
  const latest = [...new Map(records.map(({ key, value }) => [key, value]))].filter(([, value]) => value !== null)
  return `{\n${latest.map(([key, value]) => `  ${JSON.stringify(key)}: ${value}`).join(',\n')}\n}\n`
}

/** Keeps offsets in a topic. Each read first catches up with what other workers have written. */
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
