import type { ConnectorContext } from '@ottla/connect'

/** Sleeps for `delayMs`, or until the task stops. */
export async function pause({ platform, signal }: ConnectorContext, delayMs: number): Promise<void> {
  try {
    await platform.clock.sleep(delayMs, signal)
  } catch (error) {
    if (!signal.aborted) throw error
  }
}
