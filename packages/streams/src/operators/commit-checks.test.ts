import { string, topic } from '@ottla/client'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type KTable, StreamsBuilder } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

type Table = KTable<string, string>
type Rows = Map<string, string>
const serdes = { key: string(), value: string() }
const pair = (left: string | null, right: string | null) => `${left}:${right}`
/** Returns the foreign key of a row. The row `none` has none. */
const foreignKeyOf = (value: string) => (value === 'none' ? null : value[0]!)

interface Join {
  build(left: Table, right: Table): Table
  /** Computes the expected result for a key directly from both tables. */
  expected(left: string | null, lookUp: (key: string | null) => string | null, key: string): string | null
}

const inner = (left: string | null, right: string | null) =>
  left === null || right === null ? null : pair(left, right)
const joins: Record<string, Join> = {
  join: {
    build: (left, right) => left.join(right, pair, { sendsAllDeletes: true }),
    expected: (left, lookUp, key) => inner(left, lookUp(key)),
  },
  leftJoin: {
    build: (left, right) => left.leftJoin(right, pair),
    expected: (left, lookUp, key) => left && pair(left, lookUp(key)),
  },
  outerJoin: {
    build: (left, right) => left.outerJoin(right, pair),
    expected: (left, lookUp, key) => (left ?? lookUp(key)) && pair(left, lookUp(key)),
  },
  joinByForeignKey: {
    build: (left, right) => left.joinByForeignKey(right, foreignKeyOf, pair),
    expected: (left, lookUp) => left && inner(left, lookUp(foreignKeyOf(left))),
  },
  leftJoinByForeignKey: {
    build: (left, right) => left.leftJoinByForeignKey(right, foreignKeyOf, pair),
    expected: (left, lookUp) => left && pair(left, lookUp(foreignKeyOf(left))),
  },
}

const change = fc.record({
  side: fc.constantFrom('left', 'right'),
  key: fc.constantFrom('1', '2'),
  value: fc.constantFrom(null, null, '1a', '1b', '2a', 'none'),
  commit: fc.constantFrom(false, false, false, true),
})
const scenario = fc.record({
  changes: fc.array(change, { minLength: 4, maxLength: 14 }),
  cached: fc.constantFrom(['left'], ['right'], ['left', 'right'], []),
  cacheMaxBytes: fc.constantFrom(100, 10_000),
  isFiltered: fc.boolean(),
})

test.each(Object.keys(joins))(
  '%s ends with the correct result, whichever updates the caches delay',
  { tags: 'slow' },
  async (name) => {
    const join = joins[name]!
    const property = fc.property(scenario, async ({ changes, cached, cacheMaxBytes, isFiltered }) => {
      const builder = new StreamsBuilder({ defaults: serdes })
      const fits = (value: string) => !isFiltered || value !== '1b'
      const [left, right] = ['left', 'right'].map((side) => {
        const table = builder.table<string, string>(side, {
          store: side,
          isCached: (cached as readonly string[]).includes(side),
        })
        return isFiltered ? table.filter(fits) : table
      })
      join.build(left!, right!).toStream().to('out')
      const driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes })
      const rows: Record<string, Rows> = { left: new Map(), right: new Map() }
      for (const [timestamp, { side, key, value, commit }] of changes.entries()) {
        const bytes = { key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }
        await driver.pipe({ topic: side, ...bytes, timestamp, headers: [] }, { commit })
        if (value !== null && fits(value)) rows[side]!.set(key, value)
        else rows[side]!.delete(key)
      }
      await driver.commit()
      const results = driver.createOutputTopic(topic('out', serdes)).readKeyValuesToMap()
      const lookUp = (key: string | null) => rows.right!.get(key ?? '') ?? null
      for (const key of ['1', '2']) {
        expect(results.get(key) ?? null).toBe(join.expected(rows.left!.get(key) ?? null, lookUp, key))
      }
    })
    await fc.assert(property, { seed: 5, numRuns: 300 })
  },
)
