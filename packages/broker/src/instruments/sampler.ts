import { AssertionError, type Part, type Platform, type Timer } from '@ottla/platform'

export interface SamplerOptions {
  readonly name: string
  readonly intervalMs: () => number
  /** Waits one interval before the first measurement, so that it does not slow down startup. */
  readonly isFirstDelayed?: boolean
  readonly measure: () => Promise<void>
}

/**
 * Creates a component, started and stopped with the node, that repeats a disk or network measurement and waits one
 * interval after each. A failed measurement is logged and does not stop the loop.
 */
export function sampler({ clock, logger }: Platform, options: SamplerOptions): Part {
  const { name, intervalMs, isFirstDelayed = false, measure } = options
  let timer: Timer | undefined
  let isStopped = false
  const run = async () => {
    try {
      await measure()
    } catch (error) {
      if (error instanceof AssertionError) throw error
      if (!isStopped)
        logger.warn({ measurement: name, error }, 'a measurement failed; its metrics keep their last values')
    }
    if (!isStopped) timer = clock.setTimer(intervalMs(), () => void run())
  }
  return {
    name,
    async start() {
      if (isFirstDelayed) timer = clock.setTimer(intervalMs(), () => void run())
      else void run()
    },
    async stop() {
      isStopped = true
      timer?.cancel()
    },
  }
}
