/** A module that applications import, and that therefore has an API reference. */
export interface PublicModule {
  /** The import specifier. Its package is in `packages/`, in a directory of the same name. */
  name: string
  summary: string
  /** The repository path of the page that introduces the module. */
  guide: string
}

const modules: [name: string, summary: string, guide: string][] = [
  ['client', 'Producers, consumers, transactions, queues and administration.', 'packages/client/README.md'],
  ['testing', 'Real brokers inside a test, with fault injection.', 'packages/testing/README.md'],
  ['testing/vitest', 'Hooks and matchers for Vitest.', 'packages/testing/README.md'],
  ['testing/jest', 'Hooks and matchers for Jest.', 'packages/testing/README.md'],
  ['serdes', 'Avro, Protobuf and JSON Schema, with a Schema Registry client.', 'packages/serdes/README.md'],
  ['streams', 'Stream processing: the DSL, processors and state stores.', 'packages/streams/README.md'],
  ['streams/testing', 'Runs a topology in a test, without a broker.', 'packages/streams/README.md'],
  ['streams/rest', 'Serves the state stores of an application over HTTP.', 'docs/develop/streams-queries.md'],
  ['streams/workers', 'Runs an application on several cores.', 'docs/develop/streams.md'],
  ['connect', 'The API for writing connectors, converters and transforms.', 'docs/develop/connect-write.md'],
  ['connect/testing', 'Checks a connector under failures and restarts.', 'docs/develop/connect-write.md'],
  ['sql-client', 'Runs statements and queries on the SQL server.', 'docs/develop/sql-shell.md'],
  ['kafkajs', 'The API of KafkaJS, implemented on the Ottla client.', 'docs/migrate/kafkajs.md'],
]

export const PUBLIC_MODULES: PublicModule[] = modules.map(([name, summary, guide]) => ({
  name: `@ottla/${name}`,
  summary,
  guide,
}))

/** The classes that applications create with `new`, besides errors. The reference hides all other constructors. */
export const CONSTRUCTED_CLASSES = [
  ...['Kafka', 'RegistryClient', 'SqlClient', 'Decimal', 'FarDate', 'PreciseDate', 'Struct', 'TypedNumber'],
  ...['KafkaStreams', 'StreamRecord', 'StreamsBuilder', 'StreamsWorkers', 'Topology', 'TopologyTestDriver', 'Windowed'],
]
