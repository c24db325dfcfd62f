import { string, topic } from '@ottla/client'
import { expect, it } from 'vitest'
import { JoinWindows, type KStream, StreamsBuilder, TimeWindows } from '../index.ts'
import { Scene, text } from '../testing/scene.ts'
import { TopologyTestDriver } from '../testing/topology-test-driver.ts'

const OPTIONS = { defaults: 'safe-v2', lateRecordTopic: 'dead' } as const
const plain = (builder: StreamsBuilder) => builder.stream(topic('in', text))
const extracted = (builder: StreamsBuilder) =>
  builder.stream(topic('in', text), { timestamps: ({ value }) => Number(value) })

function countWindows(read: (builder: StreamsBuilder) => KStream<string, string>) {
  const builder = new StreamsBuilder({ defaults: text })
  read(builder)
    .groupByKey()
    .windowedBy(TimeWindows.ofSizeAndGrace('5s', 0))
    .count({ store: 'counts' })
    .toStream(({ key }) => key, { key: string() })
    .mapValues(String)
    .to('out')
  return builder.build()
}

async function readLetters(scene: Scene) {
  const letters = []
  const range = { topic: 'dead', partition: 0, from: 'earliest', until: 'end', isolation: 'read-committed' } as const
  for await (const letter of scene.client.read(range)) letters.push(letter)
  return letters
}

it.each([
  ['its timestamp', plain, (timeMs: number) => ({ timestampMs: timeMs })],
  ['a header', plain, (timeMs: number) => ({ headers: [{ key: 'ottla.time', value: Buffer.from(String(timeMs)) }] })],
  ['an extractor', extracted, () => ({})],
  ['an extractor before a repartition', (builder: StreamsBuilder) => extracted(builder).repartition(), () => ({})],
])('a late record is late again after its replay, if its time comes from %s', (_, read, withTime) =>
  Scene.run(async (scene) => {
    await scene.start('one', countWindows(read), OPTIONS)
    const write = (key: string, timeMs: number) =>
      scene.client.produce('in', [{ key, value: String(timeMs), ...withTime(timeMs) }])
    const nowMs = Math.floor(scene.client.clock.now())
    await write('timely', nowMs)
    await scene.world.sleep(10_000)
    await write('late', nowMs - 600_000)
    await scene.until(async () => (await readLetters(scene)).length === 1)
    const { key, value, timestampMs, headers } = (await readLetters(scene))[0]!
    // Retention must not delete the letter, or its replayed copy, because of the record's age.
    expect(timestampMs).toBeGreaterThan(nowMs)

    const source = (await scene.readRecords('dead'))[0]!.headers['__streams.errors.topic']!
    const own = headers.filter((header) => !header.key.startsWith('__streams.errors.'))
    await scene.client.produce(source, [{ key, value, timestampMs, headers: own }])
    await scene.world.sleep(10_000)
    expect((await scene.readRecords('out')).map((result) => result.key)).toEqual(['timely'])
    const times = (await scene.readRecords('dead')).map((letter) => letter.headers['ottla.time'])
    expect(times).toEqual([expect.any(String), times[0]])
  }),
)

it('does not let a replay send the description that has replaced a late record', async () => {
  const driver = new TopologyTestDriver(countWindows(plain), {
    lateRecordTopic: 'late',
    untimelyRecordHandler: ({ reason, timestamp }) => JSON.stringify({ reason, timestamp }),
  })
  for (const timestamp of [60_000, 0]) await driver.createInputTopic(topic('in', text)).pipeInput('k', 'v', timestamp)
  const names = driver.written.find((record) => record.topic === 'late')!.headers.map(({ key }) => key)
  expect(names).toContain('__streams.errors.unreplayable')
  // A query of the descriptions would otherwise skip them as late or ahead in its turn.
  expect(names).not.toContain('ottla.time')
})

function joinWithGrace(grace: '2s' | '1h') {
  const builder = new StreamsBuilder({ defaults: text })
  const windows = JoinWindows.ofTimeDifferenceAndGrace('3s', grace)
  plain(builder)
    .join(builder.stream(topic('other', text)), (left, right) => `${left}+${right}`, windows, { store: 'pairs' })
    .to('out')
  return builder.build()
}

it.each([
  ['discard', 'in', []],
  ['discard', 'other', []],
  ['keep', 'in', ['changelog']],
] as const)('with the effects %s, a late record of a join from %s is logged %j', async (effects, input, logged) => {
  const driver = new TopologyTestDriver(joinWithGrace('2s'), { lateRecordTopic: 'late', failedRecordEffects: effects })
  await driver.createInputTopic(topic(input, text)).pipeInput('timely', 'v', 60_000)
  const count = driver.written.length
  await driver.createInputTopic(topic(input, text)).pipeInput('late', 'v', 0)
  const written = driver.written.slice(count)
  expect(written.map((record) => record.topic.split('-').at(-1))).toEqual([...logged, 'late'])
  expect(written.at(-1)!.headers.map(({ key }) => key)).not.toContain('__streams.errors.unreplayable')
})

it('joins a late record once when it is replayed with a longer grace period', () =>
  Scene.run(async (scene) => {
    await scene.client.admin.topics.create([{ name: 'other', partitions: 1 }])
    const nowMs = Math.floor(scene.client.clock.now())
    const write = (name: string, value: string, timestampMs: number) =>
      scene.client.produce(name, [{ key: timestampMs === nowMs ? 'timely' : 'late', value, timestampMs }])
    const first = await scene.start('one', joinWithGrace('2s'), OPTIONS)
    await write('other', 'before', nowMs - 60_000)
    for (const name of ['other', 'in']) await write(name, name, nowMs)
    await scene.world.sleep(10_000)
    await write('in', 'late', nowMs - 60_000)
    await scene.until(async () => (await readLetters(scene)).length === 1)
    await first.close()
    const { key, value, headers } = (await readLetters(scene))[0]!
    expect(headers.map((header) => header.key)).not.toContain('__streams.errors.unreplayable')

    await scene.start('two', joinWithGrace('1h'), OPTIONS)
    await scene.client.produce('in', [{ key, value, headers: headers.filter((one) => one.key === 'ottla.time') }])
    await scene.world.sleep(10_000)
    // This one would match twice if the skipped record had been restored from the changelog.
    await write('other', 'after', nowMs - 60_000)
    await scene.world.sleep(10_000)
    expect(await scene.read('out')).toEqual(['in+other', 'late+before', 'late+after'])
  }))
