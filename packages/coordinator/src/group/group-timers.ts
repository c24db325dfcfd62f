import type { Outcome } from '../shard.ts'

/** The shard's named timers, as its components use them. */
export interface GroupTimers {
  set(name: string, delayMs: number, operation: () => Outcome<void>): void
  cancel(name: string): void
  has(name: string): boolean
}
