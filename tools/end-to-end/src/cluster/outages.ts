/** Tracks the longest gap in service for each monitored subject. */
export class Outages {
  /** Of the whole run. */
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

  /** Those of the subjects that have not served since this time. */
  silentSince(sinceMs: number, subjects: readonly string[]): string[] {
    return subjects.filter((subject) => (this.#lastMs.get(subject) ?? -1) < sinceMs)
  }

  /** The longest pauses that ended since the last call. */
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
