import { schemas } from '@ottla/connect'
import { pause } from '@ottla/connect/parts'
import { mirrorConnector } from './mirror-connector.ts'
import { encodeHeartbeat } from './records.ts'
import { HEARTBEATS_TOPIC } from './replication-policy.ts'
import { heartbeatConfig, intervalMsOf } from './settings.ts'

const bytesSchema = schemas.bytes()

/**
 * Writes timestamps to the target's `heartbeats` topic. Replicated copies of that topic show which flows work and how
 * far they lag.
 */
export const mirrorHeartbeatConnector = mirrorConnector(heartbeatConfig, {
  name: 'Heartbeat',
  sides: (config) => (intervalMsOf(config, 'emit.heartbeats') === undefined ? [] : ['target']),
  partitionFields: { sourceClusterAlias: 'string', targetClusterAlias: 'string' },
  async plan(flow) {
    await flow.ensureInternalTopic('target', HEARTBEATS_TOPIC, 'heartbeats.topic.replication.factor')
    return [{}]
  },
  start: ({ config, clock, signal, aliases: { source, target } }) => ({
    async poll() {
      await pause(clock, intervalMsOf(config, 'emit.heartbeats') ?? 0, signal)
      if (signal.aborted) return []
      const timestampMs = clock.now()
      return [
        {
          topic: HEARTBEATS_TOPIC,
          partition: 0,
          timestamp: timestampMs,
          keySchema: bytesSchema,
          valueSchema: bytesSchema,
          ...encodeHeartbeat({ sourceAlias: source, targetAlias: target, timestampMs }),
          sourcePartition: { sourceClusterAlias: source, targetClusterAlias: target },
          sourceOffset: { offset: 0 },
        },
      ]
    },
  }),
})
