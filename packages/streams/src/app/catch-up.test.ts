import { string, topic } from '@ottla/client'
import { expect, it } from 'vitest'
import { type KafkaStreams, QueryableStoreTypes, StreamsBuilder } from '../index.ts'
import { Scene, text } from '../testing/scene.ts'

const SAFE = { defaults: 'safe-v2' } as const

/** Counts all records behind two internal topics. The steps between them are slow. */
function counting(scene: Scene, stores = ['counts']) {
  const builder = new StreamsBuilder({ defaults: text })
  const grouped = builder
    .stream(topic('in', text))
    .repartition()
    .peek(() => scene.world.sleep(200))
    .groupBy(() => 'all', string())
  for (const store of stores) grouped.count({ store })
  return builder.build()
}

const countOf = (app: KafkaStreams, store = 'counts') =>
  app.store(store, QueryableStoreTypes.keyValueStore()).get('all')

it('is catching up until all input has passed all internal topics, also through a restart and after a reset', () =>
  Scene.run(async (scene) => {
    await scene.write('in', ...'x'.repeat(100))
    let app = await scene.start('one', counting(scene), SAFE)
    await scene.world.sleep(5000)
    expect(app.isCatchingUp).toBe(true)
    app = await scene.start('one', counting(scene), SAFE)
    await scene.until(() => !app.isCatchingUp)
    expect(countOf(app)).toBe(100)

    // A later backlog is only lag.
    await scene.world.sleep(3000)
    await app.close()
    await scene.write('in', ...'x'.repeat(100))
    app = await scene.start('two', counting(scene), SAFE)
    await scene.until(() => !app.isCatchingUp)
    expect(countOf(app)).toBeLessThan(200)

    await app.close()
    app = scene.create('two', counting(scene), SAFE)
    await app.reset()
    await app.start()
    await scene.until(() => !app.isCatchingUp)
    expect(countOf(app)).toBe(200)
  }))

it('lets a version with a new aggregate catch up beside the old one while records keep arriving', () =>
  Scene.run(async (scene) => {
    await scene.write('in', ...'x'.repeat(50))
    const old = await scene.start('one', counting(scene), SAFE)
    await scene.until(() => !old.isCatchingUp)
    const next = await scene.start('two', counting(scene, ['counts', 'new']), { ...SAFE, applicationId: 'second' })
    let written = 50
    for (; next.isCatchingUp && written < 200; written++) {
      await scene.write('in', 'x')
      await scene.world.sleep(500)
      expect(countOf(old)).toBeGreaterThanOrEqual(50)
    }
    expect(next.isCatchingUp).toBe(false)
    expect(countOf(next, 'new')).toBeGreaterThanOrEqual(50)
    await old.close()
    await scene.until(() => countOf(next, 'new') === written)
  }))

it.each(['classic', 'streams'] as const)('catches up at once without input, in a %s group', (groupProtocol) =>
  Scene.run(async (scene) => {
    const app = await scene.start('one', counting(scene), { ...SAFE, groupProtocol })
    await scene.until(() => !app.isCatchingUp)
  }),
)
