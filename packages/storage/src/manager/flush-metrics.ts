import { defineMetrics } from '@ottla/platform'

export const flushMetrics = defineMetrics({
  flushTimeMs: {
    name: 'kafka_log_flush_time_ms',
    kind: 'histogram',
    unit: 'ms',
    labels: [],
    text: 'Time taken to sync a log to disk.',
    kafkaName: 'kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs',
  },
})
