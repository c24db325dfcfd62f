import { defineMetrics } from '@ottla/platform'
import { cleanerMetrics } from '@ottla/storage'
import { coordinatorMetrics } from './coordinator/coordinator-metrics.ts'
import { replicationMetrics } from './replica/replication-metrics.ts'

/**
 * The broker's core metrics. Where Kafka reports a rate (`...PerSec`), Ottla reports a total, and where Kafka reports
 * percentiles, a histogram. `kafkaName` is the equivalent MBean in Kafka. Only metrics that some code updates are
 * declared.
 */

/** Request metrics. The `request` label is the API name, such as Produce, Fetch or Metadata. */
export const requestMetrics = defineMetrics({
  requests: {
    name: 'kafka_network_requests_total',
    kind: 'counter',
    unit: 'count',
    labels: ['request', 'version'],
    text: 'Completed requests.',
    kafkaName: 'kafka.network:type=RequestMetrics,name=RequestsPerSec',
  },
  requestsRefused: {
    name: 'kafka_network_requests_refused_total',
    kind: 'counter',
    unit: 'count',
    labels: ['request'],
    text: 'Requests that closed their connection because the broker could not decode or serve them, including failed acks=0 produce requests.',
  },
  requestBytes: {
    name: 'kafka_network_request_bytes',
    kind: 'histogram',
    unit: 'bytes',
    labels: ['request'],
    text: 'Size of a request.',
    kafkaName: 'kafka.network:type=RequestMetrics,name=RequestBytes',
  },
  responseBytes: {
    name: 'kafka_network_response_bytes',
    kind: 'histogram',
    unit: 'bytes',
    labels: ['request'],
    text: 'Size of a response.',
  },
  requestTimeMs: {
    name: 'kafka_network_request_total_time_ms',
    kind: 'histogram',
    unit: 'ms',
    labels: ['request'],
    text: 'Time from the start of a request until its response is ready, including waits for records and replicas.',
    kafkaName: 'kafka.network:type=RequestMetrics,name=TotalTimeMs',
  },
})

/** Connections, and the memory of in-flight requests and responses. */
export const socketMetrics = defineMetrics({
  connections: {
    name: 'kafka_network_connections',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Open connections.',
    kafkaName: 'kafka.server:type=socket-server-metrics,name=connection-count',
  },
  requestMemoryUsedBytes: {
    name: 'kafka_network_request_memory_used_bytes',
    kind: 'gauge',
    unit: 'bytes',
    labels: [],
    text: 'Bytes of requests that have no response yet.',
    kafkaName: 'kafka.network:type=SocketServer,name=MemoryPoolUsed',
  },
  responseMemoryUsedBytes: {
    name: 'kafka_network_response_memory_used_bytes',
    kind: 'gauge',
    unit: 'bytes',
    labels: [],
    text: 'Bytes that unsent responses hold in memory.',
  },
  requestMemoryAvailableBytes: {
    name: 'kafka_network_request_memory_available_bytes',
    kind: 'gauge',
    unit: 'bytes',
    labels: [],
    text: 'Request memory that is left before the broker stops reading from connections.',
    kafkaName: 'kafka.network:type=SocketServer,name=MemoryPoolAvailable',
  },
  fetchSessions: {
    name: 'kafka_server_fetch_sessions',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Incremental fetch sessions.',
    kafkaName: 'kafka.server:type=FetchSessionCache,name=NumIncrementalFetchSessions',
  },
  fetchSessionPartitions: {
    name: 'kafka_server_fetch_session_partitions',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions in all incremental fetch sessions.',
    kafkaName: 'kafka.server:type=FetchSessionCache,name=NumIncrementalFetchPartitionsCached',
  },
})

/** This node's state in the metadata quorum. */
export const quorumMetrics = defineMetrics({
  activeControllers: {
    name: 'kafka_controller_active_controllers',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: '1 on the active controller, and 0 on all other nodes.',
    kafkaName: 'kafka.controller:type=KafkaController,name=ActiveControllerCount',
  },
  state: {
    name: 'kafka_server_raft_current_state',
    kind: 'gauge',
    unit: 'count',
    labels: ['state'],
    text: '1 for the current Raft state (leader, follower, observer, candidate, prospective, unattached or resigned), and 0 for the others.',
    kafkaName: 'kafka.server:type=raft-metrics,name=current-state',
  },
  leader: {
    name: 'kafka_server_raft_current_leader',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Node id of the leader; -1 while none is known.',
    kafkaName: 'kafka.server:type=raft-metrics,name=current-leader',
  },
  epoch: {
    name: 'kafka_server_raft_current_epoch',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Epoch of the quorum.',
    kafkaName: 'kafka.server:type=raft-metrics,name=current-epoch',
  },
  vote: {
    name: 'kafka_server_raft_current_vote',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Node id that this node has voted for in this epoch; -1 for none.',
    kafkaName: 'kafka.server:type=raft-metrics,name=current-vote',
  },
  highWatermark: {
    name: 'kafka_server_raft_high_watermark',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'High watermark of the metadata log on this node.',
    kafkaName: 'kafka.server:type=raft-metrics,name=high-watermark',
  },
  logEndOffset: {
    name: 'kafka_server_raft_log_end_offset',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'End offset of the metadata log on this node.',
    kafkaName: 'kafka.server:type=raft-metrics,name=log-end-offset',
  },
  logEndEpoch: {
    name: 'kafka_server_raft_log_end_epoch',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Epoch of the last record in the metadata log of this node.',
    kafkaName: 'kafka.server:type=raft-metrics,name=log-end-epoch',
  },
  voters: {
    name: 'kafka_server_raft_voters',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Controllers that vote.',
    kafkaName: 'kafka.server:type=raft-metrics,name=number-of-voters',
  },
  observers: {
    name: 'kafka_server_raft_observers',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Nodes that replicate the metadata log without voting. Reported by the leader, and 0 on other nodes.',
    kafkaName: 'kafka.server:type=raft-metrics,name=number-of-observers',
  },
})

/** The cluster's state according to this node's metadata image. */
export const metadataMetrics = defineMetrics({
  lastAppliedRecordOffset: {
    name: 'kafka_server_metadata_last_applied_record_offset',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Offset of the last metadata record that this node has applied.',
    kafkaName: 'kafka.server:type=broker-metadata-metrics,name=last-applied-record-offset',
  },
  activeBrokers: {
    name: 'kafka_controller_active_brokers',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Brokers that are registered and not fenced.',
    kafkaName: 'kafka.controller:type=KafkaController,name=ActiveBrokerCount',
  },
  fencedBrokers: {
    name: 'kafka_controller_fenced_brokers',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Brokers that are registered and fenced.',
    kafkaName: 'kafka.controller:type=KafkaController,name=FencedBrokerCount',
  },
  topics: {
    name: 'kafka_controller_topics',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Topics of the cluster.',
    kafkaName: 'kafka.controller:type=KafkaController,name=GlobalTopicCount',
  },
  partitions: {
    name: 'kafka_controller_partitions',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions of the cluster.',
    kafkaName: 'kafka.controller:type=KafkaController,name=GlobalPartitionCount',
  },
  offlinePartitions: {
    name: 'kafka_controller_offline_partitions',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions of the cluster without a leader.',
    kafkaName: 'kafka.controller:type=KafkaController,name=OfflinePartitionsCount',
  },
  preferredLeaderImbalance: {
    name: 'kafka_controller_preferred_replica_imbalance',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions of the cluster whose leader is not the preferred replica.',
    kafkaName: 'kafka.controller:type=KafkaController,name=PreferredReplicaImbalanceCount',
  },
  offlineDirectories: {
    name: 'kafka_log_offline_directories',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Log directories of this broker that have failed.',
    kafkaName: 'kafka.log:type=LogManager,name=OfflineLogDirectoryCount',
  },
  replicas: {
    name: 'kafka_server_partitions',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions that have a replica on this broker.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=PartitionCount',
  },
  leaders: {
    name: 'kafka_server_leaders',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions that this broker leads.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=LeaderCount',
  },
  underReplicatedPartitions: {
    name: 'kafka_server_under_replicated_partitions',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions that this broker leads and that have replicas out of sync.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions',
  },
  underMinIsrPartitions: {
    name: 'kafka_server_under_min_isr_partitions',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions that this broker leads and that reject acks=all, because the ISR is smaller than min.insync.replicas.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=UnderMinIsrPartitionCount',
  },
  atMinIsrPartitions: {
    name: 'kafka_server_at_min_isr_partitions',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions that this broker leads and that will reject acks=all if one more replica falls behind.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=AtMinIsrPartitionCount',
  },
})

/** The core metrics by subject, in the order of the reference page. */
export const brokerMetrics = {
  requests: requestMetrics,
  sockets: socketMetrics,
  quorum: quorumMetrics,
  metadata: metadataMetrics,
  replication: replicationMetrics,
  coordinators: coordinatorMetrics,
  compaction: cleanerMetrics,
} as const
