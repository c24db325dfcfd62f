import { loadBrokerConfig } from 'ottla-broker/broker-config'
import { runBroker, type StartOptions } from 'ottla-broker/run-broker'
import { parseBrokerArguments } from './companions/broker-arguments.ts'
import { Companions } from './companions/companions.ts'

export type { StartOptions }

/** Entry point of the broker bundle, which runs `ottla broker start`. */
export function main(args: readonly string[], options?: StartOptions): Promise<void> {
  return runBroker(() => {
    const given = parseBrokerArguments(args)
    return {
      loaded: loadBrokerConfig(given),
      createSidecars: (config, platform) => new Companions({ given, config, platform }),
    }
  }, options)
}
