import type { DiskErrorKind } from '../disk/disk.ts'
import type { SeededRandom } from './random.ts'

export type DiskOperation =
  | 'open'
  | 'read'
  | 'write'
  | 'sync'
  | 'truncate'
  | 'stat'
  | 'list'
  | 'make directory'
  | 'rename'
  | 'remove'
  | 'sync directory'
  | 'space'

export interface DiskFault {
  /** The operations that fail; all by default. */
  operations?: readonly DiskOperation[]
  /** The paths whose operations fail; all by default. */
  path?: RegExp
  kind: DiskErrorKind
  /** The probability that a matching operation fails; 1 by default. */
  probability?: number
  /** The maximum number of failures. */
  times?: number
}

/** Latency ranges of disk operations, in milliseconds. Each latency is drawn uniformly from its range. */
export interface DiskLatency {
  read: readonly [number, number]
  write: readonly [number, number]
  sync: readonly [number, number]
  /** Metadata operations: open, rename, remove, list and stat. */
  name: readonly [number, number]
  /** The probability that an operation stalls, as during an SSD's garbage collection. */
  stallProbability: number
  stall: readonly [number, number]
}

/** A fast local drive. */
export const ssdLatency: DiskLatency = {
  read: [0.01, 0.1],
  write: [0.01, 0.1],
  sync: [0.2, 4],
  name: [0.01, 0.2],
  stallProbability: 0.001,
  stall: [5, 200],
}

/** The active injected faults of one disk. */
export class DiskFaults {
  readonly #random: SeededRandom
  readonly #active = new Set<{ fault: DiskFault; leftCount: number }>()

  constructor(random: SeededRandom) {
    this.#random = random
  }

  get isAnyActive(): boolean {
    return this.#active.size > 0
  }

  /** Activates a fault and returns a function that deactivates it. */
  add(fault: DiskFault): () => void {
    const entry = { fault, leftCount: fault.times ?? Number.POSITIVE_INFINITY }
    this.#active.add(entry)
    return () => this.#active.delete(entry)
  }

  clear(): void {
    this.#active.clear()
  }

  /** Returns the error kind to inject into this operation, if any. */
  strike(operation: DiskOperation, path: string): DiskErrorKind | undefined {
    for (const entry of this.#active) {
      const { fault } = entry
      if (fault.operations !== undefined && !fault.operations.includes(operation)) continue
      if (fault.path !== undefined && !fault.path.test(path)) continue
      if (!this.#random.chance(fault.probability ?? 1)) continue
      entry.leftCount -= 1
      if (entry.leftCount <= 0) this.#active.delete(entry)
      return fault.kind
    }
    return undefined
  }
}
