import { expect, test, vi } from 'vitest'
import { ClusterMetadata } from './metadata.ts'

test('warns if the brokers keep reporting older leader epochs, but not of one that lags briefly', async () => {
  const warn = vi.fn()
  let nowMs = 0
  const metadata = new ClusterMetadata({ monotonicMs: () => nowMs } as never, { warn } as never)
  const report = (seconds: number, leaderEpoch: number) => {
    nowMs = seconds * 1000
    const replicas = { replicaNodes: [1], isrNodes: [1], offlineReplicas: [] }
    const partitions = [{ errorCode: 0, partitionIndex: 0, leaderId: 1, leaderEpoch, ...replicas }]
    const topics = [{ errorCode: 0, name: 'orders', topicId: 'TewypusXQjmZbjwmJIFVnw', partitions }]
    const response = { errorCode: 0, clusterId: 'shop', controllerId: 1, brokers: [], topics }
    return metadata.ask({ send: async () => response } as never, ['orders'])
  }
  await report(0, 7)
  await report(1, 6)
  await report(20, 7)
  await report(40, 1)
  await report(69, 1)
  expect(warn).not.toHaveBeenCalled()
  await report(70, 1)
  await report(71, 1)
  expect(warn.mock.calls).toEqual([[{ topic: 'orders' }, expect.stringContaining('restart the application')]])
})
