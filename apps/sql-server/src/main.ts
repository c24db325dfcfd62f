import { readVariables } from '@ottla/app-kit/environment'
import { mergeSettings } from '@ottla/app-kit/given-settings'
import { type App, runApp } from '@ottla/app-kit/run-app'

const app: App = {
  command: 'ottla-sql',
  summary: "Run streaming SQL on a Kafka cluster, with ksqlDB's language and REST API.",
  prefix: 'KSQL_',
  examples: [
    'ottla-sql ksql-server.properties',
    'KSQL_BOOTSTRAP_SERVERS=kafka:9092 ottla-sql',
    'ottla-sql ksql-server.properties --queries-file queries.sql',
  ],
  readSettings: (given, env) => mergeSettings(given, readVariables(env, app.prefix), env),
  async run(given) {
    // The server code is imported lazily, because the `health` command runs every few seconds and does not need it.
    const [{ serveApp }, { startSqlServer }] = await Promise.all([
      import('@ottla/app-kit/serve-app'),
      import('./start.ts'),
    ])
    await serveApp(app, given, startSqlServer)
  },
}

/** Entry point of `ottla-sql`. ksqlDB's `--queries-file FILE` stands for the setting `ksql.queries.file`. */
export function main(args: readonly string[]): Promise<void> {
  const words = args.flatMap((word) => (word.startsWith('--queries-file=') ? word.split(/=(.*)/s, 2) : word))
  const translate = (word: string, index: number) =>
    word === '--queries-file'
      ? '--override'
      : words[index - 1] === '--queries-file'
        ? `ksql.queries.file=${word}`
        : word
  return runApp(app, words.map(translate))
}
