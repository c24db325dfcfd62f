import { readVariables } from '@ottla/app-kit/environment'
import { mergeSettings } from '@ottla/app-kit/given-settings'
import { type App, runApp } from '@ottla/app-kit/run-app'

const app: App = {
  command: 'ottla-connect',
  summary: 'Run a Kafka Connect worker. It is distributed unless offset.storage.file.filename is set.',
  prefix: 'CONNECT_',
  examples: ['ottla-connect connect-distributed.properties', 'CONNECT_BOOTSTRAP_SERVERS=kafka:9092 ottla-connect'],
  readSettings: (given, env) => mergeSettings(given, readVariables(env, app.prefix), env),
  async run(given) {
    // The server code is imported lazily, because the `health` command runs every few seconds and does not need it.
    const [{ serveApp }, { startConnect }] = await Promise.all([
      import('@ottla/app-kit/serve-app'),
      import('./start.ts'),
    ])
    await serveApp(app, given, startConnect)
  },
}

/** Entry point of `ottla-connect`. */
export function main(args: readonly string[]): Promise<void> {
  return runApp(app, args)
}
