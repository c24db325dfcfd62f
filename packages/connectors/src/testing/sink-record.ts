import type { SinkRecord } from '@ottla/connect'

/** Creates a test record for the topic `orders`. */
export function sinkRecord(offset: number, given: Partial<SinkRecord> = {}): SinkRecord {
  const { topic = 'orders', partition = 0 } = given
  return {
    kind: 'sink',
    topic,
    partition,
    offset,
    originalTopic: topic,
    originalPartition: partition,
    originalOffset: offset,
    keySchema: null,
    key: null,
    valueSchema: null,
    value: null,
    timestamp: 0,
    timestampType: 'CreateTime',
    headers: [],
    ...given,
  }
}
