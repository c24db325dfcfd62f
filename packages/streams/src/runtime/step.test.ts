import { type Serde, string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import {
  type FailedRecord,
  failOnInvalidTimestamp,
  JoinWindows,
  type KStream,
  logAndSkipOnInvalidTimestamp,
  type ProcessorContext,
  SessionWindows,
  SlidingWindows,
  StreamsBuilder,
  TimeWindows,
  Topology,
  usePartitionTimeOnInvalidTimestamp,
  wallclockTimestamp,
} from '../index.ts'
import { type TestDriverOptions, TopologyTestDriver } from '../testing/index.ts'

type Define = (stream: KStream<string, string>, builder: StreamsBuilder) => unknown
const text = { key: string(), value: string() }
const headers = [
  { key: 'h', value: Buffer.from('x') },
  { key: 'none', value: null },
]
const decode = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString()
const boom = new RangeError('boom')
const explode = (): never => {
  throw boom
}
const near = JoinWindows.ofTimeDifferenceWithNoGrace(5)

function start(define: Define, options?: TestDriverOptions, serdes = text) {
  const builder = new StreamsBuilder({ defaults: serdes })
  define(builder.stream(topic('in', serdes)), builder)
  return new TopologyTestDriver(builder.build(), options)
}

const pipe = (driver: TopologyTestDriver, timestamp: number, key = 'k', value: string | null = 'v', topic = 'in') =>
  driver.pipe({
    topic,
    key: Buffer.from(key),
    value: value === null ? null : Buffer.from(value),
    timestamp,
    headers: [...headers],
  })

const written = (driver: TopologyTestDriver, name: string) =>
  driver.written
    .filter(({ topic }) => topic === name)
    .map(({ key, value, timestamp, headers }) => ({
      key: decode(key),
      value: decode(value),
      timestamp,
      headers: Object.fromEntries(
        headers.map(({ key, value }) => [key.replace('__streams.errors.', ''), decode(value)]),
      ),
    }))

test.each<[string, Define, string, keyof TestDriverOptions, Partial<Serde<string>>?]>([
  ['a function', (s) => s.peek(explode), 'processing', 'processingExceptionHandler'],
  ['an asynchronous function', (s) => s.peek(async () => explode()), 'processing', 'processingExceptionHandler'],
  [
    'a function after a cache',
    (s) => s.groupByKey().count().toStream().peek(explode),
    'processing',
    'processingExceptionHandler',
  ],
  ['a serializer', (s) => s.to('out'), 'serde', 'productionExceptionHandler', { serialize: explode }],
  ['a deserializer', (s) => s.to('out'), 'serde', 'deserializationExceptionHandler', { deserialize: explode }],
  [
    'an asynchronous deserializer',
    (s) => s.to('out'),
    'serde',
    'deserializationExceptionHandler',
    { deserialize: async () => explode() },
  ],
])(
  'the failure of %s is described to its handler and in the dead letter',
  async (_, define, kind, handler, broken = {}) => {
    for (const part of ['key', 'value']) {
      const serdes = { ...text, [part]: { ...string(), ...broken } }
      const failing = start(define, { deadLetterTopic: 'dead' }, serdes)
      await expect(pipe(failing, 7)).rejects.toMatchObject({
        kind,
        cause: boom,
        message: expect.stringMatching(/[^)] at in-0, offset 0: boom$/),
      })
      expect(written(failing, 'dead')).toEqual([
        {
          key: 'k',
          value: 'v',
          timestamp: 7,
          headers: {
            h: 'x',
            none: null,
            exception: 'RangeError',
            message: 'boom',
            stacktrace: boom.stack,
            topic: 'in',
            partition: '0',
            offset: '0',
          },
        },
      ])

      const skip = ({ key, value, headers, taskId, topic, partition, offset }: FailedRecord) => ({
        response: 'continue',
        deadLetters: [
          { topic: 'own', key, value, headers },
          { topic: 'own', value: `${taskId} ${topic} ${partition} ${offset}` },
        ],
      })
      const skipping = start(define, { [handler]: skip }, serdes)
      await pipe(skipping, 7)
      expect(written(skipping, 'own')).toEqual([
        { key: 'k', value: 'v', timestamp: 7, headers: { h: 'x', none: null } },
        { key: null, value: '0_0 in 0 0', timestamp: 7, headers: {} },
      ])
      await expect(pipe(start(define, { [handler]: async () => 'continue' }, serdes), 7)).rejects.toMatchObject({
        kind: 'processing',
        cause: { kind: 'config', message: expect.stringContaining('not a promise') },
      })
    }
  },
)

test.each([
  [failOnInvalidTimestamp, ['processing', 0, 'processing', 9, 3, 'processing']],
  [logAndSkipOnInvalidTimestamp, [0, 9, 3]],
  [usePartitionTimeOnInvalidTimestamp, ['processing', 0, 0, 9, 3, 9]],
  [wallclockTimestamp, Array(6).fill(50)],
])('the extractor %o yields %j', async (defaultTimestampExtractor, expected) => {
  const driver = start((s) => s.to('out'), { defaultTimestampExtractor, startMs: 50 })
  const outcomes: unknown[] = []
  for (const timestamp of [-1, 0, -1, 9, 3, -1]) {
    const before = driver.written.length
    await pipe(driver, timestamp).catch(({ kind }) => outcomes.push(kind))
    outcomes.push(...driver.written.slice(before).map((record) => record.timestamp))
  }
  expect(outcomes).toEqual(expected)
})

test.each<[string, Define]>([
  ['hopping windows', (s) => s.groupByKey().windowedBy(TimeWindows.ofSizeWithNoGrace(10).advanceBy(2)).count()],
  ['sliding windows', (s) => s.groupByKey().windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(10)).count()],
  ['sessions', (s) => s.groupByKey().windowedBy(SessionWindows.ofInactivityGapWithNoGrace(10)).count()],
])('an untimely record for %s is diverted once', async (_, define) => {
  const driver = start(define, {
    startMs: 60,
    maxTimestampAheadMs: 40,
    lateRecordTopic: 'late',
    untimelyRecordHandler: ({ reason, key, value, timestamp }) =>
      key === 'raw' ? undefined : `${reason} ${key} ${value} ${timestamp}`,
  })
  for (const timestamp of [100, 101, 20]) await pipe(driver, timestamp)
  await pipe(driver, 21, 'raw')
  await driver.advanceWallClockTime(1)
  await pipe(driver, 101)
  expect(written(driver, 'late').map(({ key, value, timestamp }) => [key, value, timestamp])).toEqual([
    [null, 'ahead k v 101', undefined],
    [null, 'late k v 20', undefined],
    ['raw', 'v', undefined],
  ])
})

function startProcessor(init: (context: ProcessorContext<string, string>) => unknown, options?: TestDriverOptions) {
  const topology = new Topology(text)
    .addSource('source', { topics: 'in' })
    .addProcessor('p', () => ({ init: init as () => void, process: () => {} }), { parents: ['source'] })
  return new TopologyTestDriver(topology, options)
}

test.for([
  ['streamTime', undefined, [0, 13, 45, 50]],
  ['streamTime', 4, [4, 45]],
  ['wallClock', undefined, [13, 45, 50]],
  ['wallClock', 4, [4, 45]],
] as const)(
  'a punctuation by %s that starts at %s runs at %j until it is cancelled',
  async ([by, startAt, expected]) => {
    const times: number[] = []
    let cancel = () => {}
    const driver = startProcessor((context) => {
      const scheduled = context.schedule({ by, every: 10, ...(startAt && { startAt }) }, async (now) => {
        expect(context).toMatchObject({
          recordMetadata: undefined,
          currentSystemTimeMs: now,
          applicationId: 'test',
          taskId: '0_0',
        })
        times.push(now)
      })
      cancel = () => scheduled.cancel()
    })
    let before = 0
    for (const now of [0, 4, 13, 45, 49, 50, 99]) {
      if (now === 99) cancel()
      await driver.advanceWallClockTime(now - before)
      await pipe(driver, now)
      before = now
    }
    expect(times).toEqual(expected)
  },
)

test.for([explode, async () => explode()])(
  'a failed punctuation has no record and no dead letter (%#)',
  async (punctuate) => {
    const driver = startProcessor((context) => context.schedule({ by: 'streamTime', every: 1 }, punctuate), {
      deadLetterTopic: 'dead',
    })
    await expect(pipe(driver, 1)).rejects.toThrow('the step p failed: boom')
    expect(driver.written).toEqual([])
  },
)

test('mistakes in init are reported', async () => {
  expect(() => startProcessor((context) => context.schedule({ by: 'wallClock', every: 0 }, explode))).toThrow(
    'every 0 ms',
  )
  await expect(
    pipe(
      startProcessor(async () => explode()),
      1,
    ),
  ).rejects.toMatchObject({ kind: 'processing', cause: boom })
})

const concat = (a: unknown, b: unknown) => `${a}${b}`.slice(-6)
const other = (builder: StreamsBuilder, options = {}) => builder.table<string, string>('other', options)
const stream = (builder: StreamsBuilder) => builder.stream<string, string>('other')

test.each<[string, Define]>([
  [
    'a suppressed table',
    (s) =>
      s
        .toTable()
        .suppress({ until: 6 })
        .groupBy((_key, value) => ['all', value])
        .reduce(concat, concat)
        .toStream(),
  ],
  ['a join with a suppressed table', (s, b) => s.leftJoin(other(b).suppress({ until: 6 }), concat)],
  ['a join with a grace period', (s, b) => s.leftJoin(other(b, { store: 'v', history: 20 }), concat, { grace: 5 })],
  ['an outer join', (s, b) => s.outerJoin(stream(b), concat, near)],
  ['a left join', (s, b) => s.leftJoin(stream(b), concat, near)],
  ['a table join', (s, b) => s.toTable().outerJoin(other(b), concat).toStream()],
  [
    'a foreign-key join',
    (s, b) =>
      s
        .toTable()
        .joinByForeignKey(other(b), (value) => `${Number(value) % 5}`, concat)
        .toStream(),
  ],
  [
    'final windows',
    (s) =>
      s
        .groupByKey()
        .windowedBy(TimeWindows.ofSizeWithNoGrace(5))
        .emitStrategy('onWindowClose')
        .reduce(concat)
        .toStream(),
  ],
  [
    'final sliding windows',
    (s) =>
      s
        .groupByKey()
        .windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(5))
        .emitStrategy('onWindowClose')
        .reduce(concat)
        .toStream(),
  ],
  [
    'final sessions',
    (s) =>
      s
        .groupByKey()
        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(5))
        .emitStrategy('onWindowClose')
        .reduce(concat)
        .toStream(),
  ],
  [
    'sessions',
    (s) => s.groupByKey().windowedBy(SessionWindows.ofInactivityGapWithNoGrace(5)).reduce(concat).toStream(),
  ],
])('%s gives the same results with restarts and asynchronous steps', async (_, define) => {
  const run = async (variant: string) => {
    const driver = start((s, builder) =>
      (define(s, builder) as KStream<unknown, string>)
        .peek(variant === 'async' ? async () => {} : () => {})
        .map((key, value) => [JSON.stringify(key), value])
        .to('out', text),
    )
    const hasOther = define.length > 1
    for (let n = 0; n < 40; n++) {
      const twin = n - (n % 4 === 1 ? 1 : 0)
      await pipe(
        driver,
        100 + 2 * twin - ((twin * twin) % 7),
        `${((twin * 7) % 11) % 5}`,
        `${n}`,
        hasOther && twin % 3 === 0 ? 'other' : 'in',
      )
      if (variant === 'restart') await driver.restart()
    }
    return written(driver, 'out')
  }
  const plain = await run('plain')
  expect(plain.length).toBeGreaterThan(5)
  for (const variant of ['restart', 'async']) expect(await run(variant), variant).toEqual(plain)
})
