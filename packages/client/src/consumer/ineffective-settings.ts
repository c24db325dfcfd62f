import type { Logger } from '@ottla/platform'
import type { ConfigOf } from '../config/parse-settings.ts'
import { isSettingGiven } from '../config/shared-settings.ts'
import type { consumerSettings } from './consumer-settings.ts'

/**
 * Logs a warning for each consumer setting that has no effect because of another setting. Java's consumer rejects these
 * combinations.
 */
export function warnOfIneffectiveSettings(
  logger: Logger | undefined,
  options: object,
  config: ConfigOf<typeof consumerSettings>,
): void {
  const warn = (names: readonly string[], reason: string) => {
    const settings = names.filter((name) => isSettingGiven(options, name))
    if (settings.length > 0) logger?.warn({ settings }, `a setting has no effect: ${reason}`)
  }
  const { groupId, groupProtocol, heartbeatIntervalMs, sessionTimeoutMs, enableAutoCommit } = config
  if (groupId === undefined) {
    warn(['group.instance.id', ...(enableAutoCommit ? ['enable.auto.commit'] : [])], 'the consumer has no group.id')
  } else if (groupProtocol === 'consumer') {
    warn(['partition.assignment.strategy', 'heartbeat.interval.ms'], 'the broker decides with group.protocol=consumer')
  } else {
    warn(['group.remote.assignor'], 'it needs group.protocol=consumer')
    if (heartbeatIntervalMs >= sessionTimeoutMs) {
      const fields = { groupId, heartbeatIntervalMs, sessionTimeoutMs }
      logger?.warn(fields, 'the session will expire between heartbeats: lower heartbeat.interval.ms')
    }
  }
}
