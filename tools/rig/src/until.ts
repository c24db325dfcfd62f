import { setTimeout as delay } from 'node:timers/promises'

/** Polls `find` until it returns a value other than `false` or `undefined`, and returns that value. */
export async function until<Found>(
  condition: string,
  find: () => Promise<Found | false | undefined>,
  { withinMs = 60_000, intervalMs = 100 } = {},
): Promise<Found> {
  const deadlineMs = performance.now() + withinMs
  for (;;) {
    const found = await find()
    if (found !== undefined && found !== false) return found
    if (performance.now() >= deadlineMs)
      throw new Error(`timed out after ${withinMs / 1000} s waiting until ${condition}`)
    await delay(intervalMs)
  }
}
