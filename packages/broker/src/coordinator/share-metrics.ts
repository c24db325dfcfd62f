import { counter, defineMetrics, gauge, histogram } from '@ottla/platform'

const OF_PARTITION = ['group', 'topic', 'partition']

/** The share group metrics of partition leaders. The series appear after the first request from a share consumer. */
export const shareMetrics = defineMetrics({
  acknowledgements: counter(
    'kafka_server_share_record_acknowledgements_total',
    ['ack_type'],
    'Records that share consumers have acknowledged: Accept, Release, Reject or Renew.',
    'kafka.server:type=ShareGroupMetrics,name=RecordAcknowledgementsPerSec',
  ),
  lockTimeouts: counter(
    'kafka_server_share_acquisition_lock_timeouts_total',
    [],
    'Records whose acquisition lock expired before they were acknowledged.',
    'kafka.server:type=SharePartitionMetrics,name=AcquisitionLockTimeoutPerSec',
  ),
  exhausted: counter(
    'kafka_server_share_records_exhausted_total',
    [],
    'Records that were archived because they reached the delivery limit.',
  ),
  deadLetters: counter('kafka_server_share_dead_letters_total', [], 'Records that were written to dead letter topics.'),
  deadLetterFailures: counter(
    'kafka_server_share_dead_letter_failures_total',
    [],
    'Writes to dead letter topics that failed and are retried.',
  ),
  loadTimeMs: histogram(
    'kafka_server_share_partition_load_time_ms',
    [],
    'Time that a leader took to read the state of a share partition.',
    'kafka.server:type=ShareGroupMetrics,name=PartitionLoadTimeMs',
  ),
  sessions: gauge(
    'kafka_server_share_sessions',
    [],
    'Share sessions on this broker.',
    'kafka.server:type=ShareSessionCache,name=ShareSessionsCount',
  ),
  sessionPartitions: gauge(
    'kafka_server_share_session_partitions',
    [],
    'Partitions in all share sessions.',
    'kafka.server:type=ShareSessionCache,name=SharePartitionsCount',
  ),
  inFlight: gauge(
    'kafka_server_share_in_flight_records',
    OF_PARTITION,
    'Records that share consumers have acquired and not yet acknowledged.',
    'kafka.server:type=SharePartitionMetrics,name=InFlightMessageCount',
  ),
  delayed: gauge('kafka_server_share_delayed_records', OF_PARTITION, 'Records that wait for their delivery time.'),
})
