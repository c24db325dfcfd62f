import { readVariables } from '@ottla/app-kit/environment'
import { mergeSettings } from '@ottla/app-kit/given-settings'
import { type App, runApp } from '@ottla/app-kit/run-app'

const app: App = {
  command: 'ottla-schema-registry',
  summary: 'Run a registry of Avro, JSON and Protobuf schemas.',
  prefix: 'SCHEMA_REGISTRY_',
  examples: [
    'ottla-schema-registry schema-registry.properties',
    'SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS=kafka:9092 ottla-schema-registry',
  ],
  readSettings: (given, env) => mergeSettings(given, readVariables(env, app.prefix), env),
  async run(given) {
    // The server code is imported lazily, because the `health` command runs every few seconds and does not need it.
    const [{ serveApp }, { startRegistry }] = await Promise.all([
      import('@ottla/app-kit/serve-app'),
      import('./start.ts'),
    ])
    await serveApp(app, given, startRegistry)
  },
}

/** Entry point of `ottla-schema-registry`. */
export function main(args: readonly string[]): Promise<void> {
  return runApp(app, args)
}
