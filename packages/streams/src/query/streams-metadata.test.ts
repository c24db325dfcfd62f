import { string } from '@ottla/client'
import { expect, test } from 'vitest'
import { keyQuery, QueryableStoreTypes, type StateQueryRequest, StreamsBuilder } from '../index.ts'
import { Scene, text } from '../testing/scene.ts'

const keyValue = QueryableStoreTypes.keyValueStore<string, string>()

function tables() {
  const builder = new StreamsBuilder({ defaults: text })
  builder.table('in', { store: 'all' })
  builder.globalTable('table', { store: 'global' })
  return builder.build()
}

test.each(['classic', 'streams'] as const)(
  'two instances of a %s group locate keys, and say why a partition cannot be read',
  (groupProtocol) =>
    Scene.run(
      async (scene) => {
        // Kafka's partitioner sends "a" to partition 0 of two, and "key" to partition 1.
        const keys = ['a', 'key']
        await scene.client.produce(
          'in',
          keys.map((key) => ({ key, value: 'v' })),
        )
        await scene.write('table', 'g')
        const start = (name: string) =>
          scene.start(name, tables(), { groupProtocol, numStandbyReplicas: 1, applicationServer: `${name}:80` })
        const app = await start('one')
        await start('two')
        await scene.world.sleep(25_000)
        const own = Number(app.taskIds[0]!.at(-1))
        const other = 1 - own
        const [one, two] = ['one', 'two'].map((host) => ({ host, port: 80 }))
        const remote = { partition: other, activeHost: two, standbyHosts: [one] }
        expect(await app.queryMetadataForKey('all', keys[own])).toEqual({
          partition: own,
          activeHost: one,
          standbyHosts: [two],
        })
        expect(await app.queryMetadataForKey('all', keys[other])).toEqual(remote)
        expect(await app.queryMetadataForKey('all', keys[own], { partitioner: () => other })).toEqual(remote)
        expect(
          await app.queryMetadataForKey('all', keys[own]!, { serde: { ...string(), serialize: () => keys[other]! } }),
        ).toEqual(remote)
        expect(await app.queryMetadataForKey('global', 'k')).toEqual({
          partition: -1,
          activeHost: one,
          standbyHosts: [],
        })
        await expect(app.queryMetadataForKey('all', null)).rejects.toMatchObject({ kind: 'serde' })
        await expect(app.queryMetadataForKey('all', 'k', { serd: 1 } as object)).rejects.toThrow('did you mean serde')
        expect(['all', 'global'].map((store) => app.partitionsOfStore(store))).toEqual([[0, 1], [-1]])
        expect(app.streamsMetadataForStore('global')).toEqual(app.metadataForAllStreamsClients())
        expect(() => app.streamsMetadataForStore('none')).toThrow(/stores are: .*global/)
        expect(app.streamsMetadataForStore('all')).toContainEqual({
          hostInfo: one,
          stateStoreNames: ['all', 'global'],
          topicPartitions: [{ topic: 'in', partition: own }],
          standbyStateStoreNames: ['all'],
          standbyTopicPartitions: [{ topic: 'in', partition: other }],
        })

        const keysIn = (options = {}, store = 'all') =>
          Array.from(app.store(store, keyValue, options).all(), ([key]) => key)
        expect([
          keysIn(),
          keysIn({ staleStores: true }),
          keysIn({ staleStores: true, partition: other }),
          keysIn({ partition: 1 }, 'global'),
        ]).toEqual([[keys[own]], keys, [keys[other]], ['k']])
        expect(() => keysIn({ partition: other })).toThrow(
          expect.objectContaining({
            reason: 'migrated',
            isRetriable: true,
            message: expect.stringContaining(`partition ${other}`),
          }),
        )
        const stale = app.store('all', keyValue, { staleStores: true })
        expect([stale.get('key'), stale.approximateNumEntries()]).toEqual(['v', 2])

        const query = (request: Partial<StateQueryRequest<unknown>>) =>
          app.query({ store: 'all', query: keyQuery(keys[other]), ...request })
        const bound = (partition: number, offset: number, topic = 'in') => ({
          positionBound: [{ topic, partition, offset }],
        })
        for (const [request, expected] of [
          [{}, 'active standby'],
          [{ requireActive: true }, 'active NOT_ACTIVE'],
          [bound(own, 0), 'active standby'],
          [bound(own, 1), 'NOT_UP_TO_BOUND standby'],
          [bound(other, 0), 'active NOT_UP_TO_BOUND'],
          [bound(own, 9, 'unrelated'), 'active standby'],
          [{ partitions: [-1, 2] }, 'DOES_NOT_EXIST DOES_NOT_EXIST'],
          [{ store: 'global', requireActive: true }, 'global'],
          [{ store: 'global', ...bound(0, 1, 'table') }, 'NOT_UP_TO_BOUND'],
        ] as const) {
          const results = query({ partitions: [own, other], ...request }).partitionResults.values()
          expect(
            Array.from(results, (one) => (one.isSuccess ? one.executionInfo.role : one.failureReason)).join(' '),
          ).toBe(expected)
        }
        expect([...query({}).partitionResults.keys()]).toEqual([0, 1])
        expect(query({}).getOnlyPartitionResult()).toMatchObject({ result: 'v', position: [] })
        expect(query({ requireActive: true }).getOnlyPartitionResult()).toMatchObject({
          failureMessage: expect.stringContaining('is a standby'),
        })
        expect(() => query({ query: { type: 'Constant', run: () => 1 } }).getOnlyPartitionResult()).toThrow(
          'results in 2 partitions',
        )
        expect(query({ store: 'global' }).globalResult).toMatchObject({
          position: [{ topic: 'table', partition: 0, offset: 0 }],
        })
      },
      2,
      { 'group.streams.num.standby.replicas': '1' },
    ),
)
