import { uuidFromBytes } from '@ottla/protocol'
import { type MetadataResponse, metadataResponse } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { MetadataSnapshot } from './metadata-snapshot.ts'

const idOf = (last: number) => uuidFromBytes(new Uint8Array(16).fill(last), 0)

/** Builds a response with one topic and one partition. */
function answer(leaderId: number, leaderEpoch: number, topicId = idOf(1), errorCode = 0): MetadataResponse {
  const partitions = [{ partitionIndex: 0, leaderId, leaderEpoch }]
  return metadataResponse.create({
    brokers: [{ nodeId: 1, host: 'a', port: 1 }],
    topics: [{ name: 'orders', topicId, errorCode, partitions }],
  })
}

it('keeps the leader with the newer epoch, whichever response arrives last', () => {
  const newer = MetadataSnapshot.empty.with(answer(2, 5))
  const older = newer.with(answer(1, 4))
  expect(older.partition('orders', 0)).toMatchObject({ leader: 2, leaderEpoch: 5 })
  expect(older.version).toBe(newer.version + 1)
  expect(older.with(answer(3, 6)).partition('orders', 0)).toMatchObject({ leader: 3, leaderEpoch: 6 })
})

it('accepts lower epochs from a recreated topic', () => {
  const remade = MetadataSnapshot.empty.with(answer(2, 5)).with(answer(1, 0, idOf(2)))
  expect(remade.partition('orders', 0)).toMatchObject({ leader: 1, leaderEpoch: 0 })
  expect(remade.topicById(idOf(1))).toBeUndefined()
  expect(remade.topicById(idOf(2))?.name).toBe('orders')
})

it("records a topic's error, and drops topics that are missing from a full response", () => {
  const known = MetadataSnapshot.empty.with(answer(2, 5))
  const gone = known.with(answer(-1, -1, idOf(1), 3))
  expect(gone.topic('orders')).toBeUndefined()
  expect(gone.errors.get('orders')?.errorName).toBe('UNKNOWN_TOPIC_OR_PARTITION')
  expect(known.with(metadataResponse.create(), { isWhole: true }).topics.size).toBe(0)
  expect(known.with(metadataResponse.create()).topics.size).toBe(1)
})

it('applies a leader hint only if its epoch is newer', () => {
  const known = MetadataSnapshot.empty.with(answer(2, 5))
  const hint = { topic: 'orders', partition: 0, leaderId: 7 }
  expect(known.withLeaders([{ ...hint, leaderEpoch: 5 }])).toBe(known)
  const hinted = known.withLeaders([{ ...hint, leaderEpoch: 6 }], [{ nodeId: 7, host: 'b', port: 2, rack: null }])
  expect(hinted.partition('orders', 0)).toMatchObject({ leader: 7, leaderEpoch: 6 })
  expect(hinted.brokers.get(7)?.host).toBe('b')
  expect(known.partition('orders', 0)?.leader).toBe(2)
})
