import type { Client, ConsumedRecord } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { KafkaError } from '@ottla/protocol'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { Outage } from '../connection/outage.ts'
import { readPartition } from './read-partition.ts'

let told = ''
beforeEach(() => {
  told = ''
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    told += text
    return true
  })
})
afterEach(() => vi.restoreAllMocks())

/** Returns a fake client that yields one record at a time and throws the errors in `failures` at the given offsets. */
function clientWith(failures: Map<number, Error[]>, range = { earliest: 0, latest: 100 }): Client {
  async function* batches(from: number): AsyncGenerator<ConsumedRecord[]> {
    for (let offset = from; offset < 4; offset += 1) {
      const failure = failures.get(offset)?.shift()
      if (failure !== undefined) throw failure
      yield [{ offset } as ConsumedRecord]
    }
  }
  return {
    read: ({ from }: { from: number }) => ({ batches: () => batches(from) }),
    admin: { partitions: { bounds: async () => range } },
  } as unknown as Client
}

async function offsetsOf(client: Client, limitMs = Number.POSITIVE_INFINITY): Promise<number[]> {
  const outage = new Outage({ limitMs: () => limitMs })
  const offsets: number[] = []
  for await (const records of readPartition(client, { topic: 't', partition: 0, from: 0, outage })) {
    offsets.push(...records.map(({ offset }) => offset))
  }
  return offsets
}

it('resumes after the last record following an outage, and reports the outage once', async () => {
  const gone = () => new ConnectionError('unreachable', 'cannot connect to b:1')
  expect(await offsetsOf(clientWith(new Map([[2, [gone(), gone(), gone()]]])))).toEqual([0, 1, 2, 3])
  expect(told).toBe('ottla: cannot connect to b:1\nottla: trying again ...\nottla: recovered\n')
})

it('throws the last error at the time limit, and a non-retriable error immediately', async () => {
  const gone = new ConnectionError('unreachable', 'cannot connect to b:1')
  await expect(offsetsOf(clientWith(new Map([[2, [gone]]])), -1)).rejects.toBe(gone)
  const denied = new KafkaError('TOPIC_AUTHORIZATION_FAILED')
  await expect(offsetsOf(clientWith(new Map([[2, [denied]]])))).rejects.toBe(denied)
})

it('skips deleted records and reports their offsets', async () => {
  const outOfRange = new KafkaError('OFFSET_OUT_OF_RANGE')
  expect(await offsetsOf(clientWith(new Map([[1, [outOfRange]]]), { earliest: 3, latest: 4 }))).toEqual([0, 3])
  expect(told).toBe('t-0: records 1 to 2 were deleted before they were read\n')
})

it('fails if the partition was truncated below the next offset', async () => {
  const outOfRange = new KafkaError('OFFSET_OUT_OF_RANGE')
  const shorter = clientWith(new Map([[3, [outOfRange]]]), { earliest: 0, latest: 1 })
  await expect(offsetsOf(shorter)).rejects.toThrow('t-0 ends at 1, before the next offset 3')
})
