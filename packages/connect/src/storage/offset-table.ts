import { parseExactJson, stringifyExactJson } from '@ottla/java-compat/json'
import type { PlaceOffset } from '../define/connector.ts'
import type { SourcePosition } from '../record.ts'
import type { TextRecord } from './record-log.ts'

/** Returns a canonical string for a source partition, independent of the order of its fields. */
export function partitionId(partition: SourcePosition): string {
  return stringifyExactJson(partition, { isSorted: true })
}

/**
 * Source offsets, built from records with the key `["connector",{partition}]`.
 *
 * A Java connector writes a partition's fields in the order of its hash map. This table finds a partition in any field
 * order, and keeps writing under the keys that it has read. That way compaction works, and a Java worker still finds
 * the offset.
 */
export class OffsetTable {
  readonly #connectors = new Map<string, Map<string, TextRecord>>()
  /** The keys that have a value in the topic, by connector and source partition. Each must be overwritten or deleted. */
  readonly #spellings = new Map<string, Set<string>>()
  #watcher: { readonly connector: string; readonly listener: (change: PlaceOffset) => void } | undefined

  /** Calls the listener for a connector's offsets, and then for each change of them. A table has one listener. */
  watch(connector: string, listener: (change: PlaceOffset) => void): void {
    this.#watcher = { connector, listener }
    for (const offset of this.all(connector)) listener(offset)
  }

  /** Applies an offset record. Throws if it is invalid. */
  apply(record: TextRecord): void {
    const { connector, partition, offset } = decodeOffsetRecord(record)
    const records = this.#connectors.get(connector) ?? new Map<string, TextRecord>()
    this.#connectors.set(connector, records)
    const id = partitionId(partition)
    const keys = this.#spellings.get(`${connector} ${id}`) ?? new Set()
    if (offset === null) keys.delete(record.key)
    else keys.add(record.key)
    if (keys.size === 0) this.#spellings.delete(`${connector} ${id}`)
    else this.#spellings.set(`${connector} ${id}`, keys)
    if (offset !== null) records.set(id, record)
    // Ignore a tombstone if its key lists the source partition's fields in a different order than the stored record's
    // key. Such a tombstone belongs to an earlier use of that source partition, and may be read late.
    else if (records.get(id)?.key === record.key) records.delete(id)
    if (connector === this.#watcher?.connector) this.#watcher.listener({ partition, offset })
  }

  get(connector: string, partition: SourcePosition): SourcePosition | null {
    const record = this.#find(connector, partition)
    return record === undefined ? null : decodeOffsetRecord(record).offset
  }

  isRestored(connector: string, partition: SourcePosition): boolean {
    return this.#find(connector, partition)?.isRestored === true
  }

  all(connector: string): PlaceOffset[] {
    const records = [...(this.#connectors.get(connector)?.values() ?? [])]
    return records.map(decodeOffsetRecord).map(({ partition, offset }) => ({ partition, offset }))
  }

  records(): TextRecord[] {
    return [...this.#connectors.values()].flatMap((records) => [...records.values()])
  }

  encode(connector: string, offsets: readonly PlaceOffset[]): TextRecord[] {
    return offsets.flatMap(({ partition, offset }) => {
      const keys = this.#spellings.get(`${connector} ${partitionId(partition)}`) ?? [
        stringifyExactJson([connector, partition]),
      ]
      return [...keys].map((key) => ({ key, value: offset && stringifyExactJson(offset) }))
    })
  }

  #find(connector: string, partition: SourcePosition): TextRecord | undefined {
    return this.#connectors.get(connector)?.get(partitionId(partition))
  }
}

export function decodeOffsetRecord({ key, value }: TextRecord): PlaceOffset & { readonly connector: string } {
  const [connector, partition] = parseExactJson(key) as readonly unknown[]
  const offset = parseExactJson(value ?? 'null')
  if (typeof connector !== 'string' || typeof partition !== 'object' || typeof offset !== 'object') {
    throw new SyntaxError(`${key} is not a valid source offset`)
  }
  return { connector, partition: partition as SourcePosition, offset: offset as SourcePosition | null }
}
