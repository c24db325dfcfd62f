import { type SettingTexts, UNREADABLE } from '@ottla/platform/config'
import type { BrokerConfig } from './broker-config.ts'
import { groupDefinition } from './definitions.ts'

type Field = keyof BrokerConfig

/** The group settings that a broker limits, each with the broker's fields for its default, minimum and maximum. */
const limits = {
  'consumer.session.timeout.ms': [
    'groupConsumerSessionTimeoutMs',
    'groupConsumerMinSessionTimeoutMs',
    'groupConsumerMaxSessionTimeoutMs',
  ],
  'consumer.heartbeat.interval.ms': [
    'groupConsumerHeartbeatIntervalMs',
    'groupConsumerMinHeartbeatIntervalMs',
    'groupConsumerMaxHeartbeatIntervalMs',
  ],
  'consumer.assignment.interval.ms': [
    'groupConsumerAssignmentIntervalMs',
    'groupConsumerMinAssignmentIntervalMs',
    'groupConsumerMaxAssignmentIntervalMs',
  ],
  'share.session.timeout.ms': [
    'groupShareSessionTimeoutMs',
    'groupShareMinSessionTimeoutMs',
    'groupShareMaxSessionTimeoutMs',
  ],
  'share.heartbeat.interval.ms': [
    'groupShareHeartbeatIntervalMs',
    'groupShareMinHeartbeatIntervalMs',
    'groupShareMaxHeartbeatIntervalMs',
  ],
  'share.assignment.interval.ms': [
    'groupShareAssignmentIntervalMs',
    'groupShareMinAssignmentIntervalMs',
    'groupShareMaxAssignmentIntervalMs',
  ],
  'share.record.lock.duration.ms': [
    'groupShareRecordLockDurationMs',
    'groupShareMinRecordLockDurationMs',
    'groupShareMaxRecordLockDurationMs',
  ],
  'share.delivery.count.limit': [
    'groupShareDeliveryCountLimit',
    'groupShareMinDeliveryCountLimit',
    'groupShareMaxDeliveryCountLimit',
  ],
  'share.partition.max.record.locks': [
    'groupSharePartitionMaxRecordLocks',
    'groupShareMinPartitionMaxRecordLocks',
    'groupShareMaxPartitionMaxRecordLocks',
  ],
  'streams.session.timeout.ms': [
    'groupStreamsSessionTimeoutMs',
    'groupStreamsMinSessionTimeoutMs',
    'groupStreamsMaxSessionTimeoutMs',
  ],
  'streams.heartbeat.interval.ms': [
    'groupStreamsHeartbeatIntervalMs',
    'groupStreamsMinHeartbeatIntervalMs',
    'groupStreamsMaxHeartbeatIntervalMs',
  ],
  'streams.assignment.interval.ms': [
    'groupStreamsAssignmentIntervalMs',
    'groupStreamsMinAssignmentIntervalMs',
    'groupStreamsMaxAssignmentIntervalMs',
  ],
  'streams.num.standby.replicas': ['groupStreamsNumStandbyReplicas', undefined, 'groupStreamsMaxStandbyReplicas'],
  'streams.num.warmup.replicas': ['groupStreamsNumWarmupReplicas', undefined, 'groupStreamsMaxWarmupReplicas'],
  'streams.task.offset.interval.ms': [
    'groupStreamsTaskOffsetIntervalMs',
    'groupStreamsMinTaskOffsetIntervalMs',
    undefined,
  ],
} as const satisfies Record<string, readonly [standard: Field, lowest: Field | undefined, highest: Field | undefined]>

export type LimitedName = keyof typeof limits
export const limitedNames = Object.keys(limits) as readonly LimitedName[]

/** A group override that is outside this broker's limits, and the value used instead. */
export interface OutOfLimits {
  readonly name: LimitedName
  readonly value: number
  readonly inForce: number
}

/** Returns a group's override of a setting, or `undefined` if there is none or it cannot be parsed. */
export function ownValue<Value>(own: SettingTexts | undefined, name: string): Value | undefined {
  const text = own?.get(name)
  const value = text === undefined ? UNREADABLE : groupDefinition.settings.get(name)!.type.read(text)
  return value === UNREADABLE ? undefined : (value as Value)
}

/**
 * Returns the group's override, or else the broker's default. An override is clamped to the broker's limits: it was
 * valid when it was set, but limits differ between brokers and can change.
 */
export function valueInForce(broker: BrokerConfig, own: SettingTexts | undefined, name: LimitedName): number {
  const [standard, lowest, highest] = limits[name]
  const value = ownValue<number>(own, name)
  if (value === undefined) return broker[standard]
  return Math.max(
    lowest === undefined ? 0 : broker[lowest],
    highest === undefined ? value : Math.min(broker[highest], value),
  )
}

/** Lists the overrides of a group that are clamped to the broker's limits. */
export function groupValuesOutOfLimits(broker: BrokerConfig, own: SettingTexts): OutOfLimits[] {
  return limitedNames.flatMap((name) => {
    const [value, inForce] = [ownValue<number>(own, name), valueInForce(broker, own, name)]
    return value === undefined || value === inForce ? [] : [{ name, value, inForce }]
  })
}

/**
 * Checks that each session timeout exceeds the heartbeat interval. Otherwise members would expire between heartbeats.
 */
export function groupSessionProblem(broker: BrokerConfig, own: SettingTexts): string | undefined {
  for (const kind of ['consumer', 'share', 'streams'] as const) {
    const session = valueInForce(broker, own, `${kind}.session.timeout.ms`)
    const heartbeat = valueInForce(broker, own, `${kind}.heartbeat.interval.ms`)
    if (session > heartbeat) continue
    return `${kind}.session.timeout.ms (${session}) must be more than ${kind}.heartbeat.interval.ms (${heartbeat})`
  }
  return undefined
}
