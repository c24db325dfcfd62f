/**
 * The Kafka images that Ottla's broker image replaces. The broker reads this table, docs/reference/images.md is generated
 * from it, and a test compares it with deploy/image. The paths are those of the replaced image.
 */

interface DataPath {
  /** A volume at one of these paths selects the directory. */
  readonly volumes: readonly string[]
  /** The log directory. `{id}` stands for the node id. */
  readonly directory: string
  /** The original image's directory, if it differs. It is used only if it has data. `{host}` is the host name. */
  readonly original?: string
}

export interface ReplacedImage {
  readonly title: string
  readonly references: readonly string[]
  /** The effect of each group of variables, in Markdown. */
  readonly variables: Readonly<Record<string, string>>
  /** Variables that stand for a setting. The first one that is set applies. */
  readonly aliases?: Readonly<Record<string, string>>
  /** Variables with a shell command that prints the value of a setting. */
  readonly commands?: Readonly<Record<string, string>>
  /** The variable that lists topics to create. */
  readonly topicsVariable?: string
  /** Variables that have no effect, which the broker logs. */
  readonly unsupported?: readonly string[]
  readonly defaults: string
  readonly data: readonly DataPath[]
  readonly workingDirectory: string
  readonly toolsDirectory: string
  readonly startScripts: readonly string[]
  /** The log lines that tools wait for. `{id}` stands for the node id. */
  readonly readyLines: readonly string[]
}

const KRAFT_LINES = ['Transitioning from RECOVERY to RUNNING', '[KafkaRaftServer nodeId={id}] Kafka Server started']
const ZOOKEEPER_LINE = '[KafkaServer id={id}] started (kafka.server.KafkaServer)'

const SECRET_FILES = {
  'KAFKA_SSL_KEYSTORE_FILENAME KAFKA_SSL_TRUSTSTORE_FILENAME': 'Name stores in `/etc/kafka/secrets`',
  'KAFKA_SSL_KEYSTORE_CREDENTIALS KAFKA_SSL_KEY_CREDENTIALS KAFKA_SSL_TRUSTSTORE_CREDENTIALS':
    'Name files with their passwords there',
}

export const apache: ReplacedImage = {
  title: 'Apache',
  references: ['apache/kafka', 'apache/kafka-native'],
  variables: SECRET_FILES,
  defaults: 'Without variables, one node that advertises `localhost:9092`',
  data: ['/tmp/kraft-combined-logs', '/tmp/kafka-logs'].map((directory) => ({ volumes: [directory], directory })),
  workingDirectory: '/',
  toolsDirectory: '/opt/kafka/bin',
  startScripts: ['/etc/kafka/docker/run', '/__cacert_entrypoint.sh'],
  readyLines: KRAFT_LINES,
}

export const confluent: ReplacedImage = {
  title: 'Confluent',
  references: ['confluentinc/cp-kafka', 'confluentinc/cp-server', 'confluentinc/confluent-local'],
  variables: { ...SECRET_FILES, 'CONFLUENT_*': 'None; a log line names them' },
  defaults: '`listeners` is `advertised.listeners` on all addresses',
  data: [{ volumes: ['/var/lib/kafka/data'], directory: '/var/lib/kafka/data' }],
  workingDirectory: '/home/appuser',
  toolsDirectory: '/usr/bin',
  startScripts: ['run', 'bash-config', 'configure', 'ensure', 'launch'].map((name) => `/etc/confluent/docker/${name}`),
  readyLines: [...KRAFT_LINES, ZOOKEEPER_LINE],
}

export const bitnami: ReplacedImage = {
  title: 'Bitnami',
  references: ['bitnami/kafka', 'bitnamilegacy/kafka'],
  variables: {
    'KAFKA_CFG_*': 'Settings, which take precedence over `KAFKA_*`',
    KAFKA_KRAFT_CLUSTER_ID: 'The cluster id',
    'KAFKA_CLIENT_USERS KAFKA_CLIENT_PASSWORDS':
      'Users for PLAIN and SCRAM. SCRAM users are stored at the first start only. User and password variables also have a `_FILE` form.',
    'KAFKA_INTER_BROKER_USER KAFKA_INTER_BROKER_PASSWORD KAFKA_CONTROLLER_USER KAFKA_CONTROLLER_PASSWORD':
      'The logins of the nodes',
    'KAFKA_TLS_TYPE KAFKA_CERTIFICATE_PASSWORD KAFKA_TLS_TRUSTSTORE_FILE':
      'Read `kafka.keystore.*` and `kafka.truststore.*` in `certs` below the config directory',
    'KAFKA_TLS_CLIENT_AUTH KAFKA_TLS_<LISTENER>_CLIENT_AUTH': '`ssl.client.auth`; `required` by default',
    ALLOW_PLAINTEXT_LISTENER: '`allow.insecure.listeners`',
    'KAFKA_INITIAL_CONTROLLERS KAFKA_SKIP_KRAFT_STORAGE_INIT': 'Format a dynamic quorum, or do not format',
  },
  defaults:
    'Internal topics have one replica. There is no default password: a SASL listener without one stops the start.',
  data: [{ volumes: ['/bitnami', '/bitnami/kafka', '/bitnami/kafka/data'], directory: '/bitnami/kafka/data' }],
  workingDirectory: '/',
  toolsDirectory: '/opt/bitnami/kafka/bin',
  startScripts: [
    ...['entrypoint.sh', 'setup.sh', 'run.sh'].map((name) => `/opt/bitnami/scripts/kafka/${name}`),
    '/entrypoint.sh',
    '/run.sh',
  ],
  readyLines: [...KRAFT_LINES, ZOOKEEPER_LINE],
}

export const debezium: ReplacedImage = {
  title: 'Debezium',
  references: ['quay.io/debezium/kafka', 'debezium/kafka'],
  variables: {
    NODE_ROLE: '`combined` (the default), `broker` or `controller`',
    KAFKA_BROKER: 'The broker for the commands `watch-topic`, `create-topic` and `list-topics`',
  },
  aliases: {
    NODE_ID: 'broker.id',
    BROKER_ID: 'broker.id',
    ZOOKEEPER_CONNECT: 'zookeeper.connect',
    ADVERTISED_HOST_NAME: 'advertised.host.name',
    ADVERTISED_PORT: 'advertised.port',
  },
  topicsVariable: 'CREATE_TOPICS',
  unsupported: ['HOST_NAME', 'PORT', 'CONTROLLER_PORT', 'LOG_LEVEL', 'HEAP_OPTS', 'JMXPORT'],
  defaults:
    "Node 1 advertises the container's IP address. Internal topics have one replica, unless `KAFKA_PROCESS_ROLES` is set.",
  data: [{ volumes: ['/kafka/data'], directory: '/kafka/data/{id}' }],
  workingDirectory: '/kafka',
  toolsDirectory: '/kafka/bin',
  startScripts: ['/docker-entrypoint.sh'],
  readyLines: [...KRAFT_LINES, ZOOKEEPER_LINE],
}

export const wurstmeister: ReplacedImage = {
  title: 'wurstmeister',
  references: ['wurstmeister/kafka'],
  variables: {
    'KAFKA_ADVERTISED_HOST_NAME KAFKA_ADVERTISED_PORT KAFKA_PORT': 'Describe one plaintext listener',
    KAFKA_CREATE_TOPICS_SEPARATOR: 'The characters between topics, instead of a comma',
    'HOSTNAME_COMMAND PORT_COMMAND': 'Their output replaces `_{HOSTNAME_COMMAND}` and `_{PORT_COMMAND}` in settings',
  },
  commands: { HOSTNAME_COMMAND: 'advertised.host.name', BROKER_ID_COMMAND: 'broker.id', RACK_COMMAND: 'broker.rack' },
  topicsVariable: 'KAFKA_CREATE_TOPICS',
  unsupported: ['CUSTOM_INIT_SCRIPT'],
  defaults:
    'Node 1 on port 9092. Ottla does not ask Docker for the published port, so set `KAFKA_ADVERTISED_PORT` if it differs.',
  // A new container has a new host name, with which the original starts empty.
  data: [{ volumes: ['/kafka'], directory: '/kafka/kafka-logs-{id}', original: '/kafka/kafka-logs-{host}' }],
  workingDirectory: '/',
  toolsDirectory: '/opt/kafka/bin',
  startScripts: ['/usr/bin/start-kafka.sh'],
  readyLines: [ZOOKEEPER_LINE],
}

export const replacedImages: readonly ReplacedImage[] = [apache, confluent, bitnami, debezium, wurstmeister]

/** Returns the ready lines of all images, because the variables do not show which one a tool waits for. */
export function formatReadyLines(nodeId: number): string[] {
  const lines = new Set(replacedImages.flatMap(({ readyLines }) => readyLines))
  return [...lines].map((line) => line.replace('{id}', String(nodeId)))
}
