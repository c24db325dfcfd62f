import { TIMER_MS_MAX } from './retry.ts'

/**
 * Clamps a numeric option to the nearest value that the core client accepts. KafkaJS does not validate such options, so
 * applications pass 0, fractions and `Infinity`. `NaN` is returned unchanged, and the core client rejects it with the
 * option's name.
 */
export function clampSetting(value: number, min = 0): number {
  return Math.min(Math.max(Math.ceil(value), min), TIMER_MS_MAX)
}
