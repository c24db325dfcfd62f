import { TIMER_MS_MAX } from './retry.ts'
import type { Logger } from './types/config.ts'

/**
 * Clamps a numeric option to the nearest value that the core client accepts. KafkaJS does not validate such options, so
 * applications pass 0, fractions and `Infinity`.
 */
export function clampSetting(value: number, min = 0): number {
  return Math.min(Math.max(Math.ceil(value), min), TIMER_MS_MAX)
}

/**
 * Unsets the options that are `NaN`, also in `retry`, so that their defaults apply. `Number(process.env.NAME)` is `NaN`
 * if the variable is not set, and KafkaJS starts all the same.
 */
export function withoutNaN<Options>(options: Options, logger?: Logger): Options {
  if (typeof options !== 'object' || options === null) return options
  let result: Options = options
  for (const name in options) {
    const given = options[name]
    const value = Number.isNaN(given) ? undefined : name === 'retry' ? withoutNaN(given, logger) : given
    if (value === given) continue
    if (value === undefined) logger?.warn(`The option ${name} is NaN, so its default applies`)
    result = { ...result, [name]: value }
  }
  return result
}
