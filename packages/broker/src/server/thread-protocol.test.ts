import { SeededRandom } from '@ottla/platform/simulated'
import { encodeResponse } from '@ottla/protocol'
import { fetchApi } from '@ottla/protocol/messages'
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
