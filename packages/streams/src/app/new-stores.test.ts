import { string, topic } from '@ottla/client'
import { expect, it } from 'vitest'
import { type KStream, StreamsBuilder } from '../index.ts'
import { Scene, text } from '../testing/scene.ts'

const SAFE = { defaults: 'safe-v2' } as const

type Addition = (input: KStream<string, string>, builder: StreamsBuilder) => unknown

function build(add: Addition = () => {}) {
  const builder = new StreamsBuilder({ defaults: text })
  const input = builder.stream(topic('in', text))
  input.to('out')
  add(input, builder)
  return builder.build()
}

async function runFirstVersion(scene: Scene): Promise<void> {
  const app = await scene.start('one', build(), SAFE)
  await scene.write('in', 'a')
  await scene.expectRecords('out', ['a'])
  await app.close()
}

const count: Addition = (input) => input.groupByKey().count({ store: 'new' })

it.each<[string, Addition]>([
  ['in the same task', count],
  ['behind a new repartition topic', (input) => input.groupBy(() => 'all', string()).count({ store: 'new' })],
])('stops at each start if a new store %s would miss the earlier input', (_, add) =>
  Scene.run(async (scene) => {
    await runFirstVersion(scene)
    for (const _attempt of [1, 2]) {
      const starting = scene.create('one', build(add), SAFE).start()
      await expect(starting).rejects.toThrow(/STORE_STARTED_LATE.*the store new has no changelog.*records of in/)
    }
  }),
)

it.each<[string, Addition, object]>([
  ['is declared to start empty', count, { storesStartingEmpty: ['new'] }],
  ['reads only a new topic', (input, builder) => input.join(builder.table(topic('table', text)), String), {}],
  ['belongs to another application id', count, { applicationId: 'second' }],
])('reports no gap for a new store that %s', (_, add, options) =>
  Scene.run(async (scene) => {
    await runFirstVersion(scene)
    await scene.start('one', build(add), { ...SAFE, ...options })
    expect(scene.warnings.join()).not.toContain('STORE_STARTED_LATE')
  }),
)

it('reports no gap after the reset that the remedy names', () =>
  Scene.run(async (scene) => {
    await runFirstVersion(scene)
    const app = scene.create('one', build(count), SAFE)
    await app.reset()
    await app.start()
    await scene.expectRecords('out', ['a', 'a'])
  }))
