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
 * order, and keeps writing under the key that it first read. That way compaction works, and a Java worker still finds
 * the offset.
 */
export class OffsetTable {
  readonly #connectors = new Map<string, Map<string, TextRecord>>()

  /** Applies an offset record. Throws if it is invalid. */
  apply(record: TextRecord): void {
    const { connector, partition, offset } = decodeOffsetRecord(record)
    const records = this.#connectors.get(connector) ?? new Map<string, TextRecord>()
    this.#connectors.set(connector, records)
    const id = partitionId(partition)
    if (offset !== null) records.set(id, record)
    // Ignore a tombstone if its key lists the source partition's fields in a different order than the stored record's
    // key. Such a tombstone belongs to an earlier use of that source partition, and may be read late.
    else if (records.get(id)?.key === record.key) records.delete(id)
  }

  get(connector: string, partition: SourcePosition): SourcePosition | null {
    const record = this.#find(connector, partition)
    return record === undefined ? null : decodeOffsetRecord(record).offset
  }

  all(connector: string): PlaceOffset[] {
    const records = [...(this.#connectors.get(connector)?.values() ?? [])]
    return records.map(decodeOffsetRecord).map(({ partition, offset }) => ({ partition, offset }))
  }

  records(): TextRecord[] {
    return [...this.#connectors.values()].flatMap((records) => [...records.values()])
  }

  encode(connector: string, offsets: readonly PlaceOffset[]): TextRecord[] {
    return offsets.map(({ partition, offset }) => ({
      key: this.#find(connector, partition)?.key ?? stringifyExactJson([connector, partition]),
      value: offset && stringifyExactJson(offset),
    }))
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
