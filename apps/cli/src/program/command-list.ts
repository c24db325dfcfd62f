import type { Command } from 'commander'

/** A command of `ottla`, before its code is loaded. */
export interface ListedCommand {
  readonly name: string
  readonly alias?: string
  /** Its line in `ottla --help`. */
  readonly summary: string
  /** Imports the function that builds it. */
  readonly load: () => Promise<() => Command>
}

/** Every command, in the order of `ottla --help`. A run loads only the one that it needs. */
export const commandList: readonly ListedCommand[] = [
  {
    name: 'broker',
    summary: 'Run a broker.',
    load: async () => (await import('../commands/broker.ts')).brokerCommand,
  },
  {
    name: 'node',
    summary: 'Run several brokers on a machine of many cores.',
    load: async () => (await import('../commands/node.ts')).nodeCommand,
  },
  {
    name: 'dev',
    summary: 'Run a whole cluster on this machine.',
    load: async () => (await import('../commands/dev.ts')).devCommand,
  },
  {
    name: 'test-broker',
    summary: 'Run a broker in memory for the tests of any language.',
    load: async () => (await import('../commands/test-broker.ts')).testBrokerCommand,
  },
  {
    name: 'topics',
    summary: 'Create, look at, change and delete topics.',
    load: async () => (await import('../commands/topics.ts')).topicsCommand,
  },
  {
    name: 'partitions',
    summary: 'Move partitions between brokers, and elect leaders.',
    load: async () => (await import('../commands/partitions.ts')).partitionsCommand,
  },
  {
    name: 'groups',
    summary: 'Look at groups, and reset and delete their offsets.',
    load: async () => (await import('../commands/groups.ts')).groupsCommand,
  },
  {
    name: 'streams',
    summary: 'Reset Kafka Streams applications.',
    load: async () => (await import('../commands/streams.ts')).streamsCommand,
  },
  {
    name: 'top',
    summary: 'Show rates and lag live.',
    load: async () => (await import('../commands/top.ts')).topCommand,
  },
  {
    name: 'console',
    summary: 'Serve the web console for any Kafka cluster.',
    load: async () => (await import('../commands/console.ts')).consoleCommand,
  },
  {
    name: 'cluster',
    summary: 'Show the brokers of a cluster and its health.',
    load: async () => (await import('../commands/cluster.ts')).clusterCommand,
  },
  {
    name: 'log-dirs',
    summary: 'Show how much disk brokers and topics use.',
    load: async () => (await import('../commands/log-dirs.ts')).logDirsCommand,
  },
  {
    name: 'api-versions',
    summary: 'Show which requests the brokers serve.',
    load: async () => (await import('../commands/api-versions.ts')).apiVersionsCommand,
  },
  {
    name: 'features',
    summary: 'Show and change the feature levels of a cluster.',
    load: async () => (await import('../commands/features.ts')).featuresCommand,
  },
  {
    name: 'configs',
    summary: 'Show and change settings while brokers run.',
    load: async () => (await import('../commands/configs.ts')).configsCommand,
  },
  {
    name: 'quotas',
    summary: 'Limit how much clients may use of each broker.',
    load: async () => (await import('../commands/configs.ts')).quotasCommand,
  },
  {
    name: 'acls',
    summary: 'Show and change who may do what.',
    load: async () => (await import('../commands/acls.ts')).aclsCommand,
  },
  {
    name: 'users',
    summary: 'Manage the users that log in with SCRAM.',
    load: async () => (await import('../commands/users.ts')).usersCommand,
  },
  {
    name: 'tokens',
    summary: 'Manage delegation tokens.',
    load: async () => (await import('../commands/tokens.ts')).tokensCommand,
  },
  {
    name: 'quorum',
    summary: 'Show the controller quorum, and change its voters.',
    load: async () => (await import('../commands/quorum.ts')).quorumCommand,
  },
  {
    name: 'migrate',
    summary: 'Move a running cluster of Apache Kafka to Ottla.',
    load: async () => (await import('../commands/migrate.ts')).migrateCommand,
  },
  {
    name: 'produce',
    summary: 'Write records to a topic.',
    load: async () => (await import('../commands/produce.ts')).produceCommand,
  },
  {
    name: 'consume',
    summary: 'Read records of topics.',
    load: async () => (await import('../commands/consume.ts')).consumeCommand,
  },
  {
    name: 'copy',
    summary: 'Copy a topic, also to another cluster.',
    load: async () => (await import('../commands/copy.ts')).copyCommand,
  },
  {
    name: 'export',
    summary: 'Save records as JSON lines, CSV or Parquet.',
    load: async () => (await import('../commands/export.ts')).exportCommand,
  },
  {
    name: 'import',
    summary: 'Write records from JSON lines, CSV or Parquet.',
    load: async () => (await import('../commands/import.ts')).importCommand,
  },
  {
    name: 'transactions',
    summary: 'Look at transactions, and abort those that hang.',
    load: async () => (await import('../commands/transactions.ts')).transactionsCommand,
  },
  {
    name: 'perf',
    summary: 'Measure throughput and latency.',
    load: async () => (await import('../commands/perf.ts')).perfCommand,
  },
  {
    name: 'completion',
    summary: 'Complete commands and names in bash, zsh and fish.',
    load: async () => (await import('../commands/completion.ts')).completionCommand,
  },
  {
    name: 'profile',
    summary: 'Save addresses and logins of clusters by name.',
    load: async () => (await import('../commands/profile.ts')).profileCommand,
  },
  {
    name: 'dump-log',
    summary: 'Show and check the files of a data folder.',
    load: async () => (await import('../commands/dump-log.ts')).dumpLogCommand,
  },
  {
    name: 'metadata-shell',
    alias: 'kafka-metadata-shell',
    summary: "Browse a cluster's metadata.",
    load: async () => (await import('../commands/metadata-shell.ts')).metadataShellCommand,
  },
  {
    name: 'storage',
    summary: "Format and inspect a node's log directories.",
    load: async () => (await import('../commands/storage.ts')).storageCommand,
  },
  {
    name: 'schema',
    summary: 'Register, check and compare schemas.',
    load: async () => (await import('../commands/schema.ts')).schemaCommand,
  },
  {
    name: 'rest',
    summary: 'Serve a cluster over HTTP and WebSocket.',
    load: async () => (await import('../commands/rest.ts')).restCommand,
  },
  {
    name: 'schema-registry',
    summary: 'Run a Schema Registry.',
    load: async () => (await import('../commands/schema-registry.ts')).schemaRegistryCommand,
  },
  {
    name: 'connect',
    summary: 'Run and manage connectors.',
    load: async () => (await import('../commands/connect.ts')).connectCommand,
  },
  {
    name: 'install-kafka-names',
    summary: "Put links with the names of Kafka's tools into a folder.",
    load: async () => (await import('../kafka-tools/install-names-command.ts')).installKafkaNamesCommand,
  },
]
