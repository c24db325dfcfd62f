// @ts-nocheck
import { expect, it } from 'vitest'
import { planScript } from '../testing/statement-outcomes.ts'
import { createRecordDecoder } from './record-decoder.ts'

async function start(column, settings = {}) {
  const { runner } = await planScript(
    `CREATE STREAM x (k BIGINT KEY, ms BIGINT) WITH (KAFKA_TOPIC='s', FORMAT='JSON', TIMESTAMP='${column}')`,
  )
  const errors = []
  const decode = createRecordDecoder(runner.catalog.requireSource('X'), {
    ...runner.createEnvironment(settings),
    onError: (error, row) => errors.push([error.message, row]),
  })
  return {
    errors,
    decode: (key, value) =>
      decode({
        key: key && Buffer.from(key),
        value: value && Buffer.from(value),
        timestamp: 9,
        partition: 2,
        offset: 3,
        headers: [],
      }),
  }
}

it.each([
  ['k', 7],
  ['ms', 0],
])('takes the time from the column %s', async (column, time) => {
  const { decode } = await start(column)
  expect(decode('7', '{"MS":0}')).toEqual([[time, 2, 3, null, null, 7, 0]])
  expect(decode('7', null)).toEqual([])
})

it.each([
  ['K', 1, 'it is null'],
  ['MS', null, 'it is null'],
  ['MS', -1, 'it is before 1970 or out of range'],
  ['MS', 2n ** 60n, 'it is before 1970 or out of range'],
])('skips or rejects a record without a valid time in %s if MS is %s', async (column, ms, problem) => {
  const message = `The TIMESTAMP column ${column} of X has no valid time: ${problem}`
  const { decode, errors } = await start(column)
  expect(decode(null, `{"MS":${ms}}`)).toEqual([])
  expect(errors).toEqual([[message, [ms]]])
  const strict = await start(column, { 'ksql.timestamp.throw.on.invalid': 'true' })
  expect(() => strict.decode(null, `{"MS":${ms}}`)).toThrow(message)
})

it('marks the error of a malformed key', async () => {
  const { decode } = await start('ms')
  expect(() => decode('{', '{}')).toThrow(expect.objectContaining({ part: 'key' }))
})
