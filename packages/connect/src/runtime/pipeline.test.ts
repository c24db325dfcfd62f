import { expect, test } from 'vitest'
import { Pipeline } from './pipeline.ts'
import { Plugins } from './plugins.ts'

test('keeps the bytes of a header whose type is inferred, but not in a copy', async () => {
  const worker = { 'key.converter': 'StringConverter', 'value.converter': 'StringConverter' }
  const value = Buffer.from('007')
  const record = await new Pipeline(new Plugins([]), { worker, connector: {} }).decode({
    topic: 'orders',
    partition: 0,
    offset: 0,
    timestampMs: 0,
    timestampType: 'create',
    key: null,
    value: null,
    headers: [{ key: 'branch', value }],
  })
  const header = record!.headers[0]!
  expect([header.value, header.inferredFrom, { ...header }.inferredFrom]).toEqual([7, value, undefined])
})

test("applies exact.values to the worker's converter, and reports the connector's other settings for it", async () => {
  const worker = { 'key.converter': 'StringConverter', 'value.converter': 'JsonConverter' }
  const connector = { 'value.converter.exact.values': 'true', 'value.converter.schemas.enable': 'false' }
  const pipeline = new Pipeline(new Plugins([]), { worker, connector })
  const value = Buffer.from('{"schema":{"type":"string","optional":true,"default":"none"},"payload":null}')
  const consumed = { topic: 'orders', partition: 0, offset: 0, timestampMs: 0, key: null, value, headers: [] }
  expect(await pipeline.decode({ ...consumed, timestampType: 'create' })).toMatchObject({ value: null })
  expect(Object.keys(pipeline.withoutEffect)).toEqual(['value.converter.schemas.enable'])
})
