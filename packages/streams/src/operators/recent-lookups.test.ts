import { expect, test } from 'vitest'
import { StreamsBuilder } from '../index.ts'
import { Scene, text } from '../testing/scene.ts'

test('a join reports only an update that a later record of its key has overtaken', { tags: 'slow' }, () =>
  Scene.run(async (scene) => {
    const builder = new StreamsBuilder({ defaults: text })
    builder.stream('in').join(builder.table('table'), String)
    await scene.start('one', builder.build())
    const write = async (topic: string, key: string, timestampMs: number) => {
      await scene.client.produce(topic, [{ key, value: '', timestampMs }])
      await scene.world.sleep(1000)
    }
    await write('in', 'tea', 20)
    await write('table', 'rice', 10)
    await write('table', 'tea', 30)
    await write('in', 'salt', 50)
    expect(scene.warnings).toEqual([])
    await write('table', 'salt', 40)
    expect(scene.warnings).toEqual([expect.stringContaining('joined before an older update')])
  }),
)
