import type { Client, ConsumedRecord } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { LostPositionError } from '@ottla/client/parts'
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
function clientWith(failures: Map<number, Error[]>): Client {
  async function* batches(from: number): AsyncGenerator<ConsumedRecord[]> {
    for (let offset = from; offset < 4; offset += 1) {
      const failure = failures.get(offset)?.shift()
      if (failure !== undefined) throw failure
      yield [{ offset } as ConsumedRecord]
    }
  }
  return {
    read: ({ from }: { from: number }) => ({ batches: () => batches(from) }),
    metadata: { topic: () => undefined },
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

function lose(kind: 'overtaken' | 'truncated', offset: number, next: number) {
  const before = { topic: 't', partition: 0, offset }
  return new Map([[offset, [new LostPositionError({ kind, before, next: { ...before, offset: next } })]]])
}

it('skips deleted records and reports their offsets', async () => {
  expect(await offsetsOf(clientWith(lose('overtaken', 1, 3)))).toEqual([0, 3])
  expect(told).toBe('offsets 1 to 2 of t-0 were deleted before they were read\n')
})

it('fails if the partition was truncated below the next offset', async () => {
  await expect(offsetsOf(clientWith(lose('truncated', 3, 1)))).rejects.toThrow('t-0 was truncated to offset 1')
})
