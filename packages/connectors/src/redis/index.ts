import { checkedSink } from '../settings/checked.ts'
import { redisOriginal, redisSettings } from './settings.ts'

/** A sink connector that sets each Redis key to its latest value. A tombstone deletes the key. */
export const redisSink = checkedSink({
  name: 'com.github.jcustenborder.kafka.connect.redis.RedisSinkConnector',
  settings: redisSettings,
  original: redisOriginal,
  validate: (settings) => ({
    ...(settings['redis.client.mode'] === 'Standalone' &&
      settings['redis.hosts'].length > 1 && { 'redis.hosts': 'several redis.hosts need redis.client.mode=Cluster' }),
  }),
  start: async (settings, context) => (await import('./redis-task.ts')).startRedisSink(settings, context),
})
