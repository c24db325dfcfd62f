import type { SettingTexts } from '@ottla/platform/config'
import type { BrokerConfig } from './broker-config.ts'
import { valueInForce } from './group-values.ts'

/** The effective timeouts and intervals of one consumer group. */
export interface ConsumerGroupConfig {
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly assignmentIntervalMs: number
}

export function resolveConsumerGroupConfig(broker: BrokerConfig, own: SettingTexts | undefined): ConsumerGroupConfig {
  return {
    sessionTimeoutMs: valueInForce(broker, own, 'consumer.session.timeout.ms'),
    heartbeatIntervalMs: valueInForce(broker, own, 'consumer.heartbeat.interval.ms'),
    assignmentIntervalMs: valueInForce(broker, own, 'consumer.assignment.interval.ms'),
  }
}
