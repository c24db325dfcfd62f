import { readVariables } from '@ottla/app-kit/environment'
import { mergeSettings } from '@ottla/app-kit/given-settings'
import { type App, runApp } from '@ottla/app-kit/run-app'

const app: App = {
  command: 'ottla-rest-proxy',
  summary: 'Serve a Kafka cluster over HTTP: the REST API v2 and v3, server-sent events and WebSocket.',
  prefix: 'KAFKA_REST_',
  examples: ['ottla-rest-proxy kafka-rest.properties', 'KAFKA_REST_BOOTSTRAP_SERVERS=kafka:9092 ottla-rest-proxy'],
  readSettings: (given, env) => mergeSettings(given, readVariables(env, app.prefix), env),
  async run(given) {
    // The server code is imported lazily, because the `health` command runs every few seconds and does not need it.
    const [{ serveApp }, { startRestProxy }] = await Promise.all([
      import('@ottla/app-kit/serve-app'),
      import('./start.ts'),
    ])
    await serveApp(app, given, startRestProxy)
  },
}

/** Entry point of `ottla-rest-proxy`. */
export function main(args: readonly string[]): Promise<void> {
  return runApp(app, args)
}
