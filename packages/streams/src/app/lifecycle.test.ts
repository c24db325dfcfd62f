import { describe, expect, test } from 'vitest'
import {
  type KafkaStreams,
  type KafkaStreamsOptions,
  keyQuery,
  QueryableStoreTypes,
  type RestoreEvent,
  StreamsBuilder,
} from '../index.ts'
import { concatenation, Scene, text } from '../testing/scene.ts'

const keyValue = QueryableStoreTypes.keyValueStore<string, string>()
const committed = async ({ client }: Scene) => (await client.admin.groups.committed('app')).map(({ offset }) => offset)
const memberCount = async ({ client }: Scene) => (await client.admin.groups.describe('app')).members.length
const failure = new Error('a fault of the application')
const fail = () => {
  throw failure
}

test('an instance passes through its states once, and rejects the calls that a state does not allow', () =>
  Scene.run(async (scene) => {
    const changes: string[] = []
    const app = scene.create('one', concatenation(), {
      onStateChange: (state, before) => changes.push(`${before} ${state}`),
    })
    expect(
      [
        app.metrics(),
        app.taskIds,
        app.stores('all'),
        app.metadataForLocalThreads(),
        await app.allLocalStorePartitionLags(),
      ].flat(),
    ).toEqual([])
    expect(app.report()).toMatchObject({ state: 'created', processId: null, host: null, hosts: [], threads: [] })
    expect([app.addStreamThread(), await app.removeStreamThread()]).toEqual([undefined, undefined])
    expect(() => app.store('all', keyValue)).toThrow(
      expect.objectContaining({ reason: 'not-started', isRetriable: true, kind: 'state' }),
    )
    await app.start()
    expect(app.metadataForLocalThreads()).toMatchObject([{ state: 'STARTING' }])
    expect(() => app.store('all', keyValue).get('k')).toThrow(
      expect.objectContaining({ reason: 'rebalancing', isRetriable: true }),
    )
    await app.waitUntil('running')
    await expect(app.start()).rejects.toMatchObject({ kind: 'config' })
    await expect(app.cleanUp()).rejects.toMatchObject({ kind: 'state' })
    await expect(app.reset()).rejects.toThrow('cannot be reset')
    await expect(app.whenCommitted('none', 0)).rejects.toMatchObject({ reason: 'unknown-store' })
    await expect(app.whenCommitted('all', 1)).rejects.toMatchObject({ reason: 'migrated' })
    expect(() => app.close({ leaveGrup: true } as object)).toThrow('leaveGroup')
    await Promise.all([app.close(), app.waitUntil('stopped')])
    await app.close()
    expect(changes).toEqual(['created rebalancing', 'rebalancing running', 'running stopping', 'stopping stopped'])
    expect(app.addStreamThread()).toBeUndefined()
    await expect(app.waitUntil('running')).rejects.toMatchObject({ kind: 'state' })
    expect(() => app.store('all', keyValue)).toThrow(expect.objectContaining({ reason: 'stopped', isRetriable: false }))
  }))

test('an instance that is closed while it starts creates no topic', () =>
  Scene.run(async (scene) => {
    const app = scene.create('one', concatenation())
    await Promise.all([app.start(), app.close()])
    expect(app.state).toBe('stopped')
    expect(await scene.client.admin.topics.list()).toHaveLength(4)
  }))

test('an instance fails if a listener throws, and commits nothing', () =>
  Scene.run(async (scene) => {
    await expect(
      scene.start('one', concatenation(), { onStateChange: (state) => state === 'rebalancing' && fail() }),
    ).rejects.toBe(failure)
    const app = await scene.start('one', concatenation(fail), { onFailure: fail })
    await scene.write('in', 'a')
    await expect(app.waitUntil('stopped')).rejects.toMatchObject({ kind: 'processing', cause: failure })
    expect(app.metrics().find(({ name }) => name === 'failed-stream-threads')?.value).toBe(1)
    expect(await committed(scene)).not.toContain(1)
  }))

describe.each(['classic', 'streams'] as const)('with the %s protocol', (groupProtocol) => {
  test.each(['at_least_once', 'exactly_once_v2'] as const)(
    '%s commits at the interval, on request and at the end',
    (processingGuarantee) =>
      Scene.run(async (scene) => {
        const app = await scene.start('one', concatenation(), {
          groupProtocol,
          processingGuarantee,
          commitIntervalMs: 10_000,
        })
        const writeAndWait = async (value: string, waitMs = 1000) => {
          await scene.write('in', value)
          await scene.world.sleep(waitMs)
          return committed(scene)
        }
        expect(await writeAndWait('a')).toEqual([])
        expect(await writeAndWait('b', 10_000)).toEqual([2])
        expect(await writeAndWait('c')).toEqual([2])
        expect(
          await Promise.race([app.whenCommitted('all', 0), scene.world.sleep(400).then(() => 'late')]),
        ).toBeUndefined()
        expect(await writeAndWait('d')).toEqual([3])
        await scene.world.sleep(21_000)
        expect(app.metrics().find(({ name }) => name === 'commit-total')?.value).toBe(3)
        await writeAndWait('e')
        await app.close()
        await scene.expectRecords('out', ['ab', 'abc', 'abcd', 'abcde'])
        expect([await committed(scene), await memberCount(scene), scene.warnings]).toEqual([[5], 0, []])
      }),
  )

  test('a static member stays in the group unless it is told to leave', () =>
    Scene.run(async (scene) => {
      for (const leaveGroup of [false, true]) {
        const app = await scene.start('one', concatenation(), { groupProtocol, consumer: { groupInstanceId: 'fixed' } })
        await app.close({ leaveGroup })
        expect(await memberCount(scene)).toBe(leaveGroup ? 0 : 1)
      }
    }))

  test('an instance continues after an outage that is longer than its session', () =>
    Scene.run(async (scene) => {
      const app = await scene.start('one', concatenation(), {
        groupProtocol,
        commitIntervalMs: 2000,
        processingGuarantee: 'exactly_once_v2',
      })
      await scene.write('in', 'a')
      await scene.until(() => app.store('all', keyValue).get('k') === 'a')
      await scene.broker.stop()
      await scene.world.sleep(30_000)
      expect(() => app.store('all', keyValue).get('k')).toThrow(expect.objectContaining({ isRetriable: true }))
      await scene.broker.start()
      await scene.expectRecords('out', ['a'])
      await scene.write('in', 'b')
      await scene.expectRecords('out', ['a', 'ab'])
    }))
})

test('a member that is named after its state replaces its crashed run, and leaves when it closes', () =>
  Scene.run(async (scene) => {
    const options = { groupInstanceIdFromState: true, consumer: { sessionTimeoutMs: 60_000 } }
    await scene.start('one', concatenation(), options)
    const app = scene.create('one', concatenation(), options)
    await app.start()
    await scene.world.sleep(3000)
    expect(app.taskIds).toEqual(['0_0'])
    await app.close()
    expect(await memberCount(scene)).toBe(0)
  }))

test('a static member advertises its new address after a restart', () =>
  Scene.run(async (scene) => {
    for (const [host, port] of [
      ['a', 1],
      ['a', 2],
      ['b', 2],
    ]) {
      const app = await scene.start('one', concatenation(), {
        applicationServer: `${host}:${port}`,
        consumer: { groupInstanceId: 'fixed' },
      })
      await scene.world.sleep(2000)
      expect(app.report().hosts).toEqual([{ host, port }])
    }
  }))

describe.each([
  [
    'a logged store',
    '0_0',
    'app-all-changelog',
    (builder: StreamsBuilder) => builder.stream('in').toTable({ store: 'all' }),
  ],
  ['a table that reuses its topic', '0_0', 'in', (builder: StreamsBuilder) => builder.table('in', { store: 'all' })],
  ['a global table', 'global_0', 'in', (builder: StreamsBuilder) => builder.globalTable('in', { store: 'all' })],
])('%s', (_, taskId, topic, define) => {
  /** Starts an instance, and returns it with its restore events as `KIND OFFSET/END COUNT`. */
  async function start(scene: Scene, machine: string, options: Partial<KafkaStreamsOptions> = {}) {
    const builder = new StreamsBuilder({ defaults: text, optimization: 'all' })
    define(builder)
    const events: RestoreEvent[] = []
    const app = await scene.start(machine, builder.build(), {
      cacheMaxBytes: 0,
      onRestore: (event) => events.push(event),
      ...options,
    })
    for (const event of events) expect(event).toMatchObject({ taskId, topic, partition: 0, store: 'all' })
    return { app, events: events.map((one) => `${one.kind} ${one.offset}/${one.endOffset} ${one.restoredCount}`) }
  }
  const valueIn = (app: KafkaStreams) => app.store('all', keyValue).get('k')
  async function fill(scene: Scene, app: KafkaStreams, ...values: string[]) {
    await scene.write('in', ...values)
    await scene.world.sleep(1500)
    expect(valueIn(app)).toBe(values.at(-1))
  }

  test('restores only the records that its disk lacks', () =>
    Scene.run(async (scene) => {
      const first = await start(scene, 'one')
      await fill(scene, first.app, 'a', 'b')
      await first.app.close()
      const second = await start(scene, 'two', { stateCheckpointIntervalMs: 500 })
      expect(second.events).toEqual(['start 0/2 0', 'batch 2/2 2', 'end 2/2 2'])
      await fill(scene, second.app, 'c')
      expect(second.app.query({ store: 'all', query: keyQuery('k') }).position).toEqual([
        { topic: 'in', partition: 0, offset: 2 },
      ])
      const afterKill = await start(scene, 'two')
      expect([afterKill.events, valueIn(afterKill.app)]).toEqual([['start 3/3 0', 'end 3/3 0'], 'c'])
      await afterKill.app.close()
      const again = await start(scene, 'one')
      expect(again.events).toEqual(['start 2/3 0', 'batch 3/3 1', 'end 3/3 1'])
      again.app.pause()
      await scene.write('in', 'd')
      await scene.world.sleep(1500)
      expect([valueIn(again.app), scene.warnings]).toEqual(['c', []])
    }))

  test.each(['replaced', 'trimmed'])('is wiped if its topic was %s', (how) =>
    Scene.run(async (scene) => {
      const { app } = await start(scene, 'one')
      await fill(scene, app, 'a')
      await app.close()
      const { admin } = scene.client
      if (how === 'replaced') {
        await admin.topics.delete([topic])
        await admin.createTopic({ name: topic, partitions: 1 })
      }
      await scene.client.produce(
        topic,
        ['x', 'y'].map((key) => ({ key, value: 'v' })),
      )
      if (how === 'trimmed') {
        await admin.configs.alter([
          {
            resource: { type: 'topic', name: topic },
            changes: [{ name: 'cleanup.policy', operation: 'set', value: 'delete' }],
          },
        ])
        await admin.topics.deleteRecords([{ topic, partition: 0, offset: 2 }])
      }
      const restarted = (await start(scene, 'one')).app
      await scene.until(() => restarted.store('all', keyValue).get('y') === 'v')
      expect(valueIn(restarted)).toBeNull()
    }),
  )
})

test('an instance deletes the state of a task some time after it has moved away', () =>
  Scene.run(async (scene) => {
    const options = { stateCleanupDelayMs: 5000 }
    const app = await scene.start('one', concatenation(), options)
    await scene.client.produce(
      'in',
      [0, 1].map((partition) => ({ key: 'k', value: 'v', partition })),
    )
    await scene.start('two', concatenation(), options)
    await scene.until(() => app.taskIds.length === 1)
    const { disk } = scene.world.node('one').platform
    const countTasks = async () =>
      (await Promise.all(['0_0', '0_1'].map((id) => disk.stat(`/ottla-streams/app/instance-0/${id}`)))).filter(Boolean)
        .length
    await scene.world.sleep(4000)
    expect(await countTasks()).toBe(2)
    await scene.world.sleep(12_000)
    expect(await countTasks()).toBe(1)
  }, 2))
