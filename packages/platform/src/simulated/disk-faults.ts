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

  readonly #hangs = new Map<Pick<DiskFault, 'operations' | 'path'>, (() => void)[]>()

  constructor(random: SeededRandom) {
    this.#random = random
  }

  get isAnyActive(): boolean {
    return this.#active.size > 0 || this.#hangs.size > 0
  }

  /** Activates a fault and returns a function that deactivates it. */
  add(fault: DiskFault): () => void {
    const entry = { fault, leftCount: fault.times ?? Number.POSITIVE_INFINITY }
    this.#active.add(entry)
    return () => this.#active.delete(entry)
  }

  /** Makes the matching operations wait, and returns the function that lets them take effect. */
  hang(where: Pick<DiskFault, 'operations' | 'path'>): () => void {
    const waiting: (() => void)[] = []
    this.#hangs.set(where, waiting)
    return () => {
      this.#hangs.delete(where)
      for (const resume of waiting.splice(0)) resume()
    }
  }

  /** Starts an operation, after any hang that applies to it. */
  afterHang<Result>(operation: DiskOperation, path: string, start: () => Promise<Result>): Promise<Result> {
    for (const [where, waiting] of this.#hangs) {
      if (matches(where, operation, path)) return new Promise<void>((resume) => waiting.push(resume)).then(start)
    }
    return start()
  }

  clear(): void {
    this.#active.clear()
  }

  /** Returns the error kind to inject into this operation, if any. */
  strike(operation: DiskOperation, path: string): DiskErrorKind | undefined {
    for (const entry of this.#active) {
      const { fault } = entry
      if (!matches(fault, operation, path)) continue
      if (!this.#random.chance(fault.probability ?? 1)) continue
      entry.leftCount -= 1
      if (entry.leftCount <= 0) this.#active.delete(entry)
      return fault.kind
    }
    return undefined
  }
}

function matches(where: Pick<DiskFault, 'operations' | 'path'>, operation: DiskOperation, path: string): boolean {
  return where.operations?.includes(operation) !== false && where.path?.test(path) !== false
}
