import type { PartitionLog } from '@ottla/storage'

/** Appends of one request that take about equally long. The fetches that they complete respond after the last of them. */
export class AppendGroup {
  #pendingCount = 0
  readonly #held: { end(): void }[] = []

  enter(): void {
    this.#pendingCount += 1
  }

  /** The wait keeps its deadline, and other appends can still end it. */
  hold(wait: { end(): void }): void {
    if (this.#held.at(-1) !== wait) this.#held.push(wait)
  }

  leave(): void {
    this.#pendingCount -= 1
    if (this.#pendingCount === 0) for (const wait of this.#held.splice(0)) wait.end()
  }
}

/** Groups the appends of one request, so that none waits for another disk, or for an fsync that it does not need itself. */
export class AppendGroups {
  readonly #groups = new Map<string, AppendGroup>()

  /** Call it after the append is queued. A log that has other work to do first gets no group. */
  join(log: PartitionLog): AppendGroup | undefined {
    if (log.isAppendDelayed) return undefined
    // The first write of a log syncs its directory.
    const key = log.logEndOffset === 0 ? `new ${log.directory}` : log.directory
    let group = this.#groups.get(key)
    if (group === undefined) {
      group = new AppendGroup()
      this.#groups.set(key, group)
    }
    group.enter()
    return group
  }
}
