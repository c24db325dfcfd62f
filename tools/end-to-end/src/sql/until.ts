import { setTimeout as delay } from 'node:timers/promises'

export const WITHIN_MS = 180_000

/** A check that throws counts as not yet true, because a scan fails if a partition moves while it is read. */
export async function until(condition: string, isTrue: () => Promise<boolean>): Promise<void> {
  let cause: unknown
  for (const deadlineMs = performance.now() + WITHIN_MS; performance.now() < deadlineMs; await delay(250)) {
    try {
      if (await isTrue()) return
    } catch (error) {
      cause = error
    }
  }
  throw new Error(`timed out waiting until ${condition}`, { cause })
}
