/** An automatic commit that waits for its timer. */
export interface ScheduledCommit {
  readonly clusterId: string | null | undefined
  readonly groupId: string | undefined
  readonly intervalMs: number
  commitNow(): void
}

let scheduled: Set<ScheduledCommit> | undefined

/** Lists the scheduled commits of this process from now on, so that a test need not wait for their timers. */
export function watchScheduledCommits(): ReadonlySet<ScheduledCommit> {
  scheduled ??= new Set()
  return scheduled
}

/** Returns a function that removes the commit from that list. */
export function announceCommit(commit: ScheduledCommit): () => void {
  scheduled?.add(commit)
  return () => scheduled?.delete(commit)
}
