import { expect, test } from 'vitest'
import type { InstanceView } from '../runtime/instance-view.ts'
import { QueryError } from './query-error.ts'
import { type DistributedQuery, queryInstances } from './query-routes.ts'

const places = (...partitions: number[]) => partitions.map((partition) => ({ topic: 'in', partition }))

/** This instance is active for partition 0 and has a standby of 1. Instance b is active for 1 and 2, and c has a standby of 2. */
const view = {
  state: 'running',
  host: { host: 'a', port: 1 },
  topology: { stores: new Map([['counts', { isGlobal: false }]]) },
  localStores: () => [
    { partition: 0, role: 'active' },
    { partition: 1, role: 'standby' },
  ],
  inputOf: () => ({ topics: ['in'], partitionCount: 3 }),
  hosts: () => [
    { host: { host: 'a', port: 1 }, active: places(0), standby: places(1) },
    { host: { host: 'b', port: 1 }, active: places(1, 2), standby: [] },
    { host: { host: 'c', port: 1 }, active: [], standby: places(2) },
  ],
} as unknown as InstanceView

async function run(options: Partial<DistributedQuery<string>>, failsAfter?: number): Promise<string[]> {
  const results: string[] = []
  const query: DistributedQuery<string> = {
    store: 'counts',
    *read({ host, partitions }) {
      for (const [index, partition] of partitions.entries()) {
        if (host?.host === 'b' && index === failsAfter) throw new QueryError('migrated', 'b is down')
        yield `${host?.host ?? 'here'}:${partition}`
      }
    },
    ...options,
  }
  for await (const result of queryInstances(view, query)) results.push(result)
  return results
}

test('reads each partition from the instance with its active task', async () => {
  expect(await run({})).toEqual(['here:0', 'b:1', 'b:2'])
  expect(await run({ partitions: [2] })).toEqual(['b:2'])
})

test('turns to standbys only if stale results are allowed and none would be repeated', async () => {
  expect(await run({ staleStores: true }, 0)).toEqual(['here:0', 'here:1', 'c:2'])
  await expect(run({}, 0)).rejects.toThrow('b is down')
  await expect(run({ staleStores: true }, 1)).rejects.toThrow('b is down')
})
