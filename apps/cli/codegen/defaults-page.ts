import {
  clientDefaults,
  consumerDefaults,
  jsonDefaults,
  producerDefaults,
  runDefaults,
  shareConsumerDefaults,
} from '@ottla/client/internal/defaults'
import {
  clientDefaults as connectClients,
  exactDefaults,
  kindDefaults,
  nullDefaults,
  routeDefaults,
  taskDefaults,
} from '@ottla/connect/internal/defaults'
import { type DefaultsTables, defaultsNames, listSafeNames } from '@ottla/platform/internal/defaults'
import { serdeDefaults } from '@ottla/serdes/internal/defaults'
import { sqlDefaults } from '@ottla/sql/internal/defaults'
import { streamsDefaults } from '@ottla/streams/internal/defaults'
import { builtInPlugins } from 'ottla-connect/built-in-plugins'
import { table } from './connect-page.ts'

const connectors = builtInPlugins.flatMap((plugin) =>
  'defaults' in plugin ? [[`\`${plugin.className.split('.').at(-1)}\``, plugin.defaults] as const] : [],
)

const sections: Record<string, Record<string, DefaultsTables>> = {
  Client: {
    '`connect`': clientDefaults,
    Producers: producerDefaults,
    Consumers: consumerDefaults,
    'Share consumers': shareConsumerDefaults,
    '`onFailure` of `run`': runDefaults,
  },
  Serdes: { '`json`': jsonDefaults, '`avro`, `protobuf` and `jsonSchema`': serdeDefaults },
  Connect: {
    'Every connector': taskDefaults,
    Sources: kindDefaults.source,
    Sinks: kindDefaults.sink,
    "A source's producer": connectClients.producer,
    "A sink's consumer": connectClients.consumer,
    'Converters, and the outbox router': exactDefaults,
    'Transforms, and converters without `exact.values`': nullDefaults,
    'The outbox routers': routeDefaults,
  },
  Connectors: Object.fromEntries(connectors),
  Streams: { '`KafkaStreams`': streamsDefaults },
  SQL: { Queries: sqlDefaults },
}

/** Renders the safe defaults from the tables of all packages. */
export function defaultsPage(): string {
  const rowsOf = ([owner, tables]: [string, DefaultsTables]) =>
    listSafeNames(defaultsNames.at(-1))
      .flatMap((since) => Object.entries(tables[since] ?? {}).map(([name, entry]) => ({ since, name, ...entry })))
      .map(({ since, name, value, risk, unless, onlyWith }, index) => [
        index === 0 ? owner : '',
        `\`${name}\``,
        `\`${since}\``,
        `\`${value}\`${unless ? `, unless \`${unless}\` is set` : ''}${onlyWith ? `, if \`${onlyWith}\` is set` : ''}`,
        risk,
      ])
  const parts = [
    "<!-- Generated from the packages' tables of defaults; do not edit. -->",
    '# The values of the safe defaults',
    '[Safe defaults](../safe-defaults.md) shows how to select them. `safe-v2` also has those of `safe-v1`. Some equal the ordinary default. They are listed so that another value is reported.',
    ...Object.entries(sections).flatMap(([title, owners]) => [
      `## ${title}`,
      table(['Of', 'Setting', 'Since', 'Value', 'With another value'], Object.entries(owners).flatMap(rowsOf)),
    ]),
  ]
  return `${parts.join('\n\n')}\n`
}
