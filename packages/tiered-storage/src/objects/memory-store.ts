import type { Clock } from '@ottla/platform'
import { missingObject } from '../errors.ts'
import {
  type ByteRange,
  concatenate,
  type ObjectContent,
  type ObjectEntry,
  type ObjectStore,
  piecesOf,
} from './object-store.ts'

/** An object store in memory, for tests and the simulator. */
export class MemoryObjectStore implements ObjectStore {
  readonly location = 'memory'
  /** The objects by key. A test may inspect or damage them. */
  readonly objects = new Map<string, { bytes: Uint8Array; modifiedMs: number }>()
  readonly #clock: Pick<Clock, 'now'> | undefined

  constructor(clock?: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  async put(key: string, content: ObjectContent, signal?: AbortSignal): Promise<void> {
    const pieces: Uint8Array[] = []
    for await (const piece of piecesOf(content)) pieces.push(new Uint8Array(piece))
    signal?.throwIfAborted()
    this.objects.set(key, { bytes: concatenate(pieces), modifiedMs: this.#clock?.now() ?? 0 })
  }

  async create(key: string, bytes: Uint8Array): Promise<boolean> {
    if (this.objects.has(key)) return false
    this.objects.set(key, { bytes: new Uint8Array(bytes), modifiedMs: this.#clock?.now() ?? 0 })
    return true
  }

  async get(key: string, range?: ByteRange): Promise<Uint8Array> {
    const bytes = this.objects.get(key)?.bytes
    if (bytes === undefined) throw missingObject(key)
    const found = range === undefined ? bytes : bytes.subarray(range.position, range.position + range.sizeBytes)
    const target = range?.target ?? new Uint8Array(found.length)
    target.set(found)
    return target.subarray(0, found.length)
  }

  async delete(key: string): Promise<void> {
    this.objects.delete(key)
  }

  async *list(prefix: string): AsyncGenerator<ObjectEntry> {
    for (const [key, { bytes, modifiedMs }] of [...this.objects]) {
      if (key.startsWith(prefix)) yield { key, sizeBytes: bytes.length, modifiedMs }
    }
  }
}
