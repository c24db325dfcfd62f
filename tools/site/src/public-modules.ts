import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { API_GROUPS, type ApiGroups } from './api-groups.ts'

/** A module that applications import, and that therefore has an API reference. */
export interface PublicModule {
  /** The import specifier. Its package is in `packages/`, in a directory of the same name. */
  name: string
  summary: string
  /** The repository path of the page that introduces the module. */
  guide?: string
  /** The absolute path of the module's source file. */
  source: string
  publicNames: string[]
  internalNames: string[]
  groups: ApiGroups | undefined
}

/** These modules come first. The others get their package's description as their summary. */
const MAIN_MODULES: [name: string, summary: string, guide: string][] = [
  ['client', 'Producers, consumers, transactions, queues and administration.', 'docs/client/README.md'],
  ['testing', 'Real brokers inside a test, with fault injection.', 'packages/testing/README.md'],
  ['testing/vitest', 'Hooks and matchers for Vitest.', 'packages/testing/README.md'],
  ['testing/jest', 'Hooks and matchers for Jest.', 'packages/testing/README.md'],
  ['serdes', 'Avro, Protobuf and JSON Schema, with a Schema Registry client.', 'docs/schemas/serdes.md'],
  ['streams', 'Stream processing: the DSL, processors and state stores.', 'docs/streams/README.md'],
  ['streams/testing', 'Runs a topology in a test, without a broker.', 'docs/streams/README.md'],
  ['streams/rest', 'Serves the state stores of an application over HTTP.', 'docs/streams/queries.md'],
  ['streams/workers', 'Runs an application on several cores.', 'docs/streams/running.md'],
  ['connect', 'The API for writing connectors, converters and transforms.', 'docs/connect/write-a-connector.md'],
  ['connect/testing', 'Checks a connector under failures and restarts.', 'docs/connect/write-a-connector.md'],
  ['sql-client', 'Runs statements and queries on the SQL server.', 'docs/sql/shell.md'],
  ['sql', 'User-defined functions for SQL.', 'docs/sql/user-functions.md'],
  ['sql/testing', 'Runs SQL in a test, without a broker.', 'packages/sql/README.md'],
  ['kafkajs', 'The API of KafkaJS, implemented on the Ottla client.', 'docs/migrate/kafkajs.md'],
]

/** Other paths to the API of `@ottla/kafkajs`, and the code that is generated from the protocol's schemas. */
const WITHOUT_PAGES = /^@ottla\/(kafkajs\/|client\/kafkajs$|protocol\/(messages|records)$)/

/** Returns the modules that have a public name in the list of exports. */
export function readPublicModules(root: string): PublicModule[] {
  const lines = readFileSync(join(root, 'tools/tidy/exports.txt'), 'utf8').split(/\r?\n/)
  const rows = lines.map((line) => line.split(' '))
  const listed = rows.flatMap(([name = '', , mark]) => (mark === 'public' && !WITHOUT_PAGES.test(name) ? [name] : []))
  const main = new Map(MAIN_MODULES.map(([name, summary, guide]) => [`@ottla/${name}`, { summary, guide }]))
  return [...new Set([...main.keys(), ...listed])].map((name) => {
    const [, directory, ...subpath] = name.split('/')
    const folder = `packages/${directory}`
    const { description, exports } = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'))
    const listNames = (wanted: string) =>
      rows.flatMap(([module, each = '', mark]) => (module === name && mark === wanted ? [each] : []))
    return {
      name,
      ...(main.get(name) ?? { summary: `${description}.` }),
      source: join(root, folder, exports[['.', ...subpath].join('/')].source),
      publicNames: listNames('public'),
      internalNames: listNames('internal'),
      groups: API_GROUPS[name],
    }
  })
}

/** The classes that applications create with `new`, besides errors. The reference hides all other constructors. */
export const CONSTRUCTED_CLASSES = [
  ...['Kafka', 'RegistryClient', 'SqlClient', 'Decimal', 'FarDate', 'PreciseDate', 'Struct', 'TypedNumber'],
  ...['KafkaStreams', 'StreamRecord', 'StreamsBuilder', 'StreamsWorkers', 'Topology', 'TopologyTestDriver', 'Windowed'],
  ...['MockProcessorContext', 'SqlTestDriver', 'MetricRegistry', 'NodeClock', 'NodeNetwork', 'NodeRandom', 'World'],
  ...['DumpOutput', 'Reader', 'SimpleDateFormat', 'TestState', 'WebGuard'],
]
