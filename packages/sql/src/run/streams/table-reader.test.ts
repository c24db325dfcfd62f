// @ts-nocheck

import { partitionForKey } from '@ottla/protocol'
import { expect, it, onTestFinished } from 'vitest'
import { planScript } from '../../testing/statement-outcomes.ts'

const ANY = { min: 0, max: Number.MAX_SAFE_INTEGER }
const TUMBLING = 'WINDOW TUMBLING (SIZE 10 MILLISECONDS)'
const SESSION = 'WINDOW SESSION (2 MILLISECONDS)'

async function start(select) {
  const { runner } = await planScript(`CREATE TABLE x AS SELECT ${select}`)
  const query = runner.start(runner.catalog.creatorOf('X'))
  onTestFinished(() => query.driver.close())
  return query
}

it.each([
  ['', { keys: [[2], [3]] }, [12]],
  [TUMBLING, { keys: [[1]] }, [1, 11, 21]],
  [TUMBLING, { windowStart: { min: 10, max: 10 } }, [11, 12]],
  [TUMBLING, { keys: [[1]], windowEnd: { min: 20, max: 20 } }, [11]],
  [TUMBLING, { windowStart: { min: 1, max: 0 } }, []],
  [SESSION, {}, [1, 11, 12, 21]],
  [SESSION, { keys: [[1]], windowStart: { min: 0, max: 11 }, windowEnd: { ...ANY, min: 11 } }, [11]],
])('reads only the requested entries: %s %j', async (window, bounds, times) => {
  const query = await start(`k, COUNT(*) FROM s ${window} GROUP BY k`)
  for (const [key, timestamp] of [
    ['1', 1],
    ['1', 11],
    ['2', 12],
    ['1', 21],
  ])
    await query.process({ topic: 's', key: Buffer.from(key), value: Buffer.from('{}'), timestamp, headers: [] })
  const rows = query.table.read(query.driver, { partition: 0, windowStart: ANY, windowEnd: ANY, ...bounds })
  expect(Array.from(rows, ([time]) => time).sort((a, b) => a - b)).toEqual(times)
  expect(query.table.findsKeys).toBe(true)
})

it("finds a key in the partition that the source's producers chose", async () => {
  const { table } = await start('* FROM t')
  expect(await table.partitionOf([42], 97)).toBe(partitionForKey(Buffer.from('42'), 97))
})
