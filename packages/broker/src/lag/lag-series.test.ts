import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { limitSeries } from './lag-series.ts'

it('combines partitions above the limit, and then omits the series with the least lag', async () => {
  const { clock } = new World(1).node('broker').platform
  const lags = ['billing', 'billing', 'search', 'search'].map((groupId, index) => ({
    groupId,
    topic: 'orders',
    partition: index % 2,
    committedOffset: 10,
    isAgeKnown: true,
    records: index,
    readableRecords: index,
    seconds: index,
    stalledSeconds: 9 - index,
  }))
  const search = { groupId: 'search', partition: -1, committedOffset: 20, records: 5, seconds: 3, stalledSeconds: 7 }
  expect(await limitSeries(clock, lags, 4)).toEqual({ partitions: lags, omittedCount: 0 })
  expect(await limitSeries(clock, lags, 3)).toMatchObject({ partitions: [{ records: 1 }, search], omittedCount: 0 })
  expect(await limitSeries(clock, lags, 1)).toMatchObject({ partitions: [search], omittedCount: 1 })
})
