// @module-tag sim
import type { ConsumedBatch, ConsumedRecord, Consumer } from '@ottla/client'
import { expect, it } from 'vitest'
import { play } from './stage.ts'

type Delivery = { readonly consumer: Consumer; readonly item: ConsumedBatch | ConsumedRecord }

it.each([1, 2, 3, 4, 5, 6])('never commits an unmarked record through random events, with seed %i', (seed) =>
  play(async (stage, client) => {
    const pick = (count: number) => Math.floor(client.random.float() * count)
    const ends = [0, 0]
    const marked = [new Set<number>(), new Set<number>()]
    const held: Delivery[] = []
    const members: Consumer[] = []
    const wrong: string[] = []
    stage.onSent = ({ api, request }) => {
      if (api !== 'OffsetCommit') return
      for (const { partitionIndex, committedOffset } of request.topics[0].partitions) {
        const unmarked = [...Array(committedOffset).keys()].find((offset) => !marked[partitionIndex]!.has(offset))
        if (unmarked !== undefined) wrong.push(`${committedOffset} passes ${unmarked} of ${partitionIndex}`)
      }
    }
    const join = async () => {
      const consumer = stage.client().consumer({
        groupId: 'billing',
        topics: ['b'],
        autoOffsetReset: 'earliest',
        autoCommitMarks: true,
        partitionAssignmentStrategy: [seed % 3 === 0 ? 'cooperative-sticky' : 'range'],
      })
      members.push(consumer)
      for await (const item of seed % 2 === 0 ? consumer.batches() : consumer) held.push({ consumer, item })
    }
    const finish = ({ consumer, item }: Delivery, mayCommit = false) => {
      for (const { offset } of 'records' in item ? item.records : [item]) marked[item.partition]!.add(offset)
      consumer.markProcessed(item)
      // A rebalance may reject the commit.
      if (mayCommit) void Promise.allSettled([consumer.commit('records' in item ? undefined : item)])
    }
    const write = async () => {
      const partition = pick(2)
      const records = Array.from({ length: 1 + pick(4) }, () => ({ value: 'order', partition }))
      ends[partition]! += (await client.produce('b', records)).length
    }
    const finishAny = () => held.splice(pick(held.length), 1).map((one) => finish(one, pick(3) === 0))
    const rebalance = () => void (members.length > 1 ? members.pop()!.close({ timeoutMs: 0 }) : join())
    const events = [write, write, write, finishAny, finishAny, finishAny, finishAny, rebalance]
    void join()
    for (let step = 0; step < 80; step += 1) {
      await events[pick(events.length)]!()
      await stage.world.sleep(pick(3_000))
    }
    await stage.until(async () => {
      for (const one of held.splice(0)) finish(one)
      await stage.world.sleep(1_000)
      const offsets = await client.admin.groups.committed('billing')
      return offsets.filter(({ partition, offset }) => offset === ends[partition]).length === 2
    }, 60_000)
    expect(wrong).toEqual([])
  }, seed),
)
