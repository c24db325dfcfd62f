import { type Counter, counter, defineMetrics, type Metrics } from '@ottla/platform'

/** Metrics for replication to and from this broker. */
export const replicationMetrics = defineMetrics({
  isrShrinks: {
    name: 'kafka_server_isr_shrinks_total',
    kind: 'counter',
    unit: 'count',
    labels: [],
    text: 'ISR shrinks of partitions that this broker leads.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=IsrShrinksPerSec',
  },
  isrExpands: {
    name: 'kafka_server_isr_expands_total',
    kind: 'counter',
    unit: 'count',
    labels: [],
    text: 'ISR expansions of partitions that this broker leads.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=IsrExpandsPerSec',
  },
  isrUpdatesFailed: {
    name: 'kafka_server_isr_updates_failed_total',
    kind: 'counter',
    unit: 'count',
    labels: [],
    text: 'ISR changes that the controller rejected or did not receive.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=FailedIsrUpdatesPerSec',
  },
  maxLag: {
    name: 'kafka_server_replica_max_lag',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Largest lag, in records, of any follower replica on this broker.',
    kafkaName: 'kafka.server:type=ReplicaFetcherManager,name=MaxLag,clientId=Replica',
  },
  bytesIn: {
    name: 'kafka_server_replication_bytes_in_total',
    kind: 'counter',
    unit: 'bytes',
    labels: [],
    text: 'Bytes of records replicated from leaders.',
    kafkaName: 'kafka.server:type=BrokerTopicMetrics,name=ReplicationBytesInPerSec',
  },
  bytesOut: {
    name: 'kafka_server_replication_bytes_out_total',
    kind: 'counter',
    unit: 'bytes',
    labels: [],
    text: 'Bytes of records sent to followers.',
    kafkaName: 'kafka.server:type=BrokerTopicMetrics,name=ReplicationBytesOutPerSec',
  },
  reassignmentBytesIn: counter(
    'kafka_server_reassignment_bytes_in_total',
    [],
    'Bytes replicated into replicas that a reassignment is adding.',
    'kafka.server:type=BrokerTopicMetrics,name=ReassignmentBytesInPerSec',
  ),
  offlineReplicas: {
    name: 'kafka_server_offline_replicas',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Replicas on this broker that cannot be served because their log directory has failed.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=OfflineReplicaCount',
  },
  damagedReplicas: {
    name: 'kafka_server_damaged_replicas',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Replicas on this broker whose log is damaged, or is being copied from the leader again.',
  },
  reassigningPartitions: {
    name: 'kafka_server_reassigning_partitions',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions that this broker leads and that are moving to other brokers.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=ReassigningPartitions',
  },
  producerIds: {
    name: 'kafka_server_producer_ids',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Idempotent and transactional producer states in the partitions on this broker.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=ProducerIdCount',
  },
})

/** The counters that replication updates. */
export type ReplicationCounters = ReturnType<typeof replicationCounters>

export function replicationCounters(metrics: Pick<Metrics, 'counter'>) {
  const counterOf = (name: keyof typeof replicationMetrics): Counter => metrics.counter(replicationMetrics[name])
  return {
    isrShrinks: counterOf('isrShrinks'),
    isrExpands: counterOf('isrExpands'),
    isrUpdatesFailed: counterOf('isrUpdatesFailed'),
    bytesIn: counterOf('bytesIn'),
    bytesOut: counterOf('bytesOut'),
    reassignmentBytesIn: counterOf('reassignmentBytesIn'),
  }
}
