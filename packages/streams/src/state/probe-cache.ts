import type { RowKey } from './rows/rows.ts'

const BYTES_MAX = 512 * 1024
/** The heap that a probe or an entry needs beyond its serialized bytes. */
const OVERHEAD_BYTES = 200

/** Remembers the recent lookups in one side of a join. Many records of the other side usually look up the same key. */
export class ProbeCache<P extends { readonly entries: readonly { readonly sizeBytes: number }[] }> {
  readonly #probes = new Map<RowKey, P>()
  #bytes = 0

  get(key: RowKey): P | undefined {
    return this.#probes.get(key)
  }

  set(key: RowKey, probe: P): void {
    const bytes = probe.entries.reduce(
      (sum, { sizeBytes }) => sum + sizeBytes + OVERHEAD_BYTES,
      key.length + OVERHEAD_BYTES,
    )
    if (this.#bytes + bytes > BYTES_MAX) this.clear()
    if (bytes > BYTES_MAX) return
    this.#bytes += bytes
    this.#probes.set(key, probe)
  }

  delete(key: RowKey): void {
    if (this.#bytes > 0) this.#probes.delete(key)
  }

  clear(): void {
    if (this.#bytes > 0) this.#probes.clear()
    this.#bytes = 0
  }
}
