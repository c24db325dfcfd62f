import type { Client, ConsumerOptions } from '@ottla/client'
import type { History, Reading } from './history.ts'
import { GROUP, idIn, TOPIC } from './topic.ts'

/** The consumers of the workload. Together they cover both group protocols and both isolation levels. */
export const READERS = [
  { groupId: GROUP, isolationLevel: 'read_committed', sessionTimeoutMs: 10_000, heartbeatIntervalMs: 1_000 },
  { groupId: 'consumer-group', isolationLevel: 'read_uncommitted', groupProtocol: 'consumer' },
] as const satisfies readonly ConsumerOptions[]

/** Consumes as a group member until the signal aborts, and adds each record to the history. */
export async function read(
  client: Client,
  options: (typeof READERS)[number],
  history: History,
  signal: AbortSignal,
): Promise<void> {
  const reading: Reading = { reader: options.groupId, isolation: options.isolationLevel, records: [] }
  history.readings.push(reading)
  const from = { topics: [TOPIC], autoOffsetReset: 'earliest', autoCommitIntervalMs: 500 } as const
  const consumer = client.consumer({ ...options, ...from, signal })
  try {
    for await (const { partition, offset, value } of consumer)
      reading.records.push({ partition, offset, id: idIn(value) })
  } finally {
    await consumer.close()
  }
}
