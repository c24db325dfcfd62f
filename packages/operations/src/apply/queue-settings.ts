/** The settings of a share group that the fields of a queue stand for. */
export const queueSettings = {
  start: 'share.auto.offset.reset',
  attempts: 'share.delivery.count.limit',
  delays: 'share.delivery.delay.headers.enable',
  priorities: 'share.priority.header.enable',
  keyPrefixes: 'share.priority.key.prefixes',
  deadLetterTopic: 'errors.deadletterqueue.topic.name',
  copies: 'errors.deadletterqueue.copy.record.enable',
  isolation: 'share.isolation.level',
} as const
