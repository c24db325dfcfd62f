import { defineMetrics } from '@ottla/platform'

export const auditMetrics = defineMetrics({
  written: {
    name: 'ottla_audit_events_written_total',
    kind: 'counter',
    unit: 'count',
    labels: ['destination'],
    text: 'Audit events written to the file or the topic.',
  },
  dropped: {
    name: 'ottla_audit_events_dropped_total',
    kind: 'counter',
    unit: 'count',
    labels: ['destination'],
    text: 'Audit events that were lost because the queue of the file or the topic was full.',
  },
})
