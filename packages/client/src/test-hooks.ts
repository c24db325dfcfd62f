/** Lets the test broker see and shorten the waits of the clients in its process. Nothing is listed until it asks. */

/** An automatic commit that waits for its timer. */
export interface ScheduledCommit {
  readonly clusterId: string | null | undefined
  readonly groupId: string | undefined
  readonly intervalMs: number
  commitNow(): Promise<unknown>
}

/** A runner of the user's code. */
export interface WatchedRunner {
  readonly clusterId: string | null | undefined
  readonly groupId: string | undefined
  readonly runner: {
    readonly heldCount: number
    readonly isCalling: boolean
    /** The time until its next retry. */
    readonly delayMs: number
    listObstacles(): { readonly message: string }[]
    advance(durationMs: number): void
  }
}

interface Lists {
  readonly commits: Set<ScheduledCommit>
  readonly runners: Set<WatchedRunner>
}

/** The lists are global, because the bundle of the test broker has its own copy of this module. */
const KEY = Symbol.for('ottla.test-hooks.1')
const holder = globalThis as { [KEY]?: Lists }

export function watchClients(): Lists {
  holder[KEY] ??= { commits: new Set(), runners: new Set() }
  return holder[KEY]
}

/** Returns a function that removes the commit from its list. */
export function announceCommit(commit: ScheduledCommit): () => void {
  holder[KEY]?.commits.add(commit)
  return () => holder[KEY]?.commits.delete(commit)
}

/** Returns a function that removes the runner from its list. */
export function announceRunner(runner: WatchedRunner): () => void {
  holder[KEY]?.runners.add(runner)
  return () => holder[KEY]?.runners.delete(runner)
}
