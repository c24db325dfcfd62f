import { expect, test } from 'vitest'
import { decodeOffsetMetadata, encodeOffsetMetadata, mergeOffsetMetadata } from './offset-metadata.ts'

const metadata = (partitionTime: number, entries: Record<string, number> = {}) => ({
  partitionTime,
  processorMetadata: new Map(Object.entries(entries)),
})

test.each([
  ['AgAAAAAAAAEC', metadata(258)],
  ['AgAAAAAAAAECAAAAAQAAAARub2RlAAAAAAAAASw=', metadata(258, { node: 300 })],
])('writes and reads %s as Kafka Streams does', (encoded, decoded) => {
  expect([encodeOffsetMetadata(decoded), decodeOffsetMetadata(encoded)]).toEqual([encoded, decoded])
})

test('reads version 1, and treats metadata of other tools as empty', () => {
  expect(['AQAAAAAAAAEC', '', 'AwAAAAAAAAEC', 'AgAA'].map(decodeOffsetMetadata)).toEqual(
    [258, -1, -1, -1].map((time) => metadata(time)),
  )
})

test("drops the operators' stream times if the broker would reject their size", () => {
  const large = metadata(1, { node: 2, [`time:${'x'.repeat(3100)}`]: 3 })
  expect(decodeOffsetMetadata(encodeOffsetMetadata(large))).toEqual(metadata(1, { node: 2 }))
})

test('a task resumes with the largest value of its inputs', () => {
  expect(mergeOffsetMetadata([metadata(5, { a: 1, b: 4 }), metadata(3, { a: 2, b: 3 })])).toEqual(
    metadata(5, { a: 2, b: 4 }),
  )
  expect(mergeOffsetMetadata([])).toEqual(metadata(-1))
})

test('drops the key schemas of many topics before the stream times', () => {
  const large = metadata(1, { 'time:node': 2, [`key-schema:${'x'.repeat(3100)}`]: 3 })
  expect(decodeOffsetMetadata(encodeOffsetMetadata(large))).toEqual(metadata(1, { 'time:node': 2 }))
})
