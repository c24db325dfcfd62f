import { type BrokerConfig, parseBrokerConfig, singleNodeSettings } from '@ottla/broker-config'

/** Builds a single-node config with the defaults of a self-formatting node. `settings` override the defaults. */
export function testConfig(options: {
  readonly host: string
  readonly port: number
  readonly directory: string
  readonly settings?: Readonly<Record<string, string>>
}): BrokerConfig {
  const { host, port, directory, settings = {} } = options
  const defaults = new Map([
    ...singleNodeSettings,
    // Let the controller pick a free port too, because many tests run at once on a real machine.
    ['listeners', `PLAINTEXT://${host}:${port},CONTROLLER://${host}:${port === 0 ? 0 : 9093}`],
    ['log.dirs', directory],
  ])
  const { config, problems } = parseBrokerConfig(defaults, { overrides: new Map(Object.entries(settings)) })
  if (config === undefined) throw new Error(`settings of a test broker: ${problems.join('; ')}`)
  return config
}
