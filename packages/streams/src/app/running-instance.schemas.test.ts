import { type Serde, string } from '@ottla/client'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { avro } from '@ottla/serdes'
import { describe, expect, test } from 'vitest'
import { StreamsBuilder, TimeWindows } from '../index.ts'
import { Scene, text } from '../testing/scene.ts'

type Item = { id: string }

/** Returns the serdes of two compatible versions of a schema, and a function that encodes an item with one. */
async function createVersions(part: 'key' | 'value') {
  const registry = createMemoryRegistry()
  const withFields = (...more: object[]) =>
    avro<Item>({
      registry,
      schema: { type: 'record', name: 'Item', fields: [{ name: 'id', type: 'string' }, ...more] },
    })
  const [older, newer] = [withFields(), withFields({ name: 'unit', type: 'string', default: 'kg' })]
  const encode = async (serde: Serde<Item>, id: string) => serde.serialize({ id }, { topic: 'in', part }, [])
  // Code cannot be imported in virtual time.
  for (const serde of [older, newer]) await serde.prepare?.({ topic: 'in', part })
  return { older, newer, encode }
}

describe('after a restart with a new schema', { tags: 'slow' }, () => {
  test.for(['joinByForeignKey', 'leftJoinByForeignKey'] as const)(
    '%s updates the results of old rows',
    async (kind) => {
      const { older, newer, encode } = await createVersions('value')
      const build = (value: Serde<Item>) => {
        const builder = new StreamsBuilder()
        const [items, prices] = [builder.table('in', { key: string(), value }), builder.table('table', text)]
        items[kind as 'joinByForeignKey'](
          prices,
          ({ id }) => id,
          (_, price) => price,
        )
          .toStream()
          .to('out', text)
        return builder.build()
      }
      await Scene.run(async (scene) => {
        await scene.write('table', '1')
        const app = await scene.start('one', build(older))
        await scene.world.sleep(1000)
        await scene.client.produce('in', [{ key: 'order', value: await encode(older, 'k') }])
        await scene.expectRecords('out', ['1'])
        await app.close()
        await scene.start('two', build(newer))
        await scene.write('table', '2')
        await scene.world.sleep(3000)
        expect(await scene.read('out')).toEqual(['1', '2'])
      })
    },
  )

  test.for([
    ['the keys of a store', 'app', false, 'another schema'],
    ['the keys of a window store', 'app', true, 'another schema'],
    ['the keys of the input', 'producer', false, 'unexpected partition'],
  ] as const)('a change in %s is reported', async ([, changed, hasWindows, warning]) => {
    const { older, newer, encode } = await createVersions('key')
    await Scene.run(async (scene) => {
      const run = async (serdes: Record<typeof changed, Serde<Item>>) => {
        for (const id of 'abcdefgh')
          await scene.client.produce('in', [{ key: await encode(serdes.producer, id), value: '' }])
        const builder = new StreamsBuilder()
        const groups = builder.stream('in', { key: serdes.app, value: string() }).groupByKey()
        if (hasWindows) groups.windowedBy(TimeWindows.ofSizeWithNoGrace('1d')).count()
        else groups.count()
        const app = await scene.start('one', builder.build())
        await scene.world.sleep(1000)
        await app.close()
        return scene.warnings.join()
      }
      const same = { app: older, producer: older }
      await run(same)
      expect(await run(same)).toBe('')
      expect(await run({ ...same, [changed]: newer })).toContain(warning)
    }, 2)
  })
})
