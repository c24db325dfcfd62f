// @module-tag slow
import { Connection } from '@ottla/client/connection'
import { createTopicsApi, fetchApi, produceApi } from '@ottla/protocol/messages'
import { batches, RecordBatchBuilder } from '@ottla/protocol/record'
import { afterEach, expect, it } from 'vitest'
import { type DiskBroker, startDiskBroker } from './disk-broker.ts'

let running: DiskBroker | undefined
const connections: Connection[] = []
afterEach(async () => {
  for (const connection of connections.splice(0)) connection.close()
  await running?.stop()
  running = undefined
})

async function start(settings: Record<string, string>): Promise<DiskBroker> {
  running = await startDiskBroker({ settings })
  return running
}

async function connect({ platform, broker }: DiskBroker): Promise<Connection> {
  const { port } = broker.listeners[0]!
  const connection = await Connection.open({ ...platform, host: '127.0.0.1', port, clientId: 'test' })
  connections.push(connection)
  return connection
}

async function createTopic(connection: Connection, numPartitions: number, config: Record<string, string> = {}) {
  const configs = Object.entries(config).map(([name, value]) => ({ name, value }))
  const topic = { name: 'large', numPartitions, replicationFactor: 1, configs }
  const { topics } = await connection.send(createTopicsApi, { topics: [topic], timeoutMs: 10_000 })
  expect(topics[0]!.errorCode).toBe(0)
}

/** Builds a batch of one record whose bytes are all `fill`. */
function batchOf(sizeBytes: number, fill: number): Uint8Array {
  const builder = new RecordBatchBuilder({})
  builder.append(1_000, null, Buffer.alloc(sizeBytes, fill))
  return builder.buildSync()
}

async function produce(connection: Connection, partitionData: { index: number; records: Uint8Array }[]) {
  const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: 'large', partitionData }] }
  const { responses } = await connection.send(produceApi, request, { versionMax: 12 })
  return responses[0]!.partitionResponses.map(({ errorCode }) => errorCode)
}

/** Returns the fill byte of each record in a partition. */
async function fillsIn(connection: Connection, partition: number, count: number): Promise<number[]> {
  const fills: number[] = []
  while (fills.length < count) {
    const partitions = [{ partition, fetchOffset: fills.length, partitionMaxBytes: 1 }]
    const request = { maxBytes: 1, sessionEpoch: -1, topics: [{ topic: 'large', partitions }] }
    const { responses } = await connection.send(fetchApi, request, { versionMax: 12 })
    const { records, errorCode } = responses[0]!.partitions[0]!
    expect(errorCode).toBe(0)
    for (const batch of batches(records!)) {
      expect(batch.isCrcValid()).toBe(true)
      for (const { value } of batch.decodedRecordsSync(100_000_000)) fills.push(value!.at(-1)!)
    }
  }
  return fills
}

it('accepts a multi-partition request that is larger than any pooled buffer', async () => {
  const broker = await start({})
  const connection = await connect(broker)
  await createTopic(connection, 40)
  const partitionData = Array.from({ length: 40 }, (_, index) => ({ index, records: batchOf(900_000, index + 1) }))
  expect(await produce(connection, partitionData)).toEqual(Array(40).fill(0))
  expect(await produce(connection, partitionData)).toEqual(Array(40).fill(0))
  for (const index of [0, 17, 39]) expect(await fillsIn(connection, index, 2)).toEqual([index + 1, index + 1])
})

it('keeps accepting large requests with little memory when each waits for an fsync', async () => {
  const broker = await start({
    'queued.max.request.bytes': '8000000',
    'socket.request.max.bytes': '4000000',
    'message.max.bytes': '4000000',
  })
  const producers = await Promise.all([0, 1, 2].map(() => connect(broker)))
  await createTopic(producers[0]!, 3, { 'flush.messages': '1' })
  const codes = await Promise.all(
    producers.map(async (producer, index) => {
      const found: number[] = []
      for (let fill = 1; fill <= 8; fill += 1) {
        found.push(...(await produce(producer, [{ index, records: batchOf(3_000_000, fill) }])))
      }
      return found
    }),
  )
  expect(codes).toEqual(Array(3).fill(Array(8).fill(0)))
  expect(await fillsIn(producers[0]!, 2, 8)).toEqual([1, 2, 3, 4, 5, 6, 7, 8])
})
