import { workMetrics } from '@ottla/platform/internal/work-status'
import { querySettings, serverSettings, settingsWithoutEffect, sqlMetrics } from '@ottla/sql/server'
import { table } from './connect-page.ts'

type Settings = Readonly<
  Record<string, { readonly defaultValue: unknown; readonly expected: string; readonly text: string }>
>

export function settingsTable(settings: Settings): string {
  const formatDefault = (value: unknown) => (String(value ?? '') === '' ? '' : `\`${[value].flat().join(', ')}\``)
  const rows = Object.entries(settings).map(([name, { defaultValue, expected, text }]) => [
    `\`${name}\``,
    formatDefault(defaultValue),
    expected,
    text,
  ])
  return table(['Setting', 'Default', 'Values', 'Description'], rows)
}

/** Renders the reference page for the settings and metrics of the SQL server. */
export function sqlSettingsPage(): string {
  const parts = [
    '<!-- Generated from settings/setting-table.ts and metrics.ts in packages/sql/src/server; do not edit. -->',
    '# SQL server: settings and metrics',
    '[Running the SQL server](../sql/server.md) shows how they fit together, and has the settings for TLS and logins.',
    '## Settings of the server',
    '`listeners` lists the addresses, and is `http://127.0.0.1:8088` by default. `ksql.schema.registry.url` names the schema registry. The server also takes `bootstrap.servers` and the other settings of [a client](client-config.md) and of [Streams](../streams/running.md), with or without the prefix `ksql.streams.`. After that prefix, `producer.`, `consumer.` and `topic.` select the producers, consumers or internal topics of the queries.',
    settingsTable(serverSettings),
    '## Settings of queries',
    'A request or a `SET` statement can override these, and no others. A persistent query keeps the overrides that it was created with. The prefix `ksql.streams.` is optional.',
    settingsTable(querySettings),
    '## Settings without effect',
    'These settings of ksqlDB are accepted. The log of the server, or the `warnings` of `POST /ksql`, report them.',
    table(
      ['Setting', 'Reason'],
      [...settingsWithoutEffect].map(([name, reason]) => [`\`${name}\``, reason]),
    ),
    '## Metrics',
    table(
      ['Metric', 'Kind', 'Labels', 'Description'],
      [...Object.values(sqlMetrics), workMetrics.status].map(({ name, kind, labels, text }) => [
        `\`${name}\``,
        kind,
        labels.join(', '),
        text,
      ]),
    ),
  ]
  return `${parts.join('\n\n')}\n`
}
