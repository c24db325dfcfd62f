import { camelCase } from './parse-settings.ts'

/** Settings that both a client and its producers have. */
const names = ['request.timeout.ms', 'retry.backoff.ms', 'retry.backoff.max.ms'] as const

export type SharedSettings = ReadonlyMap<string, unknown>

/** Whether the options contain a setting, under Kafka's name or in camelCase. */
export function isSettingGiven(options: object, name: string): boolean {
  const given = options as Readonly<Record<string, unknown>>
  return (given[name] ?? given[camelCase(name)]) !== undefined
}

export function pickSharedSettings(options: object, config: Readonly<Record<string, unknown>>): SharedSettings {
  return new Map(names.filter((name) => isSettingGiven(options, name)).map((name) => [name, config[camelCase(name)]]))
}

/** Adds the client's settings to the options of a producer that does not set them itself. */
export function inheritSettings<Options extends object>(options: Options, shared: SharedSettings): Options {
  // A producer that sets its own `delivery.timeout.ms` does not inherit `request.timeout.ms`: the inherited value could
  // exceed the delivery timeout, which is invalid.
  const hasDeadline = isSettingGiven(options, 'delivery.timeout.ms')
  const inherited = [...shared].filter(
    ([name]) => !isSettingGiven(options, name) && !(hasDeadline && name === 'request.timeout.ms'),
  )
  return { ...options, ...Object.fromEntries(inherited) }
}
