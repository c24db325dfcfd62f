// @module-tag end-to-end
// @module-tag long
import { findMariadb, findMongodb, findMysql, findPostgres } from '@ottla/connect-databases/testing'
import { hasTableReaders } from '@ottla/rig'
import { expect, test } from 'vitest'
import { ROUTES, replicate } from './index.ts'

const isMissing = [findPostgres(), findMysql(), findMariadb(), findMongodb()].includes(undefined) || !hasTableReaders()

test.skipIf(isMissing)(
  'copies of random tables equal their sources after kills and crashes',
  { timeout: 1_800_000 },
  async () => {
    const results = []
    for await (const result of replicate({ seeds: [1, 2], routes: Object.keys(ROUTES), faults: true }))
      results.push(result)
    expect(results.filter(({ outcome }) => outcome === 'wrong')).toEqual([])
    expect(new Set(results.filter(({ outcome }) => outcome === 'equal').map(({ route }) => route))).toEqual(
      new Set(Object.keys(ROUTES)),
    )
    expect(results.flatMap(({ faults }) => faults)).toEqual(
      expect.arrayContaining(['kill in round 0', expect.stringContaining('crash')]),
    )
  },
)
