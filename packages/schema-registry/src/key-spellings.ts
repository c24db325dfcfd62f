import { parseFields, type TopicRecord } from './registry/records.ts'

/**
 * Tracks the bytes with which each key of a topic was written. Other registries write the same key with another `magic`,
 * in another field order or without its null fields. Compaction compares bytes, so a deleted record returns unless each
 * of its spellings gets a tombstone.
 */
export class KeySpellings {
  /** The spellings whose last record has a value, by their meaning. */
  readonly #live = new Map<string, Set<string>>()
  /** The meanings that were deleted in only some of their spellings. */
  readonly #partlyDeleted = new Set<string>()

  apply({ key, value }: TopicRecord): void {
    const meaning = normalize(key)
    const spellings = this.#live.get(meaning) ?? new Set()
    if (value === null) spellings.delete(key)
    else spellings.add(key)
    if (spellings.size === 0) this.#live.delete(meaning)
    else this.#live.set(meaning, spellings)
    if (value === null && spellings.size > 0) this.#partlyDeleted.add(meaning)
    else this.#partlyDeleted.delete(meaning)
  }

  /** Adds the tombstones that a change, or an earlier deletion, lacks. */
  complete(change: readonly TopicRecord[]): TopicRecord[] {
    const tombstones = (meaning: string) => [...(this.#live.get(meaning) ?? [])].map((key) => ({ key, value: null }))
    const others = ({ key }: TopicRecord) => tombstones(normalize(key)).filter((other) => other.key !== key)
    return [
      ...[...this.#partlyDeleted].flatMap(tombstones),
      ...change.flatMap((record) => (record.value === null ? [record, ...others(record)] : record)),
    ]
  }
}

function normalize(key: string): string {
  const fields = parseFields(key)
  if (fields === undefined) return key
  const entries = Object.entries(fields).filter(([name, value]) => name !== 'magic' && value !== null)
  return JSON.stringify(entries.sort(([one], [other]) => (one < other ? -1 : 1)))
}
