import { allocate } from './allocate.ts'
import type { SeededRandom } from './random.ts'
import { SparseBytes } from './sparse-bytes.ts'

/** The unit that a disk writes atomically. */
const SECTOR_BYTES = 512

type Change = { sequence: number } & (
  | { kind: 'write'; position: number; bytes: Uint8Array }
  | { kind: 'truncate'; sizeBytes: number }
)

/**
 * A simulated file: its current content, its durable content, and the unsynced changes between them.
 *
 * After a machine crash:
 * - The length is that after some prefix of the unsynced changes.
 * - Each sector independently has some prefix of its writes. A write may be torn, and a later write may survive without
 *   an earlier one.
 * - A truncation is a barrier, as in real file systems: if it is lost, so is everything written after it.
 */
export class StoredFile {
  readonly kind = 'file'
  modifiedMs: number
  #content = new SparseBytes()
  #safe = new SparseBytes()
  #changes: Change[] = []
  #sequence = 0

  constructor(modifiedMs: number) {
    this.modifiedMs = modifiedMs
  }

  get sizeBytes(): number {
    return this.#content.sizeBytes
  }

  get allocatedBytes(): number {
    return this.#content.allocatedBytes
  }

  fittingBytes(position: number, length: number, usableBytes: number): number {
    return this.#content.fittingBytes(position, length, usableBytes)
  }

  read(target: Uint8Array, position: number): number {
    return this.#content.read(target, position)
  }

  /** Writes a copy of `bytes` at `position`. */
  write(bytes: Uint8Array, position: number): void {
    if (bytes.length === 0) return
    this.#sequence += 1
    const copy = allocate(bytes.length)
    copy.set(bytes)
    this.#apply({ sequence: this.#sequence, kind: 'write', position, bytes: copy })
  }

  truncate(sizeBytes: number): void {
    this.#sequence += 1
    this.#apply({ sequence: this.#sequence, kind: 'truncate', sizeBytes })
  }

  /** A marker for all changes so far, to pass to `makeSafe` when a sync completes. */
  get syncPoint(): number {
    return this.#sequence
  }

  makeSafe(syncPoint: number): void {
    for (const change of this.#takeChanges(syncPoint)) applyTo(this.#safe, change)
  }

  /**
   * Simulates a failed write-back on Linux, which marks the pages clean. Readers still see the data, no later sync
   * retries it, and a crash loses it.
   */
  forgetToMakeSafe(syncPoint: number): void {
    this.#takeChanges(syncPoint)
  }

  /** Flips a bit in both the current and the durable content, so that a crash does not undo it. */
  flipBit(position: number, bit: number): void {
    this.#content.flipBit(position, bit)
    if (position < this.#safe.sizeBytes) this.#safe.flipBit(position, bit)
  }

  crash(random: SeededRandom): void {
    const changes = this.#changes
    // Three equally likely outcomes: all unsynced changes are lost, all survive, or a random subset survives.
    const mode = random.pick(['nothing', 'all', 'any'] as const)
    const choose = (count: number) => (mode === 'any' ? random.integer(count + 1) : mode === 'all' ? count : 0)

    const metadataCount = choose(changes.length)
    const barrier = changes.findIndex((change, index) => index >= metadataCount && change.kind === 'truncate')
    const dataCount = barrier < 0 ? changes.length : barrier
    const sizeAfter = sizesAfter(this.#safe.sizeBytes, changes)[metadataCount]!
    const countBySector = new Map<number, number>()

    for (const [index, change] of changes.slice(0, dataCount).entries()) {
      if (change.kind === 'truncate') {
        if (index < metadataCount) this.#safe.truncate(change.sizeBytes)
        continue
      }
      for (const part of sectorsOf(change.position, change.bytes)) {
        let count = countBySector.get(part.sector)
        if (count === undefined) {
          count = choose(dataCount)
          countBySector.set(part.sector, count)
        }
        if (index < count) this.#safe.write(part.bytes, part.position)
      }
    }
    this.#safe.truncate(sizeAfter)
    this.#content = this.#safe.copy()
    this.#changes = []
  }

  #apply(change: Change): void {
    applyTo(this.#content, change)
    this.#changes.push(change)
  }

  #takeChanges(syncPoint: number): Change[] {
    const firstLater = this.#changes.findIndex((change) => change.sequence > syncPoint)
    return this.#changes.splice(0, firstLater < 0 ? this.#changes.length : firstLater)
  }
}

function applyTo(target: SparseBytes, change: Change): void {
  if (change.kind === 'write') target.write(change.bytes, change.position)
  else target.truncate(change.sizeBytes)
}

/** Returns the file's length before the first change and after each change. */
function sizesAfter(startBytes: number, changes: readonly Change[]): number[] {
  const sizes = [startBytes]
  for (const change of changes) {
    const before = sizes[sizes.length - 1]!
    sizes.push(change.kind === 'truncate' ? change.sizeBytes : Math.max(before, change.position + change.bytes.length))
  }
  return sizes
}

function* sectorsOf(
  position: number,
  bytes: Uint8Array,
): IterableIterator<{ sector: number; position: number; bytes: Uint8Array }> {
  let done = 0
  while (done < bytes.length) {
    const start = position + done
    const sector = Math.floor(start / SECTOR_BYTES)
    const count = Math.min((sector + 1) * SECTOR_BYTES - start, bytes.length - done)
    yield { sector, position: start, bytes: bytes.subarray(done, done + count) }
    done += count
  }
}
