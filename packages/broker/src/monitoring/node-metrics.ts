import type { BrokerConfig } from '@ottla/broker-config'
import { type BrokerImage, kraftVersionOf, type MetadataImage, supportedFeatures } from '@ottla/metadata'
import { boundedName, counter, defineMetrics, gauge, type MetricLabels, type MetricSeries } from '@ottla/platform'
import type { LogDirectory, LogManager } from '@ottla/storage'
import { type ReadMetrics, sumOf } from '../instruments/read-metric.ts'
import { listenerMetrics } from '../instruments/request-metrics.ts'
import type { Connection } from '../server/connection.ts'

/** The node state from which metrics are read. */
export interface ObservedCluster {
  readonly config: BrokerConfig
  readonly metadata: { readonly image: MetadataImage }
  readonly logs: Pick<LogManager, 'clusterId' | 'directories'>
  readonly connections: () => readonly Connection[]
}

const CONTROLLER = 'kafka.controller:type=KafkaController,name='
const APPLIED = 'kafka.server:type=broker-metadata-metrics,name='
const LOGS = 'kafka.log:type=LogManager,name='
const SERVER = 'kafka.server:type=KafkaServer,name='
const NODE = 'kafka.server:type=node-metrics,name='

/** Kafka's numeric codes for broker states. */
export const NodeState = { STARTING: 1, RUNNING: 3, SHUTTING_DOWN: 7 } as const
const RegistrationState = { FENCED: 10, CONTROLLED_SHUTDOWN: 20, ACTIVE: 30 } as const

export const nodeStateMetric = gauge(
  'kafka_server_broker_state',
  [],
  'State of this node: 1 starting, 3 running, 7 shutting down.',
  `${SERVER}BrokerState`,
)

/** Defines the metric for a field of `/proc/self/io`. */
function ioCounter(field: string, description: string) {
  const kafkaName = `${SERVER}linux-disk-${field.replaceAll('_', '-')}`
  return counter(`kafka_server_linux_disk_${field}_total`, [], `${description}. Linux only.`, kafkaName)
}

/** Process-level metrics, which the application that runs the broker must update. */
export const processMetrics = defineMetrics({
  appInfo: gauge(
    'kafka_server_app_info',
    ['version'],
    'Always 1; the label has the version of Ottla.',
    'kafka.server:type=app-info,name=version',
  ),
  startTimeMs: gauge(
    'kafka_server_start_time_ms',
    [],
    'Start of the process, in milliseconds since 1970.',
    'kafka.server:type=app-info,name=start-time-ms',
  ),
  heapUsedRatio: gauge(
    'kafka_server_heap_used_ratio',
    [],
    "Share of the main thread's heap limit that is in use. The process ends if live objects reach the limit.",
  ),
  idleSeconds: counter(
    'kafka_server_request_handler_idle_seconds_total',
    [],
    'Time that the event loop was idle. Its rate is the idle ratio, from 0 to 1.',
    'kafka.server:type=KafkaRequestHandlerPool,name=RequestHandlerAvgIdlePercent',
  ),
  networkThreadConnections: gauge(
    'kafka_network_thread_connections',
    ['thread'],
    'Connections of each running network thread. A thread starts when it is first needed.',
  ),
  networkThreadBusySeconds: counter(
    'kafka_network_thread_busy_seconds_total',
    ['thread'],
    'Time that a network thread was not idle. Its rate is the load, from 0 to 1.',
  ),
  networkThreadDeaths: counter(
    'kafka_network_thread_deaths_total',
    [],
    'Network threads that have died or could not start. The connections of a dead thread close.',
  ),
  diskReadBytes: ioCounter('read_bytes', 'Bytes that the process read from disks and not from the page cache'),
  diskWriteBytes: ioCounter('write_bytes', 'Bytes that the process wrote to disks'),
  diskReadChars: ioCounter('rchar', 'Bytes that the process read, including those from the page cache and sockets'),
  diskWriteChars: ioCounter('wchar', 'Bytes that the process wrote, including those to the page cache and sockets'),
  diskReadCalls: ioCounter('syscr', 'System calls with which the process read'),
  diskWriteCalls: ioCounter('syscw', 'System calls with which the process wrote'),
  diskCancelledBytes: ioCounter(
    'cancelled_write_bytes',
    'Written bytes that were deleted or truncated before they reached a disk',
  ),
  exportFailures: counter(
    'kafka_server_otlp_export_failures_total',
    [],
    'OTLP requests that failed, or were dropped because the collector was too slow.',
  ),
})

export const nodeMetrics: ReadMetrics<ObservedCluster> = {
  clusterId: {
    ...gauge(
      'kafka_server_cluster_info',
      ['cluster_id', 'node_id'],
      'Always 1; the labels identify this node.',
      `${SERVER}ClusterId`,
    ),
    read: ({ logs, config }) => [{ labels: { cluster_id: logs.clusterId, node_id: String(config.nodeId) }, value: 1 }],
  },
  appliedTimestamp: {
    ...gauge(
      'kafka_server_metadata_last_applied_record_timestamp_ms',
      [],
      'Timestamp of the last metadata record that this node has applied.',
      `${APPLIED}last-applied-record-timestamp`,
    ),
    read: ({ metadata }) => metadata.image.timestampMs,
  },
  ignoredVoters: {
    ...gauge(
      'kafka_server_ignored_static_voters',
      [],
      '1 if controller.quorum.voters is set but ignored, because the metadata log has the voters.',
      `${APPLIED}ignored-static-voters`,
    ),
    read: ({ metadata, config }) =>
      Number(kraftVersionOf(metadata.image) > 0 && config.controllerQuorumVoters.length > 0),
  },
  registration: {
    ...gauge(
      'kafka_controller_broker_registration_state',
      ['broker_id'],
      'State of a registered broker: 10 fenced, 20 in controlled shutdown, 30 active.',
      `${CONTROLLER}BrokerRegistrationState`,
    ),
    read: ({ metadata }) =>
      Array.from(metadata.image.brokers, ([id, broker]) => ({
        labels: { broker_id: String(id) },
        value: registrationOf(broker),
      })),
  },
  shuttingDown: {
    ...gauge(
      'kafka_controller_controlled_shutdown_brokers',
      [],
      'Brokers in controlled shutdown.',
      `${CONTROLLER}ControlledShutdownBrokerCount`,
    ),
    read: ({ metadata }) =>
      sumOf(
        metadata.image.brokers.values(),
        (broker) => registrationOf(broker) === RegistrationState.CONTROLLED_SHUTDOWN,
      ),
  },
  finalizedLevel: {
    ...gauge(
      'kafka_server_feature_finalized_level',
      ['feature_name'],
      'Finalized level of a feature in the cluster.',
      'kafka.server:type=MetadataLoader,name=FinalizedLevel',
    ),
    read: ({ metadata }) => Array.from(metadata.image.features, ([name, level]) => ofFeature(name, level)),
  },
  minimumLevel: {
    ...gauge(
      'kafka_server_feature_minimum_supported_level',
      ['feature_name'],
      'Lowest level of a feature that this node supports.',
      `${NODE}minimum-supported-level`,
    ),
    read: () => Array.from(supportedFeatures, ([name, { min }]) => ofFeature(name, min)),
  },
  maximumLevel: {
    ...gauge(
      'kafka_server_feature_maximum_supported_level',
      ['feature_name'],
      'Highest level of a feature that this node supports.',
      `${NODE}maximum-supported-level`,
    ),
    read: () => Array.from(supportedFeatures, ([name, { max }]) => ofFeature(name, max)),
  },
  directoryOffline: {
    ...gauge(
      'kafka_log_directory_offline',
      ['directory'],
      '1 for a log directory that has failed.',
      `${LOGS}LogDirectoryOffline`,
    ),
    read: eachDirectory(({ failure }) => failure !== undefined),
  },
  directoryCordoned: {
    ...gauge(
      'kafka_log_directory_cordoned',
      ['directory'],
      '1 for a cordoned log directory, which accepts no new partitions.',
      `${LOGS}LogDirectoryCordoned`,
    ),
    read: eachDirectory(({ isCordoned }) => isCordoned),
  },
  cordonedDirectories: {
    ...gauge(
      'kafka_log_cordoned_directories',
      [],
      'Cordoned log directories, which accept no new partitions.',
      `${LOGS}CordonedLogDirectoryCount`,
    ),
    read: ({ logs }) => sumOf(logs.directories, ({ isCordoned }) => isCordoned),
  },
}

/** The `listenerMetrics` that are computed from the open connections. */
export const connectionGauges: ReadMetrics<ObservedCluster> = {
  connections: {
    ...listenerMetrics.connections,
    read({ config, connections }) {
      const open = connections()
      // Listeners that were added after startup are known only through their connections.
      const names = new Set([...config.listeners.map(({ name }) => name), ...open.map((each) => each.listenerName)])
      return [...names].map((name) => ({
        labels: { listener: name },
        value: sumOf(open, ({ listenerName }) => listenerName === name),
      }))
    },
  },
  software: { ...listenerMetrics.software, read: ({ connections }) => bySoftware(connections()) },
  requestQueue: {
    ...listenerMetrics.requestQueue,
    read: ({ connections }) => sumOf(connections(), ({ waitingCount }) => waitingCount),
  },
  responseQueue: {
    ...listenerMetrics.responseQueue,
    read: ({ connections }) => sumOf(connections(), ({ unsentBytes }) => unsentBytes > 0),
  },
}

/**
 * The most client software names that get their own metric series. Only the most common names are kept, because clients
 * can send any name.
 */
const SOFTWARE_SERIES_MAX = 200

function bySoftware(connections: readonly Connection[]): MetricSeries[] {
  const counts = new Map<string, { labels: MetricLabels; value: number }>()
  for (const { listenerName, clientSoftwareName, clientSoftwareVersion } of connections) {
    const labels = {
      listener: listenerName,
      client_software_name: boundedName(clientSoftwareName),
      client_software_version: boundedName(clientSoftwareVersion),
    }
    const key = Object.values(labels).join(' ')
    counts.set(key, { labels, value: (counts.get(key)?.value ?? 0) + 1 })
  }
  return [...counts.values()].sort((left, right) => right.value - left.value).slice(0, SOFTWARE_SERIES_MAX)
}

function registrationOf({ isFenced, inControlledShutdown }: BrokerImage): number {
  if (isFenced) return RegistrationState.FENCED
  return inControlledShutdown ? RegistrationState.CONTROLLED_SHUTDOWN : RegistrationState.ACTIVE
}

function ofFeature(name: string, value: number): MetricSeries {
  return { labels: { feature_name: name }, value }
}

function eachDirectory(isSo: (directory: LogDirectory) => boolean): (node: ObservedCluster) => MetricSeries[] {
  return ({ logs }) =>
    logs.directories.map((directory) => ({ labels: { directory: directory.path }, value: Number(isSo(directory)) }))
}
