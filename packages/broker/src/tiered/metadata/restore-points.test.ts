import { KafkaError } from '@ottla/protocol'
import { expect, it } from 'vitest'
import { chooseSlot, listLogOffsets } from './restore-points.ts'

it.each([1, 1.1, 3])('keeps a point shortly before any time of a year, with a round every %d intervals', (step) => {
  const [first, last] = [5_996_211, 5_996_211 + 105_120]
  const slots = new Map([['first', first]])
  for (let time = first + step; time <= last; time += step)
    slots.set(chooseSlot(Math.floor(time), Math.floor(time - step)), time)
  expect(slots.size).toBeLessThanOrEqual(69)
  const ages = [...slots.values()].map((time) => last - time).sort((a, b) => a - b)
  for (const [index, age] of ages.entries()) expect(age).toBeLessThanOrEqual((ages[index - 1] ?? 0) * 1.34 + 2 * step)
})

it('asks each leader once, and marks the partitions without a response', async () => {
  const topicOf = (id: string, ...leaders: number[]) => ({
    id,
    name: id,
    partitions: leaders.map((leader) => ({ leader })),
  })
  const asked: number[] = []
  const ask = async (leader: number) => {
    asked.push(leader)
    if (leader === 3) throw new KafkaError('NETWORK_EXCEPTION')
    const partitionsAt = (offset: number) =>
      [0, 1].map((partitionIndex) => ({ partitionIndex, errorCode: partitionIndex * 6, offset }))
    return {
      topics: [
        { name: 'invoices', partitions: partitionsAt(7) },
        { name: 'orders', partitions: partitionsAt(9) },
      ],
    }
  }
  const topics = [topicOf('orders', 2, 3, -1), topicOf('invoices', 2, 2)]
  expect(await listLogOffsets({ brokerId: 1, others: { ask } } as never, topics as never, -1)).toEqual({
    orders: [9, null, null],
    invoices: [7, null],
  })
  expect(asked).toEqual([2, 3])
})
