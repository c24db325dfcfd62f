import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { main } from '../../main.ts'
import { captured } from '../../testing/run-ottla.ts'

let source: DiskBroker
let target: DiskBroker
beforeAll(async () => {
  source = await startDiskBroker()
  target = await startDiskBroker({ settings: { 'audit.log.topic': 'audit' } })
})
afterAll(() => Promise.all([source.stop(), target.stop()]))

/** Returns the command's stdout and stderr, preceded by its exit code if that is not 0. */
async function run(line: string, { bootstrap } = target): Promise<string> {
  const { out, err, code } = await captured(() => main([...line.split(' '), '--bootstrap-server', bootstrap]))
  return code === 0 ? out + err : `${code} ${out}${err}`
}

it('creates, alters, promotes, fails over and deletes a link', { tags: 'slow' }, async () => {
  for (const topic of ['orders', 'payments']) await run(`topics create ${topic}`, source)
  expect(await run(`links create old --source ${source.bootstrap} --topics orders,payments`)).toMatch(
    /orders +copying +1/,
  )
  expect(await run('links alter old --throttle 1MiB')).toMatch(/throttled to 1(\.0)? MiB/)
  expect(await run('links failover old --dry-run')).toMatch(/payments +copying.*would permanently stop/s)
  expect(await run('links failover old --topics oders --dry-run')).toMatch(/^1 .*has no topic oders/)
  expect(await run('links delete old --dry-run')).toMatch(/^1 .*Promote the link or fail it over first/)
  expect(await run('links promote old --still 1h --timeout 1ms')).toMatch(/^1 .*Stop its producers/)
  expect(await run('links promote old --topics orders --still 1ms')).toMatch(
    /orders +promoted +1 +0\npayments +copying/,
  )
  expect(await run('links describe old --partitions')).toMatch(/SOURCE END\norders +0 +0 +0/)
  expect(await run('links delete old')).toMatch(/^1 .*Promote the link or fail it over first/)
  await run('links failover old')
  expect(JSON.parse(await run('links list -o json'))).toMatchObject([{ link: 'old', topics: 2, promoted: 2 }])
  expect(await run('links delete old --dry-run')).toMatch(/^would delete link old/)
  expect(await run('links delete old')).toBe('deleted link old\n')
  await expect
    .poll(() => run('consume audit --from earliest --exit-at-end'), { timeout: 60_000 })
    .toMatch(/create link old from .*, topics orders,payments.*failover link old/s)
})

it('fails the dry run of a promotion that includes a failed topic', { tags: 'slow' }, async () => {
  for (const topic of ['kept', 'gone']) await run(`topics create ${topic}`, source)
  await run(`links create broken --source ${source.bootstrap} --topics kept,gone`)
  await run('topics delete gone --yes', source)
  await run('topics create gone', source)
  await expect.poll(() => run('links describe broken'), { timeout: 60_000 }).toMatch(/gone +failed/)
  expect(await run('links promote broken --dry-run')).toMatch(/^1 .*topic gone has failed: .*links failover/s)
  expect(await run('links promote broken --topics kept --dry-run')).toMatch(/^link .*would permanently stop/s)
  expect(await run('links failover broken --dry-run')).toMatch(/^link .*would permanently stop/s)
})

it.each([
  ['links create new --source 127.0.0.1:1', /^2 .*--topics or --topic-pattern/],
  ['links create new --source 127.0.0.1:1 --topics shop.*', /^2 .*use --topic-pattern/],
  ['links alter new', /^2 .*name a setting/],
  ['links delete new --dry-run', /^1 .*there is no link new/],
  ['links describe new', /^1 .*there is no link new/],
])('explains the mistake in %s', async (line, message) => {
  expect(await run(line)).toMatch(message)
})
