import type { FetchInterrupt } from './replicas.ts'

/** Starts to watch a partition. Returns the function that stops it, or undefined if the partition is not idle. */
export type WatchIdle = (onChange: () => void) => (() => void) | undefined

/**
 * Lets the fetches of a follower's session skip idle partitions. A skipped partition is watched exactly as if a fetch
 * were waiting on it. Some changes notify nobody, such as retention, so a regular sweep still reads all partitions.
 */
export class IdlePartitions<P> {
  /** The partitions that every fetch reads, in read order, each with the number of sweeps before its last change. */
  readonly #active = new Map<P, number>()
  readonly #unwatchers = new Map<P, () => void>()
  #interrupt: FetchInterrupt = { isDue: false, onDue: undefined }
  #hasChange = false
  #sweepCount = 0
  #sweptMs = Number.NEGATIVE_INFINITY

  constructor(partitions: Iterable<P>) {
    for (const partition of partitions) this.#active.set(partition, -1)
  }

  /** Begins a fetch. It has no `partitions` if it must sweep. */
  select(nowMs: number, sweepMs: number): { partitions?: P[]; interrupt: FetchInterrupt } {
    // The first fetch that reads a changed partition does not wait, because the change may have no records.
    const interrupt = { isDue: this.#hasChange, onDue: undefined }
    this.#interrupt = interrupt
    this.#hasChange = false
    if (this.#active.size > 0 && nowMs - this.#sweptMs < sweepMs)
      return { partitions: [...this.#active.keys()], interrupt }
    this.#sweptMs = nowMs
    this.#sweepCount += 1
    return { interrupt }
  }

  /** Makes the next fetches read a partition, after the others. */
  activate(partition: P): void {
    this.remove(partition)
    this.#active.set(partition, this.#sweepCount)
  }

  /** Skips a partition from now on, if it has not changed between two sweeps. */
  skipIfIdle(partition: P, watch: WatchIdle): void {
    if ((this.#active.get(partition) ?? this.#sweepCount) >= this.#sweepCount - 1) return
    const unwatch = watch(() => {
      this.activate(partition)
      this.#hasChange = true
      this.#interrupt.isDue = true
      this.#interrupt.onDue?.()
    })
    if (unwatch === undefined) return
    this.#active.delete(partition)
    this.#unwatchers.set(partition, unwatch)
  }

  remove(partition: P): void {
    this.#unwatchers.get(partition)?.()
    this.#unwatchers.delete(partition)
    this.#active.delete(partition)
  }

  clear(): void {
    for (const partition of this.#unwatchers.keys()) this.remove(partition)
    this.#active.clear()
  }
}
