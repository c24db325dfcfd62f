import { type BrokerConfig, ownValue, valueInForce } from '@ottla/broker-config'
import type { SettingTexts } from '@ottla/platform/config'

/** The timeouts, limits and delivery settings of one share group. */
export interface ShareGroupConfig {
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly assignmentIntervalMs: number
  readonly lockDurationMs: number
  readonly deliveryCountLimit: number
  readonly recordLocksMax: number
  /** `latest`, `earliest` or `by_duration:...` */
  readonly autoOffsetReset: string
  readonly isReadCommitted: boolean
  readonly isRenewEnabled: boolean
  /** The dead letter topic, or an empty string if the group has none. */
  readonly deadLetterTopic: string
  readonly copiesDeadRecords: boolean
  readonly delayMs: number
  readonly readsDelayHeaders: boolean
  readonly readsPriorityHeader: boolean
  readonly priorityKeyPrefixes: readonly string[]
}

/**
 * Resolves a share group's config from its overrides and the broker config. Numbers are clamped to the broker's limits.
 */
export function resolveShareGroupConfig(broker: BrokerConfig, own: SettingTexts | undefined): ShareGroupConfig {
  return {
    sessionTimeoutMs: valueInForce(broker, own, 'share.session.timeout.ms'),
    heartbeatIntervalMs: valueInForce(broker, own, 'share.heartbeat.interval.ms'),
    assignmentIntervalMs: valueInForce(broker, own, 'share.assignment.interval.ms'),
    lockDurationMs: valueInForce(broker, own, 'share.record.lock.duration.ms'),
    deliveryCountLimit: valueInForce(broker, own, 'share.delivery.count.limit'),
    recordLocksMax: valueInForce(broker, own, 'share.partition.max.record.locks'),
    autoOffsetReset: ownValue(own, 'share.auto.offset.reset') ?? 'latest',
    isReadCommitted: ownValue(own, 'share.isolation.level') === 'read_committed',
    isRenewEnabled: ownValue(own, 'share.renew.acknowledge.enable') ?? true,
    deadLetterTopic: ownValue(own, 'errors.deadletterqueue.topic.name') ?? '',
    copiesDeadRecords: ownValue(own, 'errors.deadletterqueue.copy.record.enable') ?? false,
    delayMs: ownValue(own, 'share.delivery.delay.ms') ?? 0,
    readsDelayHeaders: ownValue(own, 'share.delivery.delay.headers.enable') ?? false,
    readsPriorityHeader: ownValue(own, 'share.priority.header.enable') ?? false,
    priorityKeyPrefixes: ownValue(own, 'share.priority.key.prefixes') ?? [],
  }
}

/** Whether the leader must inspect records before delivery, for delays or priorities. */
export function looksAhead(config: ShareGroupConfig): boolean {
  const { delayMs, readsDelayHeaders, readsPriorityHeader, priorityKeyPrefixes } = config
  return delayMs > 0 || readsDelayHeaders || readsPriorityHeader || priorityKeyPrefixes.length > 0
}
