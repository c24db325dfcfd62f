import { json, topic } from '@ottla/client'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type CommandFixture, startCommandFixture } from '../testing/command-fixture.ts'

let kafka: CommandFixture
beforeAll(async () => {
  kafka = await startCommandFixture()
  await kafka.topic(
    'jobs',
    1,
    ['a', 'b', 'c', 'd'].map((value) => ({ value })),
  )
})
afterAll(() => kafka.stop())

const groups = async (...args: string[]) => JSON.parse((await kafka.ottla('groups', ...args, '-o', 'json')).out)
const create = (group: string, name = 'jobs') =>
  groups('reset-offsets', group, '--share', '--topic', name, '--to-earliest', '--execute')
const consume = (group: string, ...args: string[]) => kafka.ottla('consume', 'jobs', '--share-group', group, ...args)

it('creates a share group, consumes with each acknowledgement type, resets it and deletes it', {
  tags: 'slow',
}, async () => {
  await create('workers')
  expect(await groups('list', '--type', 'share')).toMatchObject([{ group: 'workers', type: 'Share', state: 'Empty' }])
  expect((await consume('workers', '-n', '1')).out).toBe('a\n')
  expect((await consume('workers', '-n', '1', '--acknowledge', 'reject')).out).toBe('b\n')
  expect((await consume('workers', '-n', '1', '--acknowledge', 'release')).out).toBe('c\n')
  expect(await groups('describe', 'workers')).toMatchObject([{ topic: 'jobs', partition: 0, lag: 2 }])
  const rest = (await consume('workers', '--exit-at-end', '-o', 'json')).out.trim().split('\n')
  expect(rest.map((line) => JSON.parse(line))).toMatchObject([
    { value: 'c', deliveryCount: 2 },
    { value: 'd', deliveryCount: 1 },
  ])
  await groups('reset-offsets', 'workers', '--all-topics', '--to-offset', '3', '--execute')
  await groups('reset-offsets', 'workers', '--all-topics', '--shift-by', '-2', '--execute')
  expect((await consume('workers', '--exit-at-end')).out).toBe('b\nc\nd\n')
  expect(await groups('delete-offsets', '--group', 'workers', '--topic', 'jobs', '--yes')).toMatchObject([
    { error: null },
  ])
  expect(await groups('describe', 'workers')).toEqual([])
  expect(await groups('delete', '--all-groups', '--yes')).toEqual([])
  expect(await groups('delete', '--all-groups', '--share', '--yes')).toEqual([{ group: 'workers', error: null }])
})

it('shows the members that share a partition, and rejects a reset while they are active', async () => {
  const numbers = topic('numbers', { value: json<number>() })
  await kafka.topic(
    'numbers',
    1,
    Array.from({ length: 60 }, (_, number) => ({ value: String(number) })),
  )
  await create('adders', 'numbers')
  const options = { groupId: 'adders', shareAcquireMode: 'record_limit', maxPollRecords: 20 } as const
  const workers = [1, 2, 3].map(() => kafka.client.shareConsumer({ ...options, topics: [numbers] }))
  const shares = await Promise.all(workers.map((worker) => worker.poll({ timeoutMs: 60_000 })))
  expect(new Set(shares.flat().map(({ value }) => value)).size).toBe(60)
  const members = await groups('describe', 'adders', '--members')
  expect(members.map(({ consumerId }: { consumerId: string }) => consumerId).sort()).toEqual(
    workers.map(({ memberId }) => memberId).sort(),
  )
  expect(await groups('describe', 'adders', '--state')).toMatchObject([{ state: 'Stable', members: 3 }])
  // The records with the highest offsets are acknowledged first, so the start offset stays at 0.
  await workers[shares.findIndex((records) => records.at(-1)!.offset === 59)]!.commit()
  expect(await groups('watch', 'adders', '--count', '1', '--interval', '1ms')).toMatchObject({
    groups: [{ group: 'adders', members: 3, lag: 40, partitions: [{ offset: 0 }] }],
  })
  const reset = await kafka.ottla('groups', 'reset-offsets', 'adders', '--all-topics', '--to-latest', '--execute')
  expect(reset).toMatchObject({ code: 1, err: expect.stringContaining('only when it has no members') })
  await Promise.all(workers.map((worker) => worker.commit().then(() => worker.close())))
  expect(await groups('describe', 'adders')).toMatchObject([{ lag: 0 }])
})

it.each([
  [['--share-group', 'g', '--from', 'earliest'], 'reset-offsets GROUP --share'],
  [['--share-group', 'g', '--grep', 'a'], 'cannot be used with'],
  [['--acknowledge', 'reject'], 'needs --share-group'],
])('rejects consume %j', async (args, text) => {
  expect(await kafka.ottla('consume', 'jobs', ...args)).toMatchObject({ code: 2, err: expect.stringContaining(text) })
})
