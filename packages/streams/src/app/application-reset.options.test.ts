import { expect, test } from 'vitest'
import { resetApplication, StreamsBuilder } from '../index.ts'
import { concatenation, Scene, text } from '../testing/scene.ts'

test('a reset moves to the start, the end or a time, and rejects other targets', () =>
  Scene.run(async ({ client }) => {
    await client.produce(
      'in',
      [10, 20].map((timestampMs) => ({ value: 'v', timestampMs })),
    )
    const reset = (options: object) =>
      resetApplication(client, { applicationId: 'app', inputTopics: ['in'], ...options })
    expect(await reset({ dryRun: true })).toEqual({
      hadGroup: false,
      deletedTopics: [],
      keptTopics: [],
      offsets: [{ topic: 'in', partition: 0, offset: 0 }],
    })
    expect(await client.admin.groups.list()).toEqual([])
    for (const [to, offsets] of [
      ['latest', [2]],
      [new Date(0), [0]],
      [new Date(11), [1]],
      [new Date(21), [2]],
      ['earliest', [0]],
      ['none', []],
    ]) {
      await reset({ to })
      expect((await client.admin.groups.committed('app')).map(({ offset }) => offset)).toEqual(offsets)
    }
    for (const options of [
      { to: 'end' },
      { to: new Date(Number.NaN) },
      { applicationId: '' },
      { applicationId: 1 },
      { inputTopics: ['absent'] },
      { dry: true },
    ])
      await expect(reset(options)).rejects.toMatchObject({ name: 'StreamsError', kind: 'config' })
  }))

test('a topology decides which topics are deleted and which are read again', () =>
  Scene.run(async ({ client }) => {
    for (const name of [
      'r-repartition',
      'app-r-repartition',
      'app-a-changelog',
      'app-b-changelog',
      'app-c-changelog',
      'app-g-changelog',
      'inner',
    ])
      await client.admin.createTopic({ name, partitions: 1 })
    const builder = new StreamsBuilder({ defaults: text })
    const grouped = builder
      .stream(/in|app-a-.*/)
      .repartition({ name: 'r' })
      .groupByKey()
    for (const store of ['a', 'b', 'c']) grouped.count({ store, logging: store !== 'b' })
    builder.globalTable('table', { store: 'g' })
    expect(
      await resetApplication(client, {
        applicationId: 'app',
        topology: builder.build(),
        inputTopics: ['app-c-changelog'],
      }),
    ).toMatchObject({
      deletedTopics: ['app-a-changelog', 'app-r-repartition'],
      offsets: [{ topic: 'app-c-changelog' }, { topic: 'in' }],
    })
  }))

test.for(['classic', 'streams'] as const)(
  'force removes crashed members only from a classic group: %s',
  (groupProtocol) =>
    Scene.run(async (scene) => {
      await scene.start('one', concatenation(), { groupProtocol })
      const app = scene.create('one', concatenation())
      await expect(app.reset()).rejects.toThrow(groupProtocol === 'classic' ? 'use force' : 'wait for their sessions')
      const outcome = await resetApplication(scene.client, { applicationId: 'app', force: true }).catch(
        (error) => error,
      )
      expect(outcome).toMatchObject(
        groupProtocol === 'classic' ? { hadGroup: true, deletedTopics: ['app-all-changelog'] } : { kind: 'state' },
      )
    }),
)
