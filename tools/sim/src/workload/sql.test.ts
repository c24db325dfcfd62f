// @module-tag sim
import { describe, expect, it } from 'vitest'
import { checkCommands, type Outcome, type QueryModel, type Request } from '../checkers/sql-catalog.ts'
import { checkRows } from '../checkers/sql-results.ts'
import { itRunsSeeds } from './seed-tests.ts'
import { drawSqlPlan } from './sql/sql-plan.ts'
import { runSqlScene } from './sql/sql-scene.ts'
import { sqlWorkload } from './sql.ts'
import { sqlWindowsWorkload } from './sql-windows.ts'

describe('sql', { tags: 'long' }, () => itRunsSeeds(sqlWorkload, 1, 1))
describe('a server that joins a query which another server has terminated and removed', () =>
  itRunsSeeds(sqlWorkload, 782232589, 782232589))
describe('a producer that is cut off by two outages in a row', () =>
  itRunsSeeds(sqlWindowsWorkload, 269108737, 269108737))
describe('sql-windows', { tags: 'long' }, () => itRunsSeeds(sqlWindowsWorkload, 1, 9))

it('writes its input through broker outages that outlast the default timeout of a client', () =>
  runSqlScene({
    name: 'sql',
    seed: 1,
    options: undefined,
    drawPlan: drawSqlPlan,
    async play({ world, broker, client }) {
      await broker.stop()
      const restarting = world.sleep(90_000).then(() => broker.start())
      expect(await client.produce('payments', [{ value: '{}' }])).toMatchObject([{ offset: 0 }])
      await restarting
      return {}
    },
  }))

describe('the checkers of the sql workload', () => {
  const view = { kind: 'LARGE', name: 'V' } as const
  const operation = { action: 'CREATE', view, start: 'earliest' } as const
  const request = (text: string, outcome: Outcome): Request => ({ operation, text, paymentsBefore: 0, outcome })
  const acknowledged = request('A', { kind: 'acknowledged', offset: 0, paymentsAfter: 0 })

  it.each([
    ['is at no offset', [acknowledged], []],
    ['was applied at the offsets 0 and 1', [acknowledged], ['A', 'A']],
    ['was rejected, but applied', [request('A', { kind: 'rejected' })], ['A']],
    ['earlier commands forbid it', [acknowledged, request('B', { kind: 'unknown' })], ['A', 'B']],
  ])('report a statement with "%s"', (message, requests, statements) => {
    const commands = statements.map((statement, offset) => ({ offset, statement, queryId: `Q${offset}` }))
    expect(() => checkCommands(requests, commands)).toThrow(message)
  })

  it('report missing, repeated and wrong rows', () => {
    const payments = [{ id: 0, account: 'a', region: 'north', amount: 50, timestampMs: 0, hasReceipt: false }]
    const expected = { payments, isExact: true, hasReliableState: true, firstSettledId: 1 }
    const query: QueryModel = {
      id: 'Q',
      view,
      createdBy: acknowledged,
      statement: 'A',
      hasExtra: false,
      state: 'RUNNING',
    }
    const row = { key: 'a', value: { ID: 0, AMOUNT: 50 } }
    expect(checkRows(query, [row], expected)).toBeUndefined()
    expect(checkRows(query, [], expected)).toBe('Q has no row for payment 0')
    expect(() => checkRows(query, [row, row], expected)).toThrow('twice')
    const totals: QueryModel = { ...query, view: { kind: 'TOTALS', name: 'T' } }
    expect(() => checkRows(totals, [{ key: 'north', value: { N: 2, TOTAL: 100 } }], expected)).toThrow('the input has')
  })
})
