import { createHash } from 'node:crypto'
import { SimulatedBroker } from '@ottla/broker/testing'
import { defineSource, type SourceRecord, schemas, sourceRecord } from '@ottla/connect'
import { startWorker } from '@ottla/connect/worker'
import { World } from '@ottla/platform/simulated'
import { expect, it, vi } from 'vitest'
import { parseRowChange, testCapture } from '../../testing/captured-table.ts'
import { expectOutcome, hex } from '../../testing/fixtures.ts'
import { DeferredKeys } from '../postgres/deferred-keys.ts'
import { fieldSchemaOf, valueAt } from '../transforms/change-record.ts'
import { inHashMapOrder } from './hash-map-order.ts'
import { adjustFieldName, adjustSchemaName, nameTopic } from './names.ts'
import { captureFailure } from './retry.ts'
import { orderForSnapshot, snapshotQueryOf, tableFilter } from './table-selection.ts'

const origin = { source: {} }
const skipping = (op: string) => ({ 'skipped.operations': [op] })
const PROCESSING = 'event.processing.failure.handling.mode'
const CONVERTING = 'event.converting.failure.handling.mode'

// Each change is converted twice. The last number counts the warnings.
it.each<[string, object, string | RegExp, number?]>([
  ['1,a,5>2,?,5', {}, 'd 1,a,5;-;c 2,a,5'],
  ['1,a,5>2,a,5', { ...skipping('c'), 'tombstones.on.delete': false }, 'd 1,a,5'],
  ['1,a,5>2,a,5', skipping('d'), 'c 2,a,5'],
  ['1,a,5>1,b,5', skipping('u'), ''],
  ['>1,a,5', skipping('c'), ''],
  ['?,?,5>2,?,5', { 'unavailable.value.placeholder': '!' }, 'u 2,!,5'],
  ['1,?,?>', {}, 'd 1,,7;-'],
  ['1,a,5>1,a,5', {}, 'u 1,a,5'],
  ['1,a,5>1,b,5', { 'skip.messages.without.change': true, 'column.exclude.list': ['s.t.name'] }, ''],
  ['1,a,5>1,b,5', { 'message.key.columns': 's.t:name' }, 'd 1,a,5;-;c 1,b,5'],
  ['>1,a,5', { 'message.key.columns': 's.u:id;s.t:missing' }, 'c 1,a,5', 1],
  ['>1,a,x', { 'message.key.columns': 's.u:id' }, 'c 1,a,', 1],
  ['>1,a,x', { [CONVERTING]: 'skip' }, 'c 1,a,'],
  ['1,a,5>2,a,x', { [CONVERTING]: 'fail' }, /row with id = "2" of s.t cannot be read: column count/],
  ['x,a,5>', { [PROCESSING]: 'warn' }, '', 2],
  ['x,a,5>', { [PROCESSING]: 'skip' }, ''],
])('converts the change %s with %j', (change, changes, expected, warningCount = 0) => {
  const { events, table, context } = testCapture(changes)
  const summarize = ({ value }: SourceRecord) =>
    value ? `${valueAt(value, 'op')} ${Object.values(valueAt(value, 'after') ?? valueAt(value, 'before')!)}` : '-'
  for (const _round of [1, 2])
    expectOutcome(
      () => events.ofChange(table, parseRowChange(change), origin).map(sourceRecord).map(summarize).join(';'),
      expected,
    )
  expect(context.warnings).toHaveLength(warningCount)
})

it.for(['warn', 'skip'])('reports a change that the mode %s skips, and goes on whatever task.on.gap says', (mode) => {
  const { events, table, context } = testCapture({ [PROCESSING]: mode })
  const { reportGap } = Object.assign(context, { reportGap: vi.fn() })
  expect(events.ofChange(table, parseRowChange('x,a,5>'), origin)).toEqual([])
  expect(reportGap.mock.calls).toMatchObject([[{ code: 'CONNECTOR_GAP', subject: 's.t' }, { onGap: 'continue' }]])
})

it('keeps one schema until a required field holds null, and stamps each event with the time', () => {
  const { events, table, context } = testCapture()
  const [first, second, third, fourth] = ['5', '5', null, null].map((count) => {
    context.time.ms += 1
    return events.ofSnapshotRow(table, ['1', null, count], origin)!
  })
  expect(second!.valueSchema).toBe(first!.valueSchema)
  expect(fourth!.valueSchema).toBe(third!.valueSchema)
  expect(fieldSchemaOf(third!.valueSchema, 'after')!.fields!.map(({ schema }) => schema)).toEqual([
    schemas.int64(),
    schemas.string({ optional: true }),
    schemas.int64({ optional: true }),
  ])
  expect(second).toMatchObject({
    sourcePartition: { server: 'db' },
    value: { ts_ms: 1002, ts_us: 1_002_000, ts_ns: 1_002_000_000n },
  })
  expect(() => events.ofSnapshotRow(table, ['x'], origin)).toThrow('column id')
})

it('has a heartbeat due at once, and then after each interval', () => {
  const { events, context } = testCapture({ 'heartbeat.interval.ms': 1 })
  expect([events.isHeartbeatDue, testCapture().events.isHeartbeatDue]).toEqual([true, false])
  expect(events.heartbeat({ at: 1 })).toMatchObject({
    topic: '__debezium-heartbeat.db',
    sourcePartition: { server: 'db' },
    sourceOffset: { at: 1 },
  })
  expect(events.isHeartbeatDue).toBe(false)
  context.time.ms += 1
  expect(events.isHeartbeatDue).toBe(true)
})

const sha1 = (bytes: string) => createHash('sha1').update('s').update(hex(bytes)).digest('hex').slice(0, 8)

// The first version of the hash covers a string as Java serializes it.
it.each([
  ['mask.with.2.chars', undefined, '**'],
  ['truncate.to.7.chars', '123456789', '1234567'],
  ['truncate.to.8.chars', '123456789', '123456789'],
  ['mask.hash.v2.SHA-1.with.salt.s', 'é', sha1('c3a9')],
  ['mask.hash.SHA-1.with.salt.s', null, null],
  [
    'mask.hash.SHA-1.with.salt.s',
    '\0\x01\x7f\x80\u07ff\u0800\uffff',
    sha1('aced0005 74 000e c080 01 7f c280 dfbf e0a080 efbfbf'),
  ],
  ['mask.hash.SHA-1.with.salt.s', 'a'.repeat(0xffff), sha1(`aced0005 74 ffff ${'61'.repeat(0xffff)}`)],
  ['mask.hash.SHA-1.with.salt.s', 'a'.repeat(0x10000), sha1(`aced0005 7c 0000000000010000 ${'61'.repeat(0x10000)}`)],
])('applies column.%s with a wildcard only to strings: %#', (rule, cell, name) => {
  const { table, context } = testCapture({}, { [`column.${rule}`]: 's.t.name, s.t.co.*' })
  expect(table.rowAfter(['1', cell, '5'])).toEqual({ id: 1, name, count: 5 })
  expect(context.warnings).toMatchObject(rule.startsWith('mask') ? [{ column: 'count' }] : [])
})

it.each([
  ['Default', 'schema', 'db.a__'],
  ['Default', 'database', 'db.s.a__'],
  ['Schema', 'database', 'db.a__'],
  ['SchemaUnicode', 'schema', 'db.s.a_u005f_u20ac'],
  ['SchemaRegex', 'schema', 'db.s.a__'],
] as const)('with the strategy %s, names the topic of a table in a %s', (name, namespace, topic) => {
  const { settings } = testCapture({
    'topic.naming.strategy': `io.debezium.schema.${name}TopicNamingStrategy`,
    'topic.regex': 'db',
    'topic.replacement': 'x',
    'topic.key.enforce.uniqueness': false,
  })
  expect(nameTopic(settings, { schema: 's', name: 'a_€' }, namespace)).toEqual({ topic })
  expect(nameTopic(settings, { schema: 's', name: 'a'.repeat(300) }, namespace).topic).toHaveLength(249)
})

it.each([
  ['none', '1a.-', '1a.-'],
  ['avro', '_1a._', '_1a__'],
  ['avro_unicode', '_u0031a._u002d', '_u0031a_u002e_u002d'],
] as const)('adjusts names in the mode %s', (mode, ...expected) => {
  expect([adjustSchemaName('1a.-', mode), adjustFieldName('1a.-', mode)]).toEqual(expected)
})

it('orders a snapshot by table.include.list and then by name, and finds quoted tables', () => {
  const { settings } = testCapture({
    'table.include.list': ['s.z', 's.[bcd]'],
    'snapshot.include.collection.list': ['s.[^d]'],
    'snapshot.select.statement.overrides': ['s."a"'],
    'signal.data.collection': 's."a"',
  })
  const tables = [...'acdzb'].map((name) => ({ schema: 's', name }))
  expect(
    orderForSnapshot(settings, tables)
      .map(({ name }) => name)
      .join(''),
  ).toBe('zbca')
  expect(tables.filter(tableFilter(settings, () => false))).toEqual([tables[0]])
  expect(snapshotQueryOf(settings, { 'snapshot.select.statement.overrides.s."a"': 'SELECT 1; ' }, tables[0]!)).toBe(
    'SELECT 1',
  )
})

it.each([
  ['abcdefghijkp', 'pabcdefghijk'],
  ['pAabcdefghijk', 'Aabcdefghijkp'],
])('orders the keys %s as a HashMap, which grows after twelve', (keys, expected) => {
  expect(
    inHashMapOrder([...keys].map((key) => [key, '']))
      .flat()
      .join(''),
  ).toBe(expected)
})

it.each([
  ['1,a,0>2,a,0 2,b,0>3,b,0', 'free taken'],
  ['>1,a,0 1,a,0> 1,b,0>', 'free unknown unknown'],
  ['>1,a,0 1,?,0>', 'free unknown'],
  ['1,a,0>1,b,0 1,c,0>', 'free free'],
  ['?,a,0>1,b,0 1,c,0>', 'free free'],
  ['>1,a,0 1,a,0>1,b,0 1,b,0>', 'free free unknown'],
])('follows a deferrable key through %s', (changes, expected) => {
  const { table } = testCapture()
  const keys = new DeferredKeys()
  expect(
    changes
      .split(' ')
      .map((change) => keys.observe(table, parseRowChange(change)))
      .join(' '),
  ).toBe(expected)
})

it('fails only its own task at a row with too few cells, whatever the error settings say', {
  tags: 'slow',
}, async () => {
  const capture = testCapture({ [PROCESSING]: 'skip', [CONVERTING]: 'skip', 'errors.max.retries': -1 })
  const source = defineSource({
    name: 'Capture',
    version: '1',
    settings: {},
    start: (_settings, { connectorName }) => {
      const changes = ['>1,a,5', connectorName === 'broken' ? '>2,b' : '>2,b,5'].map(parseRowChange)
      const read = async () =>
        changes
          .splice(0, 1)
          .flatMap((change) => capture.events.ofChange(capture.table, change, origin))
          .map(() => ({ topic: 't', value: 'row', sourcePartition: { server: 's' }, sourceOffset: { lsn: 1 } }))
      return {
        poll: () => read().catch((error: unknown) => Promise.reject(captureFailure(capture.settings, error))),
      }
    },
  })
  const world = new World(1)
  const broker = await SimulatedBroker.prepare(world, {})
  await world.run(async () => {
    await broker.start()
    const properties = {
      'bootstrap.servers': 'broker:9092',
      'key.converter': 'StringConverter',
      'value.converter': 'StringConverter',
      'offset.flush.interval.ms': '1000',
    }
    const { herder } = await startWorker({
      plugins: [source],
      platform: world.node('worker').platform,
      rest: false,
      properties,
    })
    const names = ['broken', 'sound']
    for (const name of names)
      await herder.putConnector(name, { 'connector.class': 'Capture', 'errors.tolerance': 'all' })
    await world.sleep(3000)
    expect(names.flatMap((name) => herder.status(name)?.tasks)).toMatchObject([
      { state: 'FAILED', trace: expect.stringContaining('fewer cells') },
      { state: 'RUNNING' },
    ])
    expect([await herder.offsets('broken'), await herder.offsets('sound')]).toMatchObject([
      [],
      [{ offset: { lsn: 1 } }],
    ])
    expect(world.log.errors()).toMatchObject([{ fields: { connector: 'broken' } }])
  })
})

it.each([
  ['with.2.chars', 's.t.count'],
  ['hash.v2.SHA-1.with.salt.s', '.*\\.(id|COUNT)'],
])('hides a number that column.mask.%s names, unless it is in the key', (rule, columns) => {
  const { table } = testCapture({}, { [`column.mask.${rule}`]: columns })
  for (const row of [table.rowBefore(['1', 'a', '5']), table.rowAfter(['1', 'a', '5'])])
    expect(row).toEqual({ id: 1, name: 'a', count: 0 })
})
