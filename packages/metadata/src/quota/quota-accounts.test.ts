import type { MetricDefinition, MetricSeries, Metrics } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { QuotaAccounts, quotaMetrics, REPORTED_ACCOUNTS_MAX } from './quota-accounts.ts'
import type { Quota } from './quota-table.ts'

it('reports a limited number of accounts, the throttled and the busiest first', () => {
  const readers = new Map<MetricDefinition, () => unknown>()
  const register = (definition: MetricDefinition, read: () => unknown) => readers.set(definition, read)
  const metrics = { observe: register, observeAll: register } as unknown as Metrics
  const { clock } = new World('accounts').node('broker').platform
  const accounts = new QuotaAccounts('Produce', { windows: { count: 11, sizeMs: 1_000 }, clock, metrics })
  const nowMs = clock.monotonicMs()
  const accountOf = (clientId: string) => accounts.of({ user: '', clientId, limit: 100 } as Quota, nowMs)
  for (let index = 0; index < 1_500; index += 1) accountOf(`client-${index}`).used.record(index, nowMs)
  accountOf('client-0').throttle(10, nowMs)
  const series = readers.get(quotaMetrics.rate)!() as MetricSeries[]
  expect(series).toHaveLength(REPORTED_ACCOUNTS_MAX)
  expect(series.slice(0, 2).map(({ labels }) => labels.client_id)).toEqual(['client-0', 'client-1499'])
  expect(readers.get(quotaMetrics.unreported)!()).toBe(500)
})
