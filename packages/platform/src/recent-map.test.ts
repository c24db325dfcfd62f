import { expect, it } from 'vitest'
import { RecentMap } from './recent-map.ts'

it('drops the least recently used entry when it is full, and idle ones', () => {
  const map = new RecentMap<string>({ sizeMax: 2, idleMsMax: 10_000 })
  for (const key of ['a', 'b']) map.set(key, key, 0)
  map.get('a', 2_000)
  map.set('c', 'c', 3_000)
  expect(map.values(3_000)).toEqual(['a', 'c'])
  expect(map.values(12_000)).toEqual(['c'])
})
