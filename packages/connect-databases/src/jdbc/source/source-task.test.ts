import { RetriableError } from '@ottla/connect'
import { expect, it, onTestFinished, vi } from 'vitest'
import { mysql } from '../../mysql/mysql-dialect.ts'
import type { Connection } from '../../sql/database.ts'
import { SqlError } from '../../sql/sql-error.ts'
import { settingsOf, testContext } from '../../testing/fixtures.ts'
import { sourceSettings } from './source-settings.ts'
import { JdbcSourceTask } from './source-task.ts'

async function start(changes: object) {
  const cursor = { columns: [{ name: 'id', kind: 'int32' }], read: async () => [[1]] }
  const connection = { openCursor: vi.fn(async () => cursor), describe: async () => [], close: vi.fn() }
  const connect = vi.spyOn(mysql, 'connect').mockResolvedValue(connection as unknown as Connection)
  onTestFinished(() => connect.mockRestore())
  const stopping = new AbortController()
  const context = testContext({ signal: stopping.signal })
  const task = await JdbcSourceTask.start(
    settingsOf(sourceSettings, { 'connection.url': 'jdbc:mysql:shop', mode: 'bulk', tables: 'a', ...changes }),
    context,
  )
  const pollAfter = (delayMs: number) => {
    context.time.ms += delayMs
    return task.poll().then(
      (records) => records[0]?.topic ?? '-',
      (error) => (error instanceof RetriableError ? 'retry' : 'fail'),
    )
  }
  return { connect, connection, stopping, pollAfter, task }
}

it('polls the table that has been due longest, and disconnects when it is stopped', async () => {
  const { pollAfter, connect, connection, stopping } = await start({
    tables: 'a,b',
    'transaction.isolation.mode': 'READ_COMMITTED',
  })
  expect(connect.mock.calls).toMatchObject([[{ isolation: 'READ COMMITTED' }]])
  const topics = []
  for (const delayMs of [0, 5000, 0, 4999, 1]) topics.push(await pollAfter(delayMs))
  expect(topics).toEqual(['dba', 'dbb', 'dba', '-', 'dba'])
  stopping.abort()
  expect(connection.close).toHaveBeenCalledOnce()
  expect(await pollAfter(0)).toBe('-')
})

it.each([
  [-1, 'transient', 'RetriableError'],
  [-1, 'other', 'ConnectError'],
  [0, 'transient', 'RetriableError'],
  [1, 'other', 'RetriableError'],
] as const)('with query.retry.attempts=%i, passes %s errors to the worker as a %s', async (count, kind, name) => {
  const { task, pollAfter, connection } = await start({ 'query.retry.attempts': count, 'poll.interval.ms': 0 })
  connection.openCursor.mockRejectedValueOnce(new SqlError('no', { kind }))
  const error = await task.poll().catch((thrown) => thrown)
  const retry = count < 0 ? [undefined, undefined] : [500, { setting: 'query.retry.attempts', count }]
  expect([error.name, error.retryDelayMs, error.retryLimit]).toEqual([name, ...retry])
  expect(await pollAfter(0)).toBe('dba')
})
