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

/** A client whose readers give one record at a time, and fail where `failures` says so. */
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
    admin: { offsets: async () => range },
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

it('goes on behind the last record after an outage, and tells of it once', async () => {
  const gone = () => new ConnectionError('unreachable', 'cannot connect to b:1')
  expect(await offsetsOf(clientWith(new Map([[2, [gone(), gone(), gone()]]])))).toEqual([0, 1, 2, 3])
  expect(told).toBe('ottla: cannot connect to b:1\nottla: trying again ...\nottla: it works again\n')
})

it('gives up with the reason when the time is up, and at once after what will not pass', async () => {
  const gone = new ConnectionError('unreachable', 'cannot connect to b:1')
  await expect(offsetsOf(clientWith(new Map([[2, [gone]]])), -1)).rejects.toBe(gone)
  const denied = new KafkaError('TOPIC_AUTHORIZATION_FAILED')
  await expect(offsetsOf(clientWith(new Map([[2, [denied]]])))).rejects.toBe(denied)
})

it('goes on behind records that were deleted, and says which', async () => {
  const outOfRange = new KafkaError('OFFSET_OUT_OF_RANGE')
  expect(await offsetsOf(clientWith(new Map([[1, [outOfRange]]]), { earliest: 3, latest: 4 }))).toEqual([0, 3])
  expect(told).toBe('t-0: records 1 to 2 were deleted before they were read\n')
})

it('ends where the partition ends before what comes next', async () => {
  const outOfRange = new KafkaError('OFFSET_OUT_OF_RANGE')
  const shorter = clientWith(new Map([[3, [outOfRange]]]), { earliest: 0, latest: 1 })
  await expect(offsetsOf(shorter)).rejects.toThrow('t-0 ends at 1, where 3 comes next')
})
