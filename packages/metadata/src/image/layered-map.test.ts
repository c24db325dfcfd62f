import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { LayeredMap } from './layered-map.ts'

const key = fc.integer({ min: 0, max: 12 })
const change = fc.oneof(
  fc.record({ kind: fc.constant('set' as const), key, value: fc.integer({ min: 0 }) }),
  fc.record({ kind: fc.constant('delete' as const), key }),
  fc.record({ kind: fc.constant('copy' as const) }),
)

it('behaves like a Map, including key order, and a copy does not affect its source', async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(key), fc.array(change, { maxLength: 60 }), (keys, changes) => {
      const expected = new Map(keys.map((each) => [each, each]))
      let map = LayeredMap.copyOf(new Map(expected))
      const earlier: { readonly map: LayeredMap<number, number>; readonly entries: [number, number][] }[] = []
      for (const each of changes) {
        if (each.kind === 'set') {
          map.set(each.key, each.value)
          expected.set(each.key, each.value)
        } else if (each.kind === 'delete') {
          map.delete(each.key)
          expected.delete(each.key)
        } else {
          earlier.push({ map, entries: [...expected] })
          map = LayeredMap.copyOf(map)
        }
        expect([...map]).toEqual([...expected])
        expect(map.size).toBe(expected.size)
        for (const one of keys) expect([map.get(one), map.has(one)]).toEqual([expected.get(one), expected.has(one)])
      }
      for (const { map: before, entries } of earlier) expect([...before.entries()]).toEqual(entries)
      for (const { map: before } of earlier) {
        const changed = [...before.keys(), ...map.keys()].filter((one) => before.get(one) !== map.get(one))
        expect(new Set(LayeredMap.changedKeys(before, map))).toEqual(new Set(changed))
      }
      expect([...map.keys()]).toEqual([...expected.keys()])
      expect([...map.values()]).toEqual([...expected.values()])
    }),
  )
})
