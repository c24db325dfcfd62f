import { vi } from 'vitest'

/** Waits for a condition, with a timeout that allows for a busy machine. */
export function until<T>(holds: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(holds, { timeout: 25_000, interval: 20 })
}
