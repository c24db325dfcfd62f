// @module-tag slow
import { connect } from '@ottla/client'
import { startPlatform } from '@ottla/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { runOttla } from '../../testing/run-ottla.ts'

const eventually = <T>(check: () => Promise<T>) => vi.waitFor(check, { timeout: 120_000, interval: 200 })

it('lists the gaps of two queries, and acknowledges only the one that is named', async () => {
  const platform = await startPlatform({ sql: true })
  onTestFinished(() => platform.close())
  const { url } = platform.sql
  const gaps = (...args: string[]) => runOttla('gaps', ...args, '--service', 'sql', '--url', url)
  const list = async () => JSON.parse((await gaps('-o', 'json')).out)
  // With `latest`, the start offsets are committed with the statement, so the deletion cannot come before them.
  const script = `CREATE STREAM s (n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON', PARTITIONS=1);
    SET 'task.on.gap'='stop'; SET 'auto.offset.reset'='latest';
    CREATE STREAM a AS SELECT * FROM s; CREATE STREAM b AS SELECT * FROM s; PAUSE ALL;`
  expect(await runOttla('sql', '--url', url, '-e', script)).toMatchObject({ code: 0 })
  expect(await gaps()).toMatchObject({ code: 0, err: 'no open gaps were found\n' })
  const client = await connect({ bootstrapServers: platform.bootstrapServers })
  onTestFinished(() => client.close())
  await client.produce('s', [{ value: '{"n":1}' }])
  await client.admin.topics.deleteRecords([{ topic: 's', partition: 0, offset: 1 }])
  // A paused query has fetched the record already. Replacing it makes it start from its committed offset.
  await runOttla(
    'sql',
    '--url',
    url,
    '-e',
    'CREATE OR REPLACE STREAM a AS SELECT * FROM s; CREATE OR REPLACE STREAM b AS SELECT * FROM s;',
  )

  await eventually(async () => expect(await list()).toHaveLength(2))
  const [first, second] = await list()
  expect(first).toMatchObject({ service: 'sql', code: 'READER_OVERTAKEN', id: second.id })
  expect(await gaps('acknowledge', first.id)).toMatchObject({
    code: 2,
    err: expect.stringContaining(`--of ${second.owner}`),
  })
  expect(await gaps('acknowledge', first.id, '--of', first.owner)).toMatchObject({ code: 0 })
  expect(await list()).toEqual([second])
  expect(await gaps('acknowledge', 'nothing')).toMatchObject({
    code: 1,
    err: expect.stringContaining('no open gap nothing'),
  })
  expect(await gaps('acknowledge', '--all')).toMatchObject({ code: 2 })
  expect(await gaps('acknowledge', '--all', '--of', second.owner)).toMatchObject({ code: 0 })
  expect(await list()).toEqual([])
})
