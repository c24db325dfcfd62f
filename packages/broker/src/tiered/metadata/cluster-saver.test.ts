import { Client } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { FaultyBucket, SimulatedBroker } from '../../testing/index.ts'

const settings = {
  'remote.log.storage.url': 's3://bucket',
  'remote.log.manager.task.interval.ms': '500',
  'remote.log.snapshot.interval.ms': '1000',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
}

it('saves the latest records and no secrets, keeps a part that fails, and can be turned off', async () => {
  const world = new World('snapshot')
  const bucket = new FaultyBucket(world)
  const simulated = await SimulatedBroker.prepare(world, { settings, objects: (platform) => bucket.connect(platform) })
  const readParts = async (name: string) => {
    await world.sleep(2_000)
    const parts = [...bucket.objects].filter(([key]) => key.includes(`/${name}`))
    return parts.map(([, { bytes }]) => JSON.parse(Buffer.from(bytes).toString().split('\n')[1]!))
  }
  await world.run(async () => {
    await simulated.start()
    const client = new Client({ bootstrapServers: 'broker:9092', platform: simulated.clientPlatform })
    const set = (name: string, value: string) =>
      client.admin.alterConfigs({ type: 'broker', name: '' }, [{ name, value, operation: 'set' }])
    await set('plugin.password', 'hunter2')
    for (const name of ['_schemas', '_dek_registry_keys']) {
      await client.admin.createTopic({ name, partitions: 1 })
      await client.produce(name, [
        { key: 'a', value: '1' },
        { key: 'b', value: '2' },
        { key: 'a', value: null },
      ])
    }
    const records = [
      [
        { key: btoa('b'), value: btoa('2') },
        { key: btoa('a'), value: null },
      ],
    ]
    expect(await readParts('records-')).toMatchObject(records)
    const [metadata] = await readParts('metadata')
    expect(JSON.stringify(metadata)).not.toContain('hunter2')
    expect(metadata.omitted).toEqual([
      'the secrets in _dek_registry_keys',
      'the setting plugin.password of all brokers',
    ])

    await client.produce('_schemas', [{ value: 'without a key' }])
    expect(await readParts('records-')).toMatchObject(records)
    expect(simulated.node.metric('kafka_log_remote_snapshot_unsaved_parts')).toBe(1)

    await set('remote.log.snapshot.interval.ms', '0')
    await client.admin.createTopic({ name: 'later', partitions: 1 })
    expect(await readParts('metadata')).toEqual([metadata])
  })
})

it('saves a snapshot although the broker restarts more often than the interval', async () => {
  const world = new World('restarts')
  const bucket = new FaultyBucket(world)
  const simulated = await SimulatedBroker.prepare(world, {
    settings: { ...settings, 'remote.log.snapshot.interval.ms': '120000' },
    objects: (platform) => bucket.connect(platform),
  })
  await world.run(async () => {
    for (let run = 0; run < 2; run++) {
      await simulated.start()
      await world.sleep(90_000)
      await simulated.stop()
    }
  })
  expect([...bucket.objects.keys()]).toContainEqual(expect.stringMatching(/\/metadata$/))
})
