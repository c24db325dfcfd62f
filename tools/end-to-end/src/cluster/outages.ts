/** Tracks the longest outage of each monitored subject, such as a partition leader or a coordinator. */
export class Outages {
  /** Each subject's longest outage in the whole run. */
  readonly longestMs = new Map<string, number>()
  readonly #lastMs = new Map<string, number>()
  #recentMs = new Map<string, number>()

  /** Records that the subject is available now. */
  note(subject: string, nowMs = performance.now()): void {
    const pauseMs = nowMs - (this.#lastMs.get(subject) ?? nowMs)
    this.#lastMs.set(subject, nowMs)
    for (const longest of [this.longestMs, this.#recentMs]) {
      longest.set(subject, Math.max(longest.get(subject) ?? 0, pauseMs))
    }
  }

  /** Returns the subjects that have not been available since `sinceMs`. */
  silentSince(sinceMs: number, subjects: readonly string[]): string[] {
    return subjects.filter((subject) => (this.#lastMs.get(subject) ?? -1) < sinceMs)
  }

  /** Returns each subject's longest outage that ended since the previous call. */
  takeRecent(): ReadonlyMap<string, number> {
    const recent = this.#recentMs
    this.#recentMs = new Map()
    return recent
  }
}

export const GROUP_COORDINATOR = 'group coordinator'
export const TRANSACTION_COORDINATOR = 'transaction coordinator'

export function leaderOf(partition: number): string {
  return `leader of ${partition}`
}

export function writesTo(partition: number): string {
  return `writes to ${partition}`
}
