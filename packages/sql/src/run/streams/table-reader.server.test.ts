// @module-tag slow
import { expect, test } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'

const HOUR_MS = 3_600_000

test.each([
  ['a sum of slices that wraps around', 'SUM(n)', '-2'],
  ['an expression that fails', '1 / (COUNT(*) - 2)', ''],
])('%s is reported by its query, and not again by each pull query', (_title, expression, result) =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`CREATE TABLE t AS SELECT k, ${expression} AS total FROM s
      WINDOW HOPPING (SIZE 2 HOURS, ADVANCE BY 1 HOUR, RETENTION 1 DAY) GROUP BY k EMIT FINAL;`)
    await sql.world.sleep(30_000)
    const value = JSON.stringify({ n: 2 ** 31 - 1 })
    const records = [1, 2, 5].map((hour) => ({ key: 'a', value, timestampMs: hour * HOUR_MS }))
    await sql.client.producer().send('s', records)
    await sql.world.sleep(30_000)
    const countFailures = async () => (await sql.service.reportQueries(sql.service.ownCaller))[0]!.failedRecordCount
    expect(await countFailures()).toBe(1)

    for (const where of ["k = 'a' AND", ''])
      expect((await sql.query(`SELECT total FROM t WHERE ${where} WINDOWSTART = ${HOUR_MS};`))[0]).toBe(result)
    expect(await countFailures()).toBe(1)
  }),
)
