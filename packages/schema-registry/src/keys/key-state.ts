import type { DataEncryptionKey, KeyEncryptionKey } from '@ottla/serdes/schemas'
import type { TopicRecord } from '../registry/records.ts'
import type { KeyPlace } from './key.ts'
import { readKeyRecord } from './key-records.ts'

/** The KEKs and DEKs, built from the records of the keys topic. */
export class KeyState {
  readonly #keks = new Map<string, KeyEncryptionKey>()
  /** DEKs, keyed by KEK name, then by subject and algorithm, then by version. */
  readonly #deks = new Map<string, Map<string, Map<number, DataEncryptionKey>>>()

  apply(record: TopicRecord): string | undefined {
    const entry = readKeyRecord(record)
    if (entry === undefined) return 'it is not a key that this registry knows'
    if (entry.type === 'KEK') {
      if (entry.kek === null) this.#keks.delete(entry.name)
      else this.#keks.set(entry.name, entry.kek)
    } else if (entry.dek === null) this.#remove(entry.place, entry.version)
    else this.#add(entry.dek)
    return undefined
  }

  /** Returns all KEKs, sorted by name. */
  keks(): readonly KeyEncryptionKey[] {
    return [...this.#keks.values()].sort(({ name: one }, { name: other }) => (one < other ? -1 : 1))
  }

  kek(name: string): KeyEncryptionKey | undefined {
    return this.#keks.get(name)
  }

  deksOf(kekName: string): readonly DataEncryptionKey[] {
    return [...(this.#deks.get(kekName)?.values() ?? [])].flatMap((versions) => [...versions.values()])
  }

  /** Returns all versions of a DEK in ascending order, including soft-deleted ones. */
  versionsOf(place: KeyPlace): readonly DataEncryptionKey[] {
    const versions = this.#deks.get(place.kekName)?.get(idOf(place))
    return [...(versions?.values() ?? [])].sort((one, other) => one.version - other.version)
  }

  dek(place: KeyPlace, version: number): DataEncryptionKey | undefined {
    return this.#deks.get(place.kekName)?.get(idOf(place))?.get(version)
  }

  #add(dek: DataEncryptionKey): void {
    const places = this.#deks.get(dek.kekName) ?? new Map<string, Map<number, DataEncryptionKey>>()
    const versions = places.get(idOf(dek)) ?? new Map<number, DataEncryptionKey>()
    this.#deks.set(dek.kekName, places.set(idOf(dek), versions.set(dek.version, dek)))
  }

  #remove(place: KeyPlace, version: number): void {
    const places = this.#deks.get(place.kekName)
    const versions = places?.get(idOf(place))
    versions?.delete(version)
    if (versions?.size === 0) places?.delete(idOf(place))
    if (places?.size === 0) this.#deks.delete(place.kekName)
  }
}

function idOf({ algorithm, subject }: KeyPlace): string {
  return `${algorithm} ${subject}`
}
