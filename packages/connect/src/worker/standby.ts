import type { Client } from '@ottla/client'
import { isStandby } from '@ottla/client/parts'
import type { Logger, Timer } from '@ottla/platform'

const POLL_MS = 2_000

/** Calls `onPromoted` once all topics are writable. Returns a function that ends the wait. */
export function watchPromotion(
  client: Client,
  topics: readonly string[],
  logger: Logger,
  onPromoted: () => void,
): () => void {
  let isEnded = false
  const check = async () => {
    const isWaiting = await isStandby(client, topics).catch((error: unknown) => {
      if (!isEnded) logger.warn({ error }, 'cannot check whether the internal topics are promoted; retrying')
      return true
    })
    if (isEnded) return
    if (isWaiting) timer = client.clock.setTimer(POLL_MS, () => void check())
    else onPromoted()
  }
  let timer: Timer = client.clock.setTimer(POLL_MS, () => void check())
  logger.warn({ topics }, 'the internal topics are read-only copies; no connector runs until they are promoted')
  return () => {
    isEnded = true
    timer.cancel()
  }
}
