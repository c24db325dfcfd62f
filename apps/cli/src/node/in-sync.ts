import { connect } from '@ottla/client'

const POLL_MS = 500

/** Waits until a broker is in the ISR of all its partitions. Rejects after the timeout. */
export async function untilInSync(brokerId: number, bootstrapServers: string, timeoutMs: number): Promise<void> {
  const client = await connect({
    'client.id': 'ottla-node',
    logger: false,
    bootstrapServers,
    retryTimeoutMs: timeoutMs,
  })
  try {
    const deadlineMs = client.clock.monotonicMs() + timeoutMs
    for (;;) {
      const partitions = (await client.admin.topics.list()).flatMap((topic) => topic.partitions)
      const behind = partitions.filter(({ replicas, isr }) => replicas.includes(brokerId) && !isr.includes(brokerId))
      if (behind.length === 0) return
      if (client.clock.monotonicMs() > deadlineMs) {
        throw new Error(`broker ${brokerId} is behind in ${behind.length} partitions after ${timeoutMs / 1000} s`)
      }
      await client.clock.sleep(POLL_MS)
    }
  } finally {
    await client.close()
  }
}
