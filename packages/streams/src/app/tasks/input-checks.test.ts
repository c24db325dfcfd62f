import { describe, expect, test } from 'vitest'
import { type KafkaStreams, QueryableStoreTypes, StreamsBuilder } from '../../index.ts'
import { concatenation, Scene, text } from '../../testing/scene.ts'
import { toPrometheus } from '../monitoring/prometheus.ts'

const CLEANER = {
  'log.cleanup.policy': 'compact',
  'log.cleaner.backoff.ms': '1000',
  'log.cleaner.delete.retention.ms': '2000',
  'log.cleaner.min.cleanable.ratio': '0',
  'log.roll.ms': '1000',
}
const run = (body: (scene: Scene) => Promise<void>) => Scene.run(body, 1, CLEANER)
const lookUp = (app: KafkaStreams) => app.store('rows', QueryableStoreTypes.keyValueStore<string, string>()).get('k')

function build(kind: 'table' | 'globalTable' = 'table') {
  const builder = new StreamsBuilder({ defaults: text })
  builder[kind]('table', { store: 'rows' })
  return builder.build()
}

async function startWithRow(scene: Scene, topology = build()): Promise<KafkaStreams> {
  await scene.write('table', 'row')
  const app = await scene.start('one', topology)
  await scene.until(() => lookUp(app) === 'row')
  return app
}

/** Writes other keys until the cleaner has removed any tombstone. */
async function age({ client, world }: Scene, { deletesRow = true } = {}): Promise<void> {
  if (deletesRow) await client.produce('table', [{ key: 'k', value: null }])
  for (let index = 0; index < 6; index++) {
    await world.sleep(2000)
    await client.produce('table', [{ key: `other-${index}`, value: 'row' }])
  }
}

describe('after an absence longer than delete.retention.ms', { tags: 'slow' }, () => {
  test.for(['table', 'globalTable'] as const)('a %s does not bring back a deleted row', (kind) =>
    run(async (scene) => {
      await (await startWithRow(scene, build(kind))).close()
      const other = await scene.start('two', build(kind))
      await age(scene)
      await other.close()
      expect(lookUp(await scene.start('one', build(kind)))).toBeNull()
    }),
  )

  test('a store is kept if no record is missing, also between transactions', () =>
    run(async (scene) => {
      await (await startWithRow(scene)).close()
      const other = await scene.start('two', build(), { processingGuarantee: 'exactly_once_v2' })
      await age(scene, { deletesRow: false })
      await other.close()
      expect(lookUp(await scene.start('one', build()))).toBe('row')
      expect(scene.warnings).toEqual([])
    }))

  test('a handover during the first read of an old topic is not reported', () =>
    Scene.run(
      async (scene) => {
        const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'k', 'k']
        await scene.client.produce(
          'table',
          keys.map((key) => ({ key, value: 'row', timestampMs: 1 })),
        )
        await age(scene)
        const builder = new StreamsBuilder({ defaults: text })
        builder
          .stream('table')
          .peek(() => scene.world.sleep(1000))
          .toTable()
        for (const machine of ['one', 'two']) {
          const app = await scene.start(machine, builder.build())
          await scene.world.sleep(1500)
          await app.close()
        }
        expect(scene.warnings).toEqual([])
      },
      1,
      { ...CLEANER, 'log.cleaner.delete.retention.ms': '60000' },
    ))

  test('a paused global table is restored', () =>
    run(async (scene) => {
      await scene.write('table', 'row')
      const app = await scene.start('one', build('globalTable'))
      app.pause()
      await scene.world.sleep(1000)
      // A paused store fetches only a few batches ahead.
      await age(scene, { deletesRow: false })
      await age(scene)
      app.resume()
      await scene.world.sleep(10_000)
      expect(lookUp(app)).toBeNull()
    }))

  test.for([true, false])('a long lag is reported only if records were removed (%s)', (deletesRow) =>
    Scene.run(
      async (scene) => {
        const builder = new StreamsBuilder({ defaults: text })
        builder
          .stream('table')
          .peek(() => scene.world.sleep(10_000))
          .toTable()
        await scene.start('one', builder.build())
        await scene.client.produce(
          'table',
          [...'kabcdefghij'].map((key) => ({ key, value: 'row' })),
        )
        await age(scene, { deletesRow })
        await scene.world.sleep(90_000)
        expect(scene.warnings).toEqual(deletesRow ? [expect.stringContaining('TOMBSTONES_LOST')] : [])
      },
      1,
      CLEANER,
    ),
  )

  test.for(['pause', 'one', 'two'])('deletes that no instance has read are reported (%s)', (way) =>
    run(async (scene) => {
      const app = await startWithRow(scene)
      if (way === 'pause') app.pause()
      else await app.close()
      await age(scene)
      if (way === 'pause') app.resume()
      else await scene.start(way, build())
      await scene.world.sleep(2000)
      expect(scene.warnings).toEqual([expect.stringContaining('TOMBSTONES_LOST')])
    }),
  )
})

test('a task that has state but has lost its offsets is reported', () =>
  Scene.run(async (scene) => {
    await scene.write('in', 'a')
    const app = await scene.start('one', concatenation())
    await scene.expectRecords('out', ['a'])
    await app.close()
    await scene.client.admin.groups.delete('app')
    await scene.start('one', concatenation())
    expect(scene.warnings).toEqual([expect.stringContaining('OFFSETS_LOST')])
  }))

test('a task stops at a gap, also after a restart, until its callback lets it pass', () =>
  Scene.run(async (scene) => {
    const stop = { taskOnGap: 'stop' } as const
    await scene.write('in', 'a')
    const first = await scene.start('one', concatenation(), stop)
    await scene.expectRecords('out', ['a'])
    await first.close()
    await scene.write('in', 'b')
    await scene.write('in', 'c')
    await scene.client.admin.topics.deleteRecords([{ topic: 'in', partition: 0, offset: 2 }])
    for (const _ of [1, 2]) {
      const app = scene.create('one', concatenation(), stop)
      await expect(app.start().then(() => app.waitUntil('stopped'))).rejects.toMatchObject({ kind: 'gap' })
    }
    const app = await scene.start('one', concatenation(), {
      ...stop,
      onGap: ({ code }) => (code === 'READER_OVERTAKEN' ? 'continue' : undefined),
    })
    await scene.expectRecords('out', ['a', 'ac'])
    expect(toPrometheus(app.metrics())).toMatch(/^ottla_open_gaps\{.*code="READER_OVERTAKEN"\} 1$/m)
  }))
