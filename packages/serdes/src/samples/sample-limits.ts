const DEPTH_MAX = 30
const TYPES_MAX = 5_000

export const SAMPLE_UUID = '00000000-0000-4000-8000-000000000000'

/** Keeps a sample finite and small, although types may be recursive and may expand exponentially. */
export class SampleLimits {
  readonly #open = new Set<unknown>()
  #count = 0

  /** Returns `undefined` instead of calling `build` if the type is being built already, or if a limit is reached. */
  enter<T>(type: unknown, build: () => T): T | undefined {
    if (this.#open.has(type) || this.#open.size >= DEPTH_MAX || this.#count >= TYPES_MAX) return undefined
    this.#count += 1
    this.#open.add(type)
    const sample = build()
    this.#open.delete(type)
    return sample
  }
}
