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
  // The producer's own delivery timeout may be shorter than the client's request timeout, which is not a valid pair.
  const hasDeadline = isSettingGiven(options, 'delivery.timeout.ms')
  const inherited = [...shared].filter(
    ([name]) => !isSettingGiven(options, name) && !(hasDeadline && name === 'request.timeout.ms'),
  )
  return { ...options, ...Object.fromEntries(inherited) }
}
