import { isUtf8 } from 'node:buffer'
import { createJsonSamples } from '@ottla/java-compat/testing'
import { SeededRandom } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { parseBody } from '../routing/input.ts'
import { readCompactRecords } from './compact-records.ts'
import { findRecordSpans } from './record-spans.ts'

const sample = Buffer.from(
  '{"records":[{"key":{"id":9007199254740993},"value":{"a":[-1.50e3,0,{"é\\"":[]}],"b":{}}},' +
    '{"key":null,"value":[true,"\\\\ \\n"]},{"value":null}]}',
)

it('accepts a body only if the general path finds the same keys and values', () => {
  const random = new SeededRandom(1)
  const alphabet = Buffer.from('{}[]",:\\/ .-e01u\0\n\xff', 'latin1')
  let acceptedCount = 0
  for (let round = 0; round < 8000; round++) {
    const inserted = Array.from({ length: random.integer(3) }, () => alphabet[random.integer(alphabet.length)]!)
    const body = Buffer.from([...sample].toSpliced(random.integer(sample.length + 1), random.integer(3), ...inserted))
    const records = readCompactRecords(body)?.records
    if (records === undefined) continue
    acceptedCount++
    parseBody(body)
    const expected = findRecordSpans(body)
      .flatMap(({ key, value }) => [key, value])
      .map((span) => (span ? span.isCompact && body.toString('utf8', span.start, span.end) : 'null'))
    const found = records.flatMap(({ key, value }) => [key, value]).map((one) => one && Buffer.from(one).toString())
    expect(found, body.toString()).toEqual(expected.map((text) => (text === 'null' ? null : text)))
  }
  expect(acceptedCount).toBeGreaterThan(1000)
})

it.each(['1,', '"",', '[[1]],', '{"a":{"b":12}},', '1'])('rejects a long run of %s that never ends', (piece) => {
  const body = Buffer.from('{"records":[{"value":['.padEnd(1024 * 1024, piece))
  expect(readCompactRecords(body)).toBeUndefined()
})

it('leaves a request without records, or with too many, to the general path', () => {
  for (const count of [0, 100_001])
    expect(readCompactRecords(Buffer.from(`{"records":[${Array(count).fill('{"value":1}')}]}`))).toBeUndefined()
})

it('accepts only values that JSON.parse accepts', () => {
  const wrap = (bytes: Buffer) => Buffer.concat([Buffer.from('{"records":[{"value":'), bytes, Buffer.from('}]}')])
  const accepted = createJsonSamples(1500).filter(({ bytes }) => readCompactRecords(wrap(bytes)))
  expect(accepted.filter(({ bytes, value }) => value === undefined || !isUtf8(bytes))).toEqual([])
  expect(accepted.length).toBeGreaterThan(200)
})
