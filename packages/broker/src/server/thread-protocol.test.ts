import { MemoryPool } from '@ottla/platform'
import { SeededRandom } from '@ottla/platform/simulated'
import { encodeRequest, encodeResponse } from '@ottla/protocol'
import { fetchApi, produceApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, test } from 'vitest'
import { threadProtocol } from './thread-protocol.ts'

test('vouches for a Fetch response only if every batch of every partition is intact', () => {
  const random = new SeededRandom(1)
  const builder = new RecordBatchBuilder({})
  builder.append(1_767_225_600_000, null, random.bytes(20_000))
  const batch = builder.buildSync()
  const inspect = (last: Uint8Array) => {
    const partitions = [{ records: batch }, { records: null }, { records: Buffer.concat([batch, last]) }]
    const chunks = encodeResponse(fetchApi, fetchApi.latestStable, 7, { responses: [{ partitions }] })
    return threadProtocol.inspectResponse(Buffer.concat(chunks).subarray(4))
  }
  expect(inspect(batch)).toBe(fetchApi.latestStable)
  expect(inspect(batch.map((byte, index) => (index === 9_000 ? byte ^ 1 : byte)))).toBeUndefined()
  expect(inspect(batch.subarray(0, 100))).toBeUndefined()
  expect(threadProtocol.inspectResponse(random.bytes(20_000))).toBeUndefined()
})

test('checks a Produce request in slices, with the same result', () => {
  const builder = new RecordBatchBuilder({})
  builder.append(1_767_225_600_000, null, new Uint8Array(100))
  const records = builder.buildSync()
  const partitionData = [records, null, records].map((records, index) => ({ index, records }))
  const request = { acks: 1, timeoutMs: 1, topicData: [{ name: 'logs', partitionData }] }
  const frame = Buffer.concat(encodeRequest(produceApi, 9, { correlationId: 1, clientId: 'a' }, request)).subarray(4)
  const pool = new MemoryPool(0)
  let callCount = 0
  let result = threadProtocol.inspect(frame, pool, () => ++callCount % 2 === 0)
  let sliceCount = 1
  for (; typeof result === 'function'; sliceCount += 1) result = result()
  expect([sliceCount, result]).toEqual([3, threadProtocol.inspect(frame, pool)])
  expect(result?.map((precheck) => precheck !== undefined)).toEqual([true, false, true])
})
