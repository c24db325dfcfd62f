// @ts-nocheck
import { expect, test, vi } from 'vitest'
import { createStubContext } from '../../testing/stub-context.ts'
import { PersistentQueries } from './persistent-queries.ts'

test('the errors of a query are hidden from a user who may not read its sources', async () => {
  const queries = new PersistentQueries(createStubContext())
  for (const id of ['A', 'B'])
    queries.runners.set(id, { query: { id }, report: () => ({ id, errors: [{ type: 'USER', errorMessage: 'data' }] }) })
  expect(await queries.report(async ({ id }) => id === 'A')).toEqual([
    { id: 'A', errors: [{ type: 'USER', errorMessage: 'data' }] },
    { id: 'B', errors: [{ type: 'USER', errorMessage: expect.stringContaining('is hidden') }] },
  ])
})

test('a server outside all groups is listed for a minute after its last response', async () => {
  const context = createStubContext()
  const fetchStatus = vi.fn().mockRejectedValue(new Error('down')).mockResolvedValueOnce([])
  const queries = new PersistentQueries({ ...context, peers: { fetchStatus } })
  queries.runners.set('A', {
    current: { app: { metadataForAllStreamsClients: () => [{ hostInfo: { host: '[::1]', port: 1 } }] } },
  })
  queries.learnServers()
  queries.runners.clear()
  const silent = { address: '[::1]:1', lastSeenMs: context.clock.now() + 5 }
  for (const [delayMs, reports] of [
    [5, [{ ...silent, statuses: [] }]],
    [59_999, [silent]],
    [1, []],
    [0, []],
  ]) {
    context.clock.advance(delayMs)
    expect(await queries.askOtherServers({})).toEqual(reports)
  }
  expect(fetchStatus).toHaveBeenCalledTimes(3)
})

test('no query starts after a stop', async () => {
  const queries = new PersistentQueries(createStubContext())
  await queries.stop()
  queries.reconcile(new Map([['A', {}]]))
  expect(queries.runners.size).toBe(0)
})
