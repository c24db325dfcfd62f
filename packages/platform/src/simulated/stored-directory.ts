import type { SeededRandom } from './random.ts'
import { StoredFile } from './stored-file.ts'

export type Stored = StoredFile | StoredDirectory

/**
 * One version of a directory entry: the file or directory that its name referred to at some time. `sequence` orders the
 * changes across the whole volume.
 */
interface Version {
  sequence: number
  stored: Stored | undefined
}

/**
 * A simulated directory: its current entries, and each entry's versions since the last sync. After a machine crash,
 * each entry independently takes any of those versions. A rename may therefore be applied, be undone, or lose both
 * names, but the target of a rename over an existing file is never missing.
 */
export class StoredDirectory {
  readonly kind = 'directory'
  readonly #names = new Map<string, Stored>()
  /** The versions of each entry, oldest first. The first version is the durable one. */
  readonly #versions = new Map<string, Version[]>()
  modifiedMs: number

  constructor(modifiedMs: number) {
    this.modifiedMs = modifiedMs
  }

  get(name: string): Stored | undefined {
    return this.#names.get(name)
  }

  get isEmpty(): boolean {
    return this.#names.size === 0
  }

  /** Returns the entries sorted by name, so that nothing depends on creation order. */
  entries(): [string, Stored][] {
    return [...this.#names].sort(([left], [right]) => (left < right ? -1 : 1))
  }

  set(name: string, stored: Stored | undefined, sequence: number): void {
    const versions = this.#versions.get(name) ?? [{ sequence: 0, stored: undefined }]
    versions.push({ sequence, stored })
    this.#versions.set(name, versions)
    if (stored === undefined) this.#names.delete(name)
    else this.#names.set(name, stored)
  }

  makeSafe(syncPoint: number): void {
    for (const [name, versions] of this.#versions) {
      const later = versions.findIndex(({ sequence }) => sequence > syncPoint)
      const safeIndex = (later < 0 ? versions.length : later) - 1
      this.#forgetBefore(name, versions, safeIndex)
    }
  }

  /**
   * Picks the directory entries that survive a crash. If both the old and the new name of a renamed file survive, which
   * no real crash allows, the old name is removed. `found` records the surviving name of each file across all
   * directories of the volume.
   */
  crash(
    random: SeededRandom,
    found: Map<Stored, { directory: StoredDirectory; name: string; sequence: number }>,
    isJournaled: boolean,
  ): void {
    const mode = random.pick(isJournaled ? ['nothing', 'all'] : ['nothing', 'all', 'any'])
    for (const [name, versions] of [...this.#versions].sort(([left], [right]) => (left < right ? -1 : 1))) {
      const last = versions.length - 1
      const kept = mode === 'any' ? random.integer(versions.length) : mode === 'all' ? last : 0
      versions.length = kept + 1
      const { stored } = versions[kept]!
      if (stored === undefined) this.#names.delete(name)
      else this.#names.set(name, stored)
      this.#forgetBefore(name, versions, kept)
    }
    for (const [name, stored] of this.entries()) {
      const sequence = this.#versions.get(name)![0]!.sequence
      const other = found.get(stored)
      if (other !== undefined && other.sequence > sequence) {
        this.#drop(name)
        continue
      }
      if (other !== undefined) other.directory.#drop(other.name)
      found.set(stored, { directory: this, name, sequence })
      if (other !== undefined) continue
      if (stored instanceof StoredFile) stored.crash(random)
      else stored.crash(random, found, isJournaled)
    }
  }

  #drop(name: string): void {
    this.#names.delete(name)
    this.#versions.delete(name)
  }

  #forgetBefore(name: string, versions: Version[], index: number): void {
    versions.splice(0, index)
    // Forget an entry whose removal is durable.
    if (versions.length === 1 && versions[0]!.stored === undefined) this.#versions.delete(name)
  }
}
