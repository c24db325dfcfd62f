import type { MetricDefinition, MetricLabels } from '@ottla/platform'
import {
  type Attributes,
  camelCased,
  histogramAttributes,
  meterAttributes,
  type Reading,
  suffixedAttributes,
  tagsOf,
} from './readings.ts'

/** How one metric appears under one JMX object name. */
export interface View {
  /** The object name without tags. */
  readonly object: string
  readonly attributes: (reading: Reading) => Attributes
  /** Maps labels to tags. Defaults to `tagsOf`. */
  readonly tags?: (labels: MetricLabels) => MetricLabels
  /** Shows the sum of all series of a counter instead of each series. */
  readonly isSum?: boolean
  /** Selects the series that appear. Defaults to all. */
  readonly when?: (reading: Reading) => boolean
}

export function viewsOf(definition: MetricDefinition): readonly View[] {
  const { name, kafkaName } = definition
  if (kafkaName === undefined) return []
  const plain = plainView(definition, kafkaName)
  // Kafka also reports each topic metric without the topic tag, as a total for the broker.
  if (definition.labels.join() === 'topic') return [plain, { ...plain, isSum: true }]
  if (name.startsWith('kafka_server_linux_disk_'))
    return [plain, valueView(kafkaName.replace('KafkaServer', 'ControllerServer'))]
  return specialViews[name]?.(plain) ?? [plain]
}

/**
 * Builds the default JMX view of a metric. If the `type` in its Kafka name is lowercase, it is one of Kafka's newer
 * metrics, for which `name` is an attribute of a shared MBean. Older metrics have one MBean each.
 */
function plainView({ kind, unit }: MetricDefinition, kafkaName: string): View {
  const [, object, attribute] = /^(.*:type=[a-z][^,]*),name=(.*)$/.exec(kafkaName) ?? []
  if (object !== undefined && attribute !== undefined) {
    const view = { object, attributes: (reading: Reading) => suffixedAttributes(attribute, reading) }
    const isOfThread = object === SOCKETS && !attribute.includes('accept')
    return isOfThread ? { ...view, tags: (labels) => ({ ...tagsOf(labels), ...ONLY_THREAD }) } : view
  }
  if (kind === 'histogram') return { object: kafkaName, attributes: histogramAttributes }
  const isMeter = kind === 'counter' && /(PerSec|Rate|Percent|-io)$/.test(kafkaName)
  if (!isMeter) return valueView(kafkaName)
  return { object: kafkaName, attributes: (reading) => meterAttributes(reading, unit === 'bytes' ? 'bytes' : 'events') }
}

const SERVER = 'kafka.server:type='
const SOCKETS = `${SERVER}socket-server-metrics`
const CONTROLLER = 'kafka.controller:type=KafkaController,name='
const GROUPS = 'kafka.coordinator.group:type=GroupMetadataManager,name=NumGroups'
const READER_POOL = 'org.apache.kafka.storage.internals.log:type=RemoteStorageThreadPool,name='
const CLASSIC_STATES = ['Empty', 'PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead']
const RATE_ATTRIBUTES = {
  Produce: 'byte-rate',
  Fetch: 'byte-rate',
  Request: 'request-time',
  ControllerMutation: 'mutation-rate',
}
/** The event loop is reported as Kafka's only network thread. */
const ONLY_THREAD = { networkProcessor: '0' }
const noTags = () => ({})

type Special = (plain: View) => readonly View[]

/** Metrics that Kafka has under several names, or in another shape. */
const specialViews: Readonly<Record<string, Special>> = {
  kafka_network_connections: () => [],
  // The rules of the JMX exporter depend on the order of the tags.
  kafka_network_client_software_connections: (plain) => [
    { ...plain, tags: ({ listener = '', ...software }) => tagsOf({ ...software, listener, ...ONLY_THREAD }) },
  ],
  kafka_network_connection_creation_total: (plain) => [
    plain,
    { object: SOCKETS, attributes: rateAs('connection-accept-rate') },
  ],
  kafka_server_socket_server_expired_connections_killed_total: (plain) => [
    plain,
    { ...valueView('kafka.network:type=SocketServer,name=ExpiredConnectionsKilledCount'), isSum: true },
  ],
  kafka_network_response_queue_size: (plain) => [plain, { ...plain, tags: () => ({ processor: '0' }) }],
  kafka_server_metadata_last_applied_record_offset: alsoAs(`${CONTROLLER}LastAppliedRecordOffset`),
  kafka_server_metadata_last_applied_record_timestamp_ms: alsoAs(`${CONTROLLER}LastAppliedRecordTimestamp`),
  kafka_server_metadata_last_applied_record_lag_ms: alsoAs(`${CONTROLLER}LastAppliedRecordLagMs`),
  kafka_server_ignored_static_voters: alsoAs(`${CONTROLLER}IgnoredStaticVoters`),
  kafka_server_raft_current_leader: alsoAs(`${SERVER}MetadataLoader,name=CurrentControllerId`),
  kafka_server_delayed_operations: alsoAs(`${SERVER}DelayedOperationPurgatory,name=PurgatorySize`),
  kafka_server_remote_waiting_requests: alsoAs(`${SERVER}DelayedOperationPurgatory,name=NumDelayedOperations`),
  kafka_log_remote_readers_idle_ratio: alsoAs(`${READER_POOL}RemoteLogReaderAvgIdlePercent`),
  kafka_log_remote_queued_reads: alsoAs(`${READER_POOL}RemoteLogReaderTaskQueueSize`),
  kafka_server_remote_copy_quota_bytes_per_second: () => [byteRateView('RLMCopy')],
  kafka_server_remote_fetch_quota_bytes_per_second: () => [byteRateView('RLMFetch')],
  kafka_server_remote_copy_throttle_time_ms: () => [
    {
      object: `${SERVER}RemoteLogManager`,
      attributes: (reading) => suffixedAttributes('remote-copy-throttle-time-avg', reading),
    },
  ],
  kafka_server_remote_fetch_throttle_time_ms: () => [
    {
      object: `${SERVER}RemoteLogManager`,
      attributes: (reading) => suffixedAttributes('remote-fetch-throttle-time-avg', reading),
    },
  ],
  kafka_server_raft_high_watermark: (plain) => [
    plain,
    { object: `${CONTROLLER}LastCommittedRecordOffset`, attributes: ({ value }) => ({ Value: value - 1 }) },
  ],
  kafka_server_raft_current_state: ({ object }) => [labelView(object, 'current-state', 'state')],
  kafka_server_cluster_info: ({ object }) =>
    [object, `${SERVER}ControllerServer,name=ClusterId`].map((name) => labelView(name, 'Value', 'cluster_id')),
  kafka_server_app_info: ({ object }) => [labelView(object, 'version', 'version')],
  kafka_server_metadata_batch_processing_time_ms: (plain) => [
    { ...plain, attributes: (reading) => histogramAttributes(reading, 1_000) },
  ],
  kafka_server_fetcher_lag: (plain) => [{ ...plain, tags: (labels) => ({ clientId: 'Replica', ...labels }) }],
  kafka_log_flush_time_ms: timerViews,
  kafka_log_remote_read_time_ms: timerViews,
  kafka_server_feature_finalized_level: (plain) => [
    { ...plain, tags: (labels) => ({ featureName: camelCased(labels.feature_name!) }) },
    oneSeriesView(`${SERVER}MetadataLoader,name=CurrentMetadataVersion`, 'feature_name', 'metadata.version'),
  ],
  kafka_server_feature_minimum_supported_level: withDashedFeature,
  kafka_server_feature_maximum_supported_level: withDashedFeature,
  kafka_server_request_handler_idle_seconds_total: idleViews,
  kafka_coordinator_groups: (plain) => [plain, oneSeriesView(GROUPS, 'protocol', 'classic')],
  kafka_coordinator_classic_groups: () => [
    ...CLASSIC_STATES.map((state) => oneSeriesView(`${GROUPS}${state}`, 'state', state)),
    groupCoordinatorView('classic-group-count'),
  ],
  kafka_coordinator_offsets: (plain) => [plain, groupCoordinatorView('offset-count')],
  kafka_coordinator_partitions: byCoordinator,
  kafka_coordinator_partition_load_time_ms: byCoordinator,
  kafka_coordinator_batch_flush_time_ms: (plain) =>
    [plain, { ...plain, attributes: rateAs('batch-flush-rate') }].flatMap(byCoordinator),
  kafka_server_quota_rate: () => byQuota(undefined),
  kafka_server_quota_throttle_time_avg_ms: () => byQuota('throttle-time'),
  kafka_server_quota_throttled_clients: () => byQuota('queue-size'),
}

function valueView(object: string): View {
  return { object, attributes: ({ value }) => ({ Value: value }) }
}

function timerViews(plain: View): View[] {
  const attributes: View['attributes'] = (reading) => ({
    ...histogramAttributes(reading),
    ...meterAttributes(reading, 'calls'),
    LatencyUnit: 'MILLISECONDS',
  })
  return [{ ...plain, attributes }]
}

function byteRateView(type: string): View {
  return { object: SERVER + type, attributes: ({ value }) => ({ 'byte-rate': value }) }
}

function alsoAs(object: string): Special {
  return (plain) => [plain, valueView(object)]
}

function rateAs(attribute: string): View['attributes'] {
  return ({ rates }) => ({ [attribute]: rates[0]! })
}

function oneSeriesView(object: string, label: string, wanted: string): View {
  return { ...valueView(object), tags: noTags, when: ({ labels }) => labels[label] === wanted }
}

/**
 * Builds a view with a string attribute. Prometheus metrics hold strings only in labels, so the attribute's value is
 * the given label of the series whose value is 1.
 */
function labelView(object: string, attribute: string, label: string): View {
  return {
    object,
    tags: noTags,
    when: ({ value }) => value === 1,
    attributes: ({ labels }) => ({ [attribute]: labels[label]! }),
  }
}

function withDashedFeature(plain: View): View[] {
  return [{ ...plain, tags: (labels) => ({ 'feature-name': labels.feature_name!.replaceAll('.', '-') }) }]
}

/**
 * Reports the event loop's idle ratio as the idle ratio of each of Kafka's thread pools, because the event loop does
 * the work of all of them.
 */
function idleViews(plain: View): View[] {
  const attributes = rateAs('Value')
  return [
    ...['', 'Broker', 'Controller'].map((role) => ({
      ...plain,
      object: plain.object.replace('name=', `name=${role}`),
    })),
    { object: 'kafka.network:type=SocketServer,name=NetworkProcessorAvgIdlePercent', attributes },
    { object: 'kafka.network:type=Processor,name=IdlePercent', attributes, tags: () => ONLY_THREAD },
    { object: 'kafka.controller:type=ControllerEventManager,name=AvgIdleRatio', attributes },
    { object: `${SERVER}MetadataLoader,name=AvgIdleRatio`, attributes },
    { object: `${SERVER}group-coordinator-metrics`, attributes: rateAs('thread-idle-ratio-avg') },
    { object: `${SERVER}raft-metrics`, attributes: rateAs('poll-idle-ratio-avg') },
  ]
}

function byCoordinator(plain: View): View[] {
  return ['group', 'transaction', 'share'].map((kind) => ({
    ...plain,
    object: `${SERVER}${kind}-coordinator-metrics`,
    tags: ({ coordinator: _kind, ...rest }) => rest,
    when: ({ labels }) => labels.coordinator === kind,
  }))
}

/** Builds one view per quota type. Without `attribute`, each type uses Kafka's name for its rate. */
function byQuota(attribute: string | undefined): View[] {
  return Object.entries(RATE_ATTRIBUTES).map(([kind, rateAttribute]) => ({
    object: `${SERVER}${kind}`,
    attributes: ({ value }) => ({ [attribute ?? rateAttribute]: value }),
    tags: ({ quota: _kind, ...rest }) => tagsOf(rest),
    when: ({ labels }) => labels.quota === kind,
  }))
}

/** The second name that Kafka 4.4 has for a gauge of GroupMetadataManager (KIP-1301). */
function groupCoordinatorView(attribute: string): View {
  return {
    object: `${SERVER}group-coordinator-metrics`,
    attributes: (reading) => suffixedAttributes(attribute, reading),
  }
}
