import { string } from '@ottla/client'
import { expect, test } from 'vitest'
import { type KeyValueStore, keyValueStore, StreamsBuilder } from '../../index.ts'
import { TopologyTestDriver } from '../../testing/index.ts'

const serdes = { key: string(), value: string() }

test.each([false, true])('evicts the least recently used key and logs its deletion (cached: %s)', async (isCached) => {
  const builder = new StreamsBuilder()
  builder
    .stream('in', serdes)
    .process(() => ({ process() {} }), { stores: [keyValueStore('lru', { ...serdes, maxEntries: 2, isCached })] })
  const driver = new TopologyTestDriver(builder.build())
  const store = driver.getStateStore<KeyValueStore<string, string>>('lru')
  store.put('a', '1')
  store.put('b', '2')
  await driver.commit()
  store.get('a')
  store.put('c', '3')
  await driver.commit()
  expect(Object.fromEntries(store.all())).toEqual({ a: '1', c: '3' })
  expect(driver.written.filter(({ value }) => value === null).map(({ key }) => String(key))).toEqual(['b'])
})

test('rejects a size that is not a positive integer', () => {
  expect(() => keyValueStore('lru', { ...serdes, maxEntries: 0 })).toThrow('lru: maxEntries')
})
