import { TIMER_MS_MAX } from './retry.ts'

/**
 * KafkaJS does not validate numeric options, so applications pass 0, fractions and `Infinity`. Returns the nearest value that the
 * core accepts. `NaN` is passed on, and the core rejects it by name.
 */
export function clampSetting(value: number, min = 0): number {
  return Math.min(Math.max(Math.ceil(value), min), TIMER_MS_MAX)
}
