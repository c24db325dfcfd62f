import { type Counter, counter, defineMetrics, type Metrics } from '@ottla/platform'

/** What this broker copies, and what is copied from it. */
export const replicationMetrics = defineMetrics({
  isrShrinks: {
    name: 'kafka_server_isr_shrinks_total',
    kind: 'counter',
    unit: 'count',
    labels: [],
    text: 'Times that a partition led here went on with fewer replicas in sync, because one had fallen behind.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=IsrShrinksPerSec',
  },
  isrExpands: {
    name: 'kafka_server_isr_expands_total',
    kind: 'counter',
    unit: 'count',
    labels: [],
    text: 'Times that a replica of a partition led here came back in sync.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=IsrExpandsPerSec',
  },
  isrUpdatesFailed: {
    name: 'kafka_server_isr_updates_failed_total',
    kind: 'counter',
    unit: 'count',
    labels: [],
    text: 'Changes of in-sync replicas that the controller has refused or not heard of.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=FailedIsrUpdatesPerSec',
  },
  maxLag: {
    name: 'kafka_server_replica_max_lag',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Records that the replica here that is farthest behind its leader still has to copy.',
    kafkaName: 'kafka.server:type=ReplicaFetcherManager,name=MaxLag,clientId=Replica',
  },
  bytesIn: {
    name: 'kafka_server_replication_bytes_in_total',
    kind: 'counter',
    unit: 'bytes',
    labels: [],
    text: 'Bytes of records that were copied from leaders.',
    kafkaName: 'kafka.server:type=BrokerTopicMetrics,name=ReplicationBytesInPerSec',
  },
  bytesOut: {
    name: 'kafka_server_replication_bytes_out_total',
    kind: 'counter',
    unit: 'bytes',
    labels: [],
    text: 'Bytes of records that followers were given.',
    kafkaName: 'kafka.server:type=BrokerTopicMetrics,name=ReplicationBytesOutPerSec',
  },
  reassignmentBytesIn: counter(
    'kafka_server_reassignment_bytes_in_total',
    [],
    'Bytes that were copied into replicas which a reassignment adds.',
    'kafka.server:type=BrokerTopicMetrics,name=ReassignmentBytesInPerSec',
  ),
  offlineReplicas: {
    name: 'kafka_server_offline_replicas',
    kind: 'gauge',
    unit: 'count',
    labels: [],
    text: 'Partitions that have a replica on this broker which cannot be served, because its data folder has failed.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=OfflineReplicaCount',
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
    text: 'Idempotent and transactional producers that the partitions on this broker remember.',
    kafkaName: 'kafka.server:type=ReplicaManager,name=ProducerIdCount',
  },
})

/** What replication counts as it goes on. */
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
