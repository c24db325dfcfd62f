import { readVariables } from '@ottla/app-kit/environment'
import { mergeSettings } from '@ottla/app-kit/given-settings'
import { type App, runApp } from '@ottla/app-kit/run-app'

const app: App = {
  command: 'ottla-console',
  summary: 'Serve the web console for a Kafka cluster.',
  prefix: 'OTTLA_CONSOLE_',
  examples: [
    'ottla-console console.properties',
    'OTTLA_CONSOLE_BOOTSTRAP_SERVERS=kafka:9092 OTTLA_CONSOLE_REGISTRY=http://registry:8081 ottla-console',
  ],
  readSettings: (given, env) => mergeSettings(given, readVariables(env, app.prefix), env),
  async run(given) {
    // The server code is imported lazily, because the `health` command runs every few seconds and does not need it.
    const [{ serveApp }, { startConsoleApp }] = await Promise.all([
      import('@ottla/app-kit/serve-app'),
      import('./start.ts'),
    ])
    await serveApp(app, given, startConsoleApp)
  },
}

/** Entry point of `ottla-console`. */
export function main(args: readonly string[]): Promise<void> {
  return runApp(app, args)
}
