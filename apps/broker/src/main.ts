import { reportJvmVariables } from '@ottla/app-kit/jvm-variables'
import { type App, runApp } from '@ottla/app-kit/run-app'
import { formatProperties } from '@ottla/platform'
import { createLogger } from '@ottla/platform/node'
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
    'ottla-broker settings > server.properties',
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

/** Prints the completed settings, with their secrets, for tools that need a file. The broker's start logs any warnings. */
const printSettings: App['run'] = async (given, env) => {
  const { settings } = planBroker(given, { env, logger: createLogger({ level: 'silent' }) })
  // Exiting here keeps this short run from writing the code cache of the server.
  await new Promise(() => process.stdout.write(formatProperties(settings), () => process.exit()))
}

/** Entry point of `ottla-broker`. */
export function main(args: readonly string[]): Promise<void> {
  return args[0] === 'settings' ? runApp({ ...app, run: printSettings }, args.slice(1)) : runApp(app, args)
}
