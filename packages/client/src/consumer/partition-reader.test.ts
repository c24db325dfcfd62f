import { errorCodes } from '@ottla/protocol'
import { fetchApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { describe, expect, it } from 'vitest'
import { ConnectionError } from '../connection/connection-error.ts'
import type { Router } from '../routing.ts'
import { PartitionReader } from './partition-reader.ts'

describe('PartitionReader', () => {
  it('continues after the last delivered record if the connection is lost', async () => {
    const asked: number[] = []
    const answers = [batchAt(5), new ConnectionError('closed', 'the broker restarts'), batchAt(6)]
    const connection = {
      send: async (
        api: unknown,
        { topics }: { topics: readonly { partitions: readonly { fetchOffset: number }[] }[] },
      ) => {
        expect(api).toBe(fetchApi)
        asked.push(topics[0]!.partitions[0]!.fetchOffset)
        const answer = await answers.shift()
        if (answer instanceof Error) throw answer
        return { errorCode: 0, responses: [{ partitions: [{ errorCode: 0, records: answer }] }] }
      },
    }
    const router = {
      metadata: { topic: () => undefined, forget: () => undefined },
      retrying: (attempt: () => Promise<unknown>) => attempt().catch(attempt),
      leaderOf: async () => connection,
    } as unknown as Router
    const offsets: number[] = []
    const reader = new PartitionReader(router, { topic: 'orders', partition: 0, from: 5, until: 7 })
    for await (const { offset } of reader) offsets.push(offset)
    expect(offsets).toEqual([5, 6])
    expect(asked).toEqual([5, 6, 6])
  })

  it.each([
    ['the deleted topic of that name told the first end', [topicOf('new', 0, 10), topicOf('new', 0, 1)], [0]],
    ['the topic is created again', [topicOf('old', 7, 10), topicOf('new', 0, 1)], [0]],
    ['an unclean election truncates the log', [topicOf('one', 1, 10), topicOf('one', 2, 1)], [0]],
    ['a replaced leader is behind', [topicOf('one', 2, 2), topicOf('one', 1, 1), topicOf('one', 2, 5)], [0, 1]],
  ])('reads up to the remaining end if %s', async (_, states, expected) => {
    const reader = new PartitionReader(routerThrough(states), { topic: 'orders', partition: 0, from: 0, until: 'end' })
    const offsets: number[] = []
    for await (const { offset } of reader) offsets.push(offset)
    expect(offsets).toEqual(expected)
  })

  it('looks the start up again if retention has passed it before the first fetch', async () => {
    const starts = [3, 6]
    const send = async (api: unknown, request: { topics: { partitions: { fetchOffset: number }[] }[] }) => {
      if (api !== fetchApi) return { topics: [{ partitions: [{ errorCode: 0, offset: starts.shift() }] }] }
      const errorCode = request.topics[0]!.partitions[0]!.fetchOffset < 6 ? errorCodes.OFFSET_OUT_OF_RANGE : 0
      return { errorCode: 0, responses: [{ partitions: [{ errorCode, records: await batchAt(6) }] }] }
    }
    const router = { ...routerThrough([topicOf('one', 0, 7)]), leaderOf: async () => ({ send }) } as unknown as Router
    const reader = new PartitionReader(router, { topic: 'orders', partition: 0, from: 'earliest', until: 7 })
    const offsets: number[] = []
    for await (const { offset } of reader) offsets.push(offset)
    expect(offsets).toEqual([6])
  })

  it('names a missing topic or partition option', () => {
    const read = (options: object) => () =>
      new PartitionReader({} as Router, options as ConstructorParameters<typeof PartitionReader>[1])
    expect(read({ topic: 'orders', from: 0 })).toThrow('partition of orders is undefined')
    expect(read({ partition: 0, from: 0 })).toThrow('topic is undefined')
  })
})

function topicOf(id: string, leaderEpoch: number, endOffset: number) {
  return { id, partitions: [{ leaderEpoch }], endOffset }
}

/** A stub cluster that advances to its next state after each ListOffsets, and stays in the last one. */
function routerThrough(states: readonly ReturnType<typeof topicOf>[]): Router {
  let at = 0
  let fetchCount = 0
  const send = async (api: unknown, request: { topics: { partitions: { fetchOffset: number }[] }[] }) => {
    const { endOffset } = states[at]!
    if (api !== fetchApi) {
      at = Math.min(at + 1, states.length - 1)
      return { topics: [{ partitions: [{ errorCode: 0, offset: endOffset }] }] }
    }
    fetchCount += 1
    if (fetchCount > 20) throw new Error('the reader does not end')
    const { fetchOffset } = request.topics[0]!.partitions[0]!
    const records = fetchOffset < endOffset ? await batchAt(fetchOffset) : null
    return { errorCode: 0, responses: [{ partitions: [{ errorCode: 0, records }] }] }
  }
  return {
    metadata: { topic: () => states[at] },
    retrying: (attempt: () => Promise<unknown>) => attempt(),
    leaderOf: async () => ({ send }),
  } as unknown as Router
}

function batchAt(baseOffset: number): Uint8Array | Promise<Uint8Array> {
  const builder = new RecordBatchBuilder({ baseOffset })
  builder.append(0, null, Uint8Array.of(1))
  return builder.build()
}
