import { DataError, RetriableError } from '@ottla/connect-data'
import { expect, it } from 'vitest'
import type { SinkRecord } from '../record.ts'
import { sinkRecord, testContext } from '../testing/sink-fixtures.ts'
import { isChangeEvent } from './change.ts'
import { CopyCore, type CopyWriter } from './copy-core.ts'
import { alterationHeader, replacementHeader } from './replacement.ts'
import { TableBlockedError, TableMismatchError } from './table-mismatch.ts'

/** Creates events from words such as `c:users` or `drop:users:shard2`, whose last part is the source table. */
const events = (summary: string) =>
  summary.split(' ').map((word, offset) => {
    const [op = '', topic = '', table = topic] = word.split(':')
    const scope = op === 'first' ? 'table' : op
    const headers =
      scope === 'table' || scope === 'drop' ? [replacementHeader({ scope, isFirst: op === 'first', keyNames: [] })] : []
    const value = { op: op === 'c' ? op : 't', after: {}, source: { connector: 'postgresql', table } }
    return sinkRecord({ topic, offset, headers, value })
  })

/** A database that ignores case, and whose rows are offsets. */
function createTarget() {
  const tables = new Map<string, number[]>()
  const idOf = ({ topic }: SinkRecord) => topic.toLowerCase()
  const writer: CopyWriter = {
    isEvent: ({ value }) => isChangeEvent(value),
    targets: {
      nameOf: ({ topic }) => topic,
      locate: (record) => ({
        id: idOf(record),
        inspect: async () => (tables.has(idOf(record)) ? 'present' : 'absent'),
      }),
    },
    add: (record, { kind }) =>
      void tables.set(idOf(record), kind === 'truncate' ? [] : [...(tables.get(idOf(record)) ?? []), record.offset]),
    replace: async (record, { replacement }) =>
      void (replacement!.scope === 'drop' ? tables.delete(idOf(record)) : tables.set(idOf(record), [])),
    flush: async () => {},
  }
  return { tables, writer }
}

it.each([
  ['c:users table:Users c:Users c:users', [0, 3], ['TABLE_STOPPED']],
  ['c:users drop:Users', [0], []],
  ['c:users drop:users table:Users c:Users c:users', [3], ['TABLE_STOPPED']],
  ['c:users table:Users drop:users table:Users c:Users', [4], ['TABLE_STOPPED']],
  ['c:users:a c:Users:a', [0, 1], []],
  ['c:users:a c:users:b', [0, 1], []],
  ['c:users:a t:users:a c:users:a', [2], []],
  ['c:users:a c:users:b t:users:a c:users:b', [3], ['KEYS_COLLIDE']],
  ['c:users:a c:users:b t:users:a c:users:b t:users:a', [], ['KEYS_COLLIDE', 'KEYS_COLLIDE']],
])('keeps a target for its owner, also if the task restarts at each record: %s', async (summary, rows, codes) => {
  const records = events(summary)
  for (const batches of [[records], records.map((record) => [record])]) {
    const [context, { tables, writer }] = [testContext(), createTarget()]
    for (const batch of batches) {
      const core = new CopyCore(context, { stopsTables: true })
      await core.open(records)
      await core.write(batch, writer)
    }
    expect([tables.get('users'), context.gaps.map((gap) => gap.split(' ')[0])]).toEqual([rows, codes])
  }
})

it.each([
  { drop: 'arrives', late: 'drop:users', afterMs: 30_000, rows: [2], codes: [] },
  { drop: 'does not come', late: 'c:orders', afterMs: 60_000, rows: [0], codes: ['TABLE_STOPPED'] },
])("lets a new table wait for the drop of its target's owner, which $drop", async ({ late, afterMs, rows, codes }) => {
  const [context, { tables, writer }] = [testContext(), createTarget()]
  const core = new CopyCore(context, { stopsTables: true })
  const records = events('c:users first:Users c:Users')
  await core.write(records, writer)
  expect([tables.get('users'), context.gaps]).toEqual([[0], []])
  context.time.ms += afterMs
  await core.write(events(late), writer)
  await core.write(records.slice(1), writer)
  expect([tables.get('users'), context.gaps.map((gap) => gap.split(' ')[0])]).toEqual([rows, codes])
})

it('closes the gap of a table that has collided, when the source drops or renames it', async () => {
  const closed: string[] = []
  const closeGaps = async ({ subjects }: { subjects: readonly string[] }) => void closed.push(...subjects)
  const [core, { tables, writer }] = [
    new CopyCore({ ...testContext(), closeGaps }, { stopsTables: true }),
    createTarget(),
  ]
  await core.write(events('c:users table:Users drop:Users'), writer)
  expect([tables.get('users'), core.stopped!.has('Users'), closed]).toEqual([[0], false, ['Users', 'Users-0']])
})

it.each([
  ['a truncation before any owner is known', events('t:users:a c:users:b')],
  ['plain rows of two topics', ['users', 'Users'].map((topic) => sinkRecord({ topic, value: {} }))],
])('reports %s as a possible collision', async (_title, records) => {
  const context = testContext()
  await new CopyCore(context).write(records, createTarget().writer)
  expect(context.gaps).toEqual([expect.stringContaining('KEYS_COLLIDE')])
})

it.each([
  [DataError, false, 'set aside'],
  [DataError, true, 'stopped'],
  [TableMismatchError, false, 'thrown'],
  [TableMismatchError, true, 'stopped'],
  [RetriableError, true, 'thrown'],
])('decides about a %o with stopsTables=%s', async (Failure, stopsTables, expected) => {
  const outcomes: string[] = []
  const context = { ...testContext(), reportGap: () => void outcomes.push('stopped') }
  const core = new CopyCore(context, { stopsTables, onBadRecord: async () => void outcomes.push('set aside') })
  const writer = { ...createTarget().writer, add: () => Promise.reject(new Failure('no')) }
  await core.write(events('c:users'), writer).catch(() => outcomes.push('thrown'))
  expect(outcomes).toEqual([expected])
})

it('does not repeat the rows before a replacement when their batch is retried', async () => {
  const [core, { tables, writer }] = [new CopyCore(testContext()), createTarget()]
  const records = events('c:users table:users c:users')
  const add: CopyWriter['add'] = (record, change) =>
    record.offset === 2 ? Promise.reject(new RetriableError('away')) : writer.add(record, change)
  await expect(core.write(records, { ...writer, add })).rejects.toThrow('away')
  await core.write(records, writer)
  expect(tables.get('users')).toEqual([2])
})

it('commits on both sides of an alteration, and writes no later row until that has succeeded', async () => {
  const calls: string[] = []
  let failsAt: number | undefined = 2
  const commit = async ({ offset }: { offset: number }) => {
    if (offset === failsAt) throw new RetriableError('the coordinator is away')
    calls.push(`commit ${offset}`)
  }
  const writer: CopyWriter = {
    ...createTarget().writer,
    add: ({ offset }) => void calls.push(`row ${offset}`),
    alter: async () => void calls.push('alter'),
  }
  const batch = events('c:users c:users c:users')
  batch[1] = { ...batch[1]!, headers: [alterationHeader({ keyNames: [] })] }
  const core = new CopyCore({ ...testContext(), commit })
  await expect(core.write(batch, writer)).rejects.toThrow('away')
  failsAt = undefined
  await core.write(batch, writer)
  expect(calls).toEqual(['row 0', 'commit 1', 'alter', 'commit 1', 'alter', 'commit 2', 'row 2'])
})

it('shows a table in the status while it keeps waiting for a lock, although other tables are written', async () => {
  const waits: (string | null)[] = []
  const context = { ...testContext(), reportWait: (reason: string | null) => void waits.push(reason) }
  const [core, { writer }] = [new CopyCore(context), createTarget()]
  const locked = { ...writer, replace: () => Promise.reject(new TableBlockedError('it is locked', { isBrief: true })) }
  for (let attempt = 0; attempt < 3; attempt++) {
    expect(waits).toEqual([])
    await core.write(events('table:users'), locked)
    context.time.ms += 10_000
    core.waiting.retryDue()
    await core.write(events('c:orders'), locked)
  }
  expect(waits).toEqual(['the table for the topic users waits: it is locked'])
  await core.write(events('table:users'), writer)
  expect([waits.at(-1), context.gaps]).toEqual([null, []])
})

it('lets the changes of other tables overtake the reads of many tables, and then gives each its turn', async () => {
  const base = testContext()
  let nowMs = 0
  const paused = new Set<string>()
  const positions = new Map<string, number>()
  const core = new CopyCore({
    ...base,
    platform: { ...base.platform, clock: { ...base.platform.clock, monotonicMs: () => nowMs } },
    pause: ([one]) => void paused.add(one!.topic),
    resume: ([one]) => void paused.delete(one!.topic),
    seek: ([one]) => void positions.set(one!.topic, one!.offset),
  })
  const { tables, writer } = createTarget()
  const replace: CopyWriter['replace'] = (record, change) => {
    nowMs += 300
    return writer.replace!(record, change)
  }
  const records = events(`${Array.from({ length: 30 }, (_, n) => `table:t${n} c:t${n}`).join(' ')} c:orders`)
  const put = () => {
    const batch = records.filter(({ topic, offset }) => !paused.has(topic) && offset >= (positions.get(topic) ?? 0))
    for (const { topic, offset } of batch) positions.set(topic, offset + 1)
    return core.write(batch, { ...writer, replace })
  }
  await put()
  expect([tables.get('orders'), nowMs]).toEqual([[60], 1200])
  for (let count = 0; count < 7; count += 1) await put()
  expect(Array.from({ length: 30 }, (_, n) => tables.get(`t${n}`))).toEqual(
    Array.from({ length: 30 }, (_, n) => [2 * n + 1]),
  )
})

it("gets the records of a waiting topic's other partitions again", async () => {
  const base = testContext()
  const paused = new Set<number>()
  const positions = new Map<number, number>()
  const core = new CopyCore({
    ...base,
    pause: (some) => some.forEach(({ partition }) => void paused.add(partition)),
    resume: (some) => some.forEach(({ partition }) => void paused.delete(partition)),
    seek: (some) => some.forEach(({ partition, offset }) => void positions.set(partition, offset)),
  })
  const { tables, writer } = createTarget()
  const records = events('table:users c:users c:users c:users').map((record) => ({
    ...record,
    originalPartition: record.offset % 2,
  }))
  const locked = { ...writer, replace: () => Promise.reject(new TableBlockedError('it is locked', { isBrief: true })) }
  await core.write(records, locked)
  expect([...paused]).toEqual([0, 1])
  base.time.ms += 10_000
  core.waiting.retryDue()
  const again = records.filter(({ originalPartition, offset }) => offset >= positions.get(originalPartition)!)
  await core.write(again, writer)
  expect([tables.get('users'), paused.size]).toEqual([[1, 2, 3], 0])
})
