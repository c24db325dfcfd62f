// @ts-nocheck
import { QueryError } from '@ottla/streams'
import { expect, test, vi } from 'vitest'
import { createStubContext } from '../../testing/stub-context.ts'
import { PullQueries } from './pull-queries.ts'

function setUp(given, target = {}, table = {}, isAllowed = true) {
  const context = {
    ...createStubContext(given),
    permissions: {
      require: vi.fn(),
      allowsDescribing: async () => true,
      isKnownToAllow: (_caller, operation) => isAllowed && operation === 'read',
    },
  }
  const current = {
    app: { state: 'running', partitionsOfStore: () => [0] },
    table: { partitionOf: () => 0, read: () => [], ...table },
  }
  const runners = new Map([
    [
      'Q',
      {
        current,
        query: { plan: { target: { topic: 't', columns: [{ role: 'key' }, { role: 'value' }], ...target } } },
      },
    ],
  ])
  return { ...context, pull: new PullQueries(context, { runners }) }
}

test.each([
  [true, false, {}, undefined],
  [false, true, {}, undefined],
  [false, false, {}, 'table-scan-disabled'],
  [false, true, { window: {} }, 'table-scan-disabled'],
  [false, true, { columns: [{ role: 'key' }, { role: 'key' }] }, 'table-scan-disabled'],
])(
  "with table scans %s and range scans %s, a peer's scan of %j has the error %s",
  async (scans, ranges, target, code) => {
    const { pull, permissions } = setUp(
      { 'ksql.query.pull.table.scan.enabled': `${scans}`, 'ksql.query.pull.range.scan.enabled': `${ranges}` },
      target,
    )
    const batches = pull.serve({ table: 'Q', partitions: [] }, 'user')
    const reading = batches.next()
    expect(pull.runningCount).toBe(1)
    expect(
      await reading.then(
        () => undefined,
        (error) => error.code ?? error,
      ),
    ).toBe(code)
    await batches.return()
    expect([pull.runningCount, permissions.require.mock.calls]).toEqual([0, [['user', 'read', 't']]])
  },
)

test.each([
  ['16 keys', { keyCount: 16 }, []],
  ['17 keys', { keyCount: 17 }, undefined],
  ['16 entries', { table: { read: () => [[1], ...Array(15).fill(null)] } }, [[1]]],
  ['17 entries', { table: { read: () => Array(17).fill(null) } }, undefined],
  ['a key that needs the registry', { table: { partitionOf: () => Promise.reject(new Error('down')) } }, undefined],
  [
    'a moved partition',
    {
      table: {
        read() {
          throw new QueryError('migrated', 'x')
        },
      },
    },
    undefined,
  ],
  ['unknown ACLs', { isAllowed: false }, undefined],
  ['committed reads', { given: { 'ksql.query.pull.read.committed': 'true' } }, undefined],
  ['pull queries turned off', { given: { 'ksql.pull.queries.enable': 'false' } }, undefined],
  ['a full server', { given: { 'ksql.query.pull.max.concurrent.requests': '1' } }, undefined],
])(
  'a lookup with %s is served at once only if it is small and needs no waiting',
  (_title, { given, table, isAllowed, keyCount = 1 }, rows) => {
    const { pull, settings } = setUp(given, {}, table, isAllowed)
    pull.runningCount = 1
    const prepared = {
      settings,
      bounds: {},
      plan: { owner: { id: 'Q' }, source: {} },
      evaluator: { add: (row) => [row] },
    }
    expect([pull.lookUpAtOnce(prepared, {}, Array(keyCount).fill(['k']))?.rows, pull.totalCount]).toEqual([
      rows,
      rows ? 1 : 0,
    ])
  },
)
