import type { ImageChanges, MetadataImage } from '@ottla/metadata'
import { counter, defineMetrics, gauge, histogram, MetricRegistry, type Metrics } from '@ottla/platform'
import { LeaderRecoveryState } from '../operations/replicas/partition-change.ts'

const CONTROLLER = 'kafka.controller:type=KafkaController,name='
const EVENTS = 'kafka.controller:type=ControllerEventManager,name='
const STATS = 'kafka.controller:type=ControllerStats,name='

/** The metrics of a controller. */
export const controllerMetrics = defineMetrics({
  queueTimeMs: histogram(
    'kafka_controller_event_queue_time_ms',
    [],
    'Time that an operation waited for its turn.',
    `${EVENTS}EventQueueTimeMs`,
  ),
  processingTimeMs: histogram(
    'kafka_controller_event_queue_processing_time_ms',
    [],
    'Time that an operation took to make its records.',
    `${EVENTS}EventQueueProcessingTimeMs`,
  ),
  started: counter(
    'kafka_controller_event_queue_operations_started_total',
    [],
    'Operations that the controller started.',
    `${CONTROLLER}EventQueueOperationsStartedCount`,
  ),
  timedOut: counter(
    'kafka_controller_event_queue_operations_timed_out_total',
    [],
    'Operations that timed out before their turn.',
    `${CONTROLLER}EventQueueOperationsTimedOutCount`,
  ),
  metadataErrors: counter(
    'kafka_controller_metadata_errors_total',
    [],
    'Operations that failed unexpectedly or made invalid records.',
    `${CONTROLLER}MetadataErrorCount`,
  ),
  commitLatencyMs: histogram(
    'kafka_server_raft_commit_latency_ms',
    [],
    'Time from appending metadata records until the quorum committed them.',
    'kafka.server:type=raft-metrics,name=commit-latency-avg',
  ),
  appendedRecords: counter(
    'kafka_server_raft_append_records_total',
    [],
    'Metadata records that this node appended as the leader.',
    'kafka.server:type=raft-metrics,name=append-records-rate',
  ),
  timedOutHeartbeats: counter(
    'kafka_controller_timed_out_broker_heartbeats_total',
    [],
    'Broker sessions that expired on this controller.',
    `${CONTROLLER}TimedOutBrokerHeartbeatCount`,
  ),
  heartbeatAgeMs: gauge(
    'kafka_controller_time_since_last_heartbeat_received_ms',
    ['broker_id'],
    'Time since the active controller last heard from a broker.',
    `${CONTROLLER}TimeSinceLastHeartbeatReceivedMs`,
  ),
  uncleanElections: counter(
    'kafka_controller_unclean_leader_elections_total',
    [],
    'Leaders that this controller elected from replicas that were not in sync. Records may have been lost.',
    `${STATS}UncleanLeaderElectionsPerSec`,
  ),
  eligibleElections: counter(
    'kafka_controller_elections_from_eligible_leader_replicas_total',
    [],
    'Leaders that this controller elected from the eligible leader replicas (KIP-966).',
    `${STATS}ElectionFromEligibleLeaderReplicasPerSec`,
  ),
})

/** The metrics of the balancer. Only the active controller reports them, while the balancer runs. */
export const balancerMetrics = defineMetrics({
  movesInFlight: gauge('ottla_balancer_moves_in_flight', [], 'Partitions that the balancer is copying.'),
  plannedMoves: gauge('ottla_balancer_planned_moves', [], 'Moves that are planned and have not started.'),
  blockedPartitions: gauge(
    'ottla_balancer_blocked_partitions',
    [],
    'Partitions with a replica that should leave a drained or dead broker but cannot.',
  ),
  deadBrokers: gauge(
    'ottla_balancer_dead_brokers',
    [],
    'Registered brokers that have been down for longer than balancer.dead.broker.timeout.ms.',
  ),
  drainedBrokers: gauge(
    'ottla_balancer_drained_brokers',
    [],
    'Running brokers that get no replicas because they are in balancer.drain.brokers.',
  ),
  endedMoves: counter(
    'ottla_balancer_moves_total',
    ['goal', 'outcome'],
    'Moves that have ended: completed, cancelled, timed-out, or overridden by an operator.',
  ),
  planningTimeMs: histogram('ottla_balancer_planning_time_ms', [], 'Time that a plan took, including its pauses.'),
})

export type ControllerMeter = ReturnType<typeof controllerMeter>

export function controllerMeter(metrics: Metrics = new MetricRegistry()) {
  return {
    queueTimeMs: metrics.histogram(controllerMetrics.queueTimeMs),
    processingTimeMs: metrics.histogram(controllerMetrics.processingTimeMs),
    started: metrics.counter(controllerMetrics.started),
    timedOut: metrics.counter(controllerMetrics.timedOut),
    metadataErrors: metrics.counter(controllerMetrics.metadataErrors),
    commitLatencyMs: metrics.histogram(controllerMetrics.commitLatencyMs),
    appendedRecords: metrics.counter(controllerMetrics.appendedRecords),
    timedOutHeartbeats: metrics.counter(controllerMetrics.timedOutHeartbeats),
    uncleanElections: metrics.counter(controllerMetrics.uncleanElections),
    eligibleElections: metrics.counter(controllerMetrics.eligibleElections),
  }
}

/** Counts the unclean and ELR elections in a metadata change: those whose new leader was not in the previous ISR. */
export function countElections(meter: ControllerMeter, image: MetadataImage, changes: ImageChanges): void {
  for (const [topicId, numbers] of changes.changedPartitions) {
    for (const number of numbers) {
      const before = changes.base.topicsById.get(topicId)?.partitions[number]
      const after = image.topicsById.get(topicId)?.partitions[number]
      if (before === undefined || after === undefined || after.leader === -1 || before.isr.includes(after.leader))
        continue
      if (before.eligibleLeaderReplicas.includes(after.leader)) meter.eligibleElections.add(1)
      // Count the election as unclean only if the leader is recovering. A leader from outside the previous ISR is not
      // enough, because completing a reassignment can elect a replica that has only just caught up.
      else if (after.leaderRecoveryState === LeaderRecoveryState.RECOVERING) meter.uncleanElections.add(1)
    }
  }
}
