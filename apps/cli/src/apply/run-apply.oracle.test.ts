import { findMariadb, findPostgres } from '@ottla/connect-databases/testing'
import { expect, onTestFinished, test } from 'vitest'
import { RandomViews, SCHEMA } from '../testing/random-views.ts'
import { CORNER_CHANGES, CORNER_QUERIES, CORNER_SCHEMA } from '../testing/view-corners.ts'
import { startViewSite } from '../testing/view-site.ts'

/** For a longer search, set OTTLA_VIEW_SEEDS to a list such as 2,3,4. */
const SEEDS = (process.env.OTTLA_VIEW_SEEDS ?? '1').split(',').map(Number)
const LOCALES = ["LOCALE 'C'", "LOCALE 'C' LOCALE_PROVIDER icu ICU_LOCALE 'en-US'", "LOCALE 'C.UTF-8'"]
const VIEW_COUNT = 8

test.skipIf(!findPostgres() || !findMariadb()).each(SEEDS)(
  'random views equal their queries in PostgreSQL through random changes and migrations, with the seed %i',
  { tags: 'slow', timeout: 900_000 },
  async (seed) => {
    const site = await startViewSite()
    onTestFinished(() => site.stop())
    const timeZone = seed % 4 === 0 ? 'UTC' : 'Europe/Berlin'
    const random = new RandomViews(seed)
    const locale = LOCALES[seed % LOCALES.length]!
    const { from, to } = await site.createDatabases('oracle', SCHEMA, locale)
    await site.postgres.sql('oracle', `ALTER DATABASE oracle SET TimeZone = '${timeZone}'`)
    const write = (count: number) =>
      site.postgres.sql('oracle', Array.from({ length: count }, () => random.change()).join(';'))
    await write(80)
    const queries = [
      random.everyForm(),
      ...Array.from({ length: VIEW_COUNT }, () => random.query()),
      ...random.everyShape(locale !== LOCALES[2]),
    ]
    await site.apply({
      syncs: { oracle: { from } },
      views: Object.fromEntries(queries.map((query, index) => [`v${index}`, { query, to }])),
    })
    let rowCount = 0
    for (let round = 0; round < 5; round++) {
      for (const [index, query] of queries.entries())
        rowCount += (await site.expectEqual('oracle', `v${index}`, query, timeZone)).length
      if (round === 4) break
      await write(20)
      await site.postgres.sql('oracle', random.migration())
      await write(30)
    }
    expect(rowCount).toBeGreaterThan(200)
  },
)

test.skipIf(!findPostgres() || !findMariadb())(
  'views equal their queries in PostgreSQL with an aggregate in ORDER BY, USING after a comma, and negative zeros',
  { tags: 'slow', timeout: 900_000 },
  async () => {
    const site = await startViewSite()
    onTestFinished(() => site.stop())
    const { from, to } = await site.createDatabases('corners', CORNER_SCHEMA, LOCALES[0])
    const zeros = 'SELECT d, d::text AS text, count(*) AS n FROM b WHERE x > 10 GROUP BY d'
    const queries = [zeros, ...CORNER_QUERIES]
    await site.apply({
      // Only compact records keep the sign of a stored zero.
      defaults: 'safe-v2',
      syncs: { corners: { from } },
      views: Object.fromEntries(queries.map((query, index) => [`v${index}`, { query, to }])),
    })
    const expectAllEqual = async () => {
      for (const [index, query] of queries.entries()) await site.expectEqual('corners', `v${index}`, query)
    }
    await expectAllEqual()
    const { out, err } = await site.lookUp('SELECT text FROM v0 WHERE d = 0;')
    expect(out, err).toContain('"-0"')
    for (const change of CORNER_CHANGES) {
      await site.postgres.sql('corners', change)
      await expectAllEqual()
    }
  },
)
