/** How the API reference arranges the names of a module. */
export interface ApiGroups {
  /** The names that the guides use. The module's page begins with them. */
  readonly main: readonly string[]
  /** A title, and a pattern that is matched against `SOURCE-FILE#NAME`. The first match counts. */
  readonly tasks: readonly (readonly [title: string, pattern: string])[]
}

/** The large modules. The others are grouped by the kind of each name. */
export const API_GROUPS: Readonly<Record<string, ApiGroups>> = {
  '@ottla/client': {
    main: ['connect', 'Client', 'topic', 'json', 'string', 'Producer', 'Consumer', 'ShareConsumer', 'BadRecordError'],
    tasks: [
      ['Handling failures', '/user-code/|/(errors|retry|dead-letters|failure-details|transient)\\.ts|Error$'],
      ['Serializing', '/serde/'],
      ['Producing', '/producer/'],
      ['Writing a group protocol or an assignor', '/consumer/(group|assignors)/'],
      ['Consuming', '/consumer/|/position/|/node-streams\\.ts'],
      ['Queues', '/share/'],
      ['Administering', '/admin/'],
      ['Monitoring', '/metrics/|/tracing/|/(health|client-logger)\\.ts'],
      ['Connecting and logging in', ''],
    ],
  },
  '@ottla/streams': {
    main: ['StreamsBuilder', 'KStream', 'KTable', 'KafkaStreams', 'TimeWindows', 'JoinWindows', 'Processor'],
    tasks: [
      ['Querying stores', '/query/|/topic-scan\\.ts'],
      ['State stores', '/state/'],
      ['Windows and time', '/(windows|windowed|windowed-serde|duration|timestamps|timed-steps)\\.ts'],
      ['Handling failures', '/errors\\.ts|Failure|#(FailedRecord|DeadLetter|DroppedRecord|fail|logAndContinue)$'],
      ['Writing processors', '/topology/|/(processor|record)\\.ts'],
      ['Monitoring', '/monitoring/'],
      ['Running an application', '/app/|/runtime/'],
      ['Operators and their options', ''],
    ],
  },
  '@ottla/serdes': {
    main: ['RegistryClient', 'avro', 'protobuf', 'jsonSchema'],
    tasks: [
      ['Rules and encryption', 'rule|kms|keys'],
      ['Using the registry', 'registry'],
      ['Options and values', ''],
    ],
  },
  '@ottla/connect': {
    main: ['defineSink', 'defineSource', 'defineTransform', 'BadRecordError', 'TransientError'],
    tasks: [
      ['Defining a plug-in', '/define/'],
      ['Handling failures', 'error|failure|transient|/user-code/'],
      ['Values and schemas', '/connect-data/'],
      ['Settings', '/config/|/settings/'],
      ['Converters and transforms', '/(converters|transforms)/'],
      ["Plug-ins with Kafka's interfaces", ''],
    ],
  },
  '@ottla/testing': {
    main: ['startBroker', 'startCluster', 'startPlatform', 'useKafka', 'TestKafka'],
    tasks: [
      ['Topics and groups', '/topics/|/(matchers|waiting)\\.ts'],
      ['Faults and requests', '/requests/|/faults\\.ts|/protocol/'],
      ['The registry, Connect and SQL', 'services?\\.ts'],
      ['Brokers and their options', ''],
    ],
  },
}
