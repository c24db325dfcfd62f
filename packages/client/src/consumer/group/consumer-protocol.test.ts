// @ts-nocheck
import { DecodeError } from '@ottla/protocol'
import { expect, it } from 'vitest'
import { decodeAssignment, decodeSubscription, encodeAssignment, encodeSubscription } from './consumer-protocol.ts'

const hex = (bytes) => Buffer.from(bytes).toString('hex')
const subscription = {
  topics: ['b', 'a'],
  userData: new Uint8Array([1, 2]),
  ownedPartitions: [
    { topic: 'b', partitions: [1, 0] },
    { topic: 'a', partitions: [2] },
  ],
  generationId: 5,
  rackId: 'r1',
}
// Written by Kafka 3.9.1.
const subscriptions = [
  '000000000002000161000162000000020102',
  '000100000002000161000162000000020102000000020001610000000100000002000162000000020000000000000001',
  '00020000000200016100016200000002010200000002000161000000010000000200016200000002000000000000000100000005',
  '0003000000020001610001620000000201020000000200016100000001000000020001620000000200000000000000010000000500027231',
]
const assignment = '000000010001610000000300000000000000010000000200000000'

it('encodes and decodes subscriptions as Kafka does', () => {
  expect([0, 1, 2, 3].map((version) => hex(encodeSubscription(subscription, version)))).toEqual(subscriptions)
  const read = decodeSubscription(Buffer.from(subscriptions[3], 'hex'))
  expect(hex(encodeSubscription(read))).toBe(subscriptions[3])
  expect(decodeSubscription(Buffer.from(subscriptions[0], 'hex'))).toMatchObject({
    topics: ['a', 'b'],
    generationId: -1,
  })
})

it('ignores the extra fields of a future version', () => {
  const bytes = Buffer.from(`0009${subscriptions[3].slice(4)}ffff`, 'hex')
  expect(decodeSubscription(bytes)).toMatchObject({ generationId: 5, rackId: 'r1' })
})

it('encodes and decodes assignments, and reads empty bytes as no partitions', () => {
  const value = { partitions: [{ topic: 'a', partitions: [0, 1, 2] }], userData: new Uint8Array(0) }
  expect([0, 3].map((version) => hex(encodeAssignment(value, version)))).toEqual([
    `0000${assignment}`,
    `0003${assignment}`,
  ])
  expect(decodeAssignment(encodeAssignment(value))).toEqual(value)
  expect(decodeAssignment(new Uint8Array(0))).toEqual({ partitions: [], userData: null })
})

it.each(['', '00', 'ffff0000', '0001000f424000'])('rejects %j', (text) => {
  expect(() => decodeSubscription(Buffer.from(text, 'hex'))).toThrow(DecodeError)
})
