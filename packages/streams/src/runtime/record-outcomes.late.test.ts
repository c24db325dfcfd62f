import { string, topic } from '@ottla/client'
import { expect, it } from 'vitest'
import { type KStream, StreamsBuilder, TimeWindows } from '../index.ts'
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
