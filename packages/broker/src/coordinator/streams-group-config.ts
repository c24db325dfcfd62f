import { type BrokerConfig, ownValue, valueInForce } from '@ottla/broker-config'
import type { StreamsGroupConfig } from '@ottla/coordinator'
import type { SettingTexts } from '@ottla/platform/config'

/**
 * Resolves a streams group's config from its overrides and the broker config. Overrides are clamped to the broker's
 * limits.
 */
export function resolveStreamsGroupConfig(broker: BrokerConfig, own: SettingTexts | undefined): StreamsGroupConfig {
  return {
    sessionTimeoutMs: valueInForce(broker, own, 'streams.session.timeout.ms'),
    heartbeatIntervalMs: valueInForce(broker, own, 'streams.heartbeat.interval.ms'),
    assignmentIntervalMs: valueInForce(broker, own, 'streams.assignment.interval.ms'),
    initialRebalanceDelayMs:
      ownValue(own, 'streams.initial.rebalance.delay.ms') ?? broker.groupStreamsInitialRebalanceDelayMs,
    standbyReplicas: valueInForce(broker, own, 'streams.num.standby.replicas'),
    warmupReplicas: valueInForce(broker, own, 'streams.num.warmup.replicas'),
    acceptableRecoveryLag: ownValue(own, 'streams.acceptable.recovery.lag') ?? broker.groupStreamsAcceptableRecoveryLag,
    taskOffsetIntervalMs: valueInForce(broker, own, 'streams.task.offset.interval.ms'),
    rackAwareTags: ownValue(own, 'streams.rack.aware.assignment.tags') ?? broker.groupStreamsRackAwareAssignmentTags,
    storesDescription: broker.groupStreamsTopologyDescriptionEnable,
  }
}
