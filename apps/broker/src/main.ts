import { reportJvmVariables } from '@ottla/app-kit/jvm-variables'
import { type App, runApp } from '@ottla/app-kit/run-app'
import { planBroker } from './environment/plan-broker.ts'
import { readBrokerSettings } from './environment/read-settings.ts'
import { runBroker } from './run-broker.ts'

const app: App = {
  command: 'ottla-broker',
  summary: 'Run a Kafka broker or controller. An empty log directory is formatted, with $CLUSTER_ID if that is set.',
  prefix: 'KAFKA_',
  examples: [
    'ottla-broker',
    'ottla-broker server.properties --override log.dirs=/var/lib/ottla',
    'KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka.example:9092 ottla-broker',
  ],
  readSettings: readBrokerSettings,
  run: (given, env) =>
    runBroker(
      (logger) => {
        reportJvmVariables(env, app.prefix, logger)
        return planBroker(given, { env, logger })
      },
      { command: app.command },
    ),
}

/** Entry point of `ottla-broker`. */
export function main(args: readonly string[]): Promise<void> {
  return runApp(app, args)
}
