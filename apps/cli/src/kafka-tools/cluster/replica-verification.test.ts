import { connect } from '@ottla/client'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { startCluster } from '@ottla/testing'
import { expect, it, vi } from 'vitest'
import { ReplicaComparison } from './replica-comparison.ts'
import { verifyReplicas } from './replica-verification.ts'

it('reads all replicas to the end, and reports the lag of a replica whose broker has stopped', {
  tags: 'slow',
}, async () => {
  await using kafka = await startCluster({ topics: { orders: 1, other: 1 }, timeout: '2m' })
  await using client = await connect({ bootstrapServers: kafka.brokers })
  await kafka.topic('orders').produce(['a', 'b'])
  const lines: string[] = []
  const onLine = (line: string) => void lines.push(line)
  const sees = (text: string) => vi.waitUntil(() => lines.some((line) => line.includes(text)), 120_000)
  const stop = new AbortController()
  const options = { topics: /orders/, at: 'earliest', fetchBytes: 1, maxWaitMs: 10, reportIntervalMs: 0 } as const
  const verifying = verifyReplicas(client, { ...options, stop: stop.signal, onLine, onProblem: onLine })
  try {
    await Promise.race([verifying, sees('max lag is 0 for partition orders-0 at offset 2 among 1 partitions')])
    await kafka.broker(3).stop()
    await kafka.topic('orders').produce(['c'])
    await sees('broker 3 cannot be read')
    await sees('max lag is 1 for partition orders-0 at offset 2 ')
    await kafka.topic('orders').produce(['d'])
    // Deletes offset 2, at which the comparison is waiting.
    await client.admin.topics.deleteRecords([{ topic: 'orders', partition: 0, offset: 3 }])
    await kafka.broker(3).start()
    await sees('max lag is 0 for partition orders-0 at offset 4 ')
  } finally {
    stop.abort()
    await verifying
  }
  expect(lines.join()).not.toContain('checksum')
})

function answerOf(...batches: string[]) {
  let highWatermark = 0
  const built = batches.map((letters) => {
    const builder = new RecordBatchBuilder({ baseOffset: highWatermark })
    for (const letter of letters) builder.append(0, null, Buffer.from(letter))
    highWatermark += letters.length
    return builder.buildSync()
  })
  return { highWatermark, records: Buffer.concat(built) }
}

it('reports a batch whose content differs, and throws if offsets differ', () => {
  const compare = (...ofSecond: string[]) => {
    const comparison = new ReplicaComparison({ topic: 't', partition: 0, replicas: [1, 2], offset: 0 })
    const answers = new Map([answerOf('ab', 'c', 'd'), answerOf(...ofSecond)].map((one, index) => [index + 1, one]))
    return [comparison.compare(answers), comparison.offset, comparison.lag]
  }
  expect(compare('ab', 'c')).toEqual([[], 3, 1])
  expect(compare('ab', 'x', 'd')).toEqual([[expect.stringContaining('t-0 has unmatched checksum at offset 2;')], 4, 0])
  expect(() => compare('a', 'b')).toThrow("replica 1's offset 1 doesn't match replica 2's offset 0")
})
