import { SimulatedBroker } from '@ottla/broker/testing'
import { Client, string } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { StreamsBuilder } from '../dsl/streams-builder.ts'
import { concatenation, Scene } from '../testing/scene.ts'
import { KafkaStreams } from './kafka-streams.ts'
import { toAppSettings } from './settings.ts'

const SAFE = { applicationId: 'shop', defaults: 'safe-v1' } as const

it('takes the values of safe-v1, unless a setting is explicit', () => {
  expect(toAppSettings(SAFE)).toMatchObject({ isExactlyOnce: true, taskOnGap: 'stop', taskTimeAlignment: true })
  expect(toAppSettings({ ...SAFE, 'task.on.gap': 'continue', processingGuarantee: 'at_least_once' })).toMatchObject({
    isExactlyOnce: false,
    taskOnGap: 'continue',
  })
})

it('names the permission for transactions at the start, before any record arrives', async () => {
  const world = new World(1)
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
    'offsets.topic.num.partitions': '1',
  }
  const broker = await SimulatedBroker.prepare(world, { settings })
  await world.run(async () => {
    await broker.start()
    const { platform } = world.node('app')
    const client = new Client({ bootstrapServers: 'broker:9092', platform })
    await client.admin.topics.create([{ name: 'in' }, { name: 'out' }])
    const ids = { resourceType: 'transactional-id', resourceName: '*', patternType: 'literal' } as const
    await client.admin.acls.create([
      { ...ids, principal: 'User:other', host: '*', operation: 'write', permission: 'allow' },
    ])
    const builder = new StreamsBuilder({ defaults: { key: string(), value: string() } })
    builder.stream('in').to('out')
    const app = new KafkaStreams(builder.build(), { ...SAFE, client, disk: platform.disk })
    await expect(app.start().then(() => app.waitUntil('running'))).rejects.toThrow(
      /Write and Describe on the transactional ids that start with shop/,
    )
  })
})

it('lets a standby answer within 15 seconds of a crash with safe-v2', () =>
  Scene.run(async (scene) => {
    const options = {
      defaults: 'safe-v2',
      consumer: { sessionTimeoutMs: undefined, heartbeatIntervalMs: undefined },
    } as const
    await scene.start('one', concatenation(), options)
    const standby = await scene.start('two', concatenation(), options)
    await scene.write('in', 'a')
    await scene.expectRecords('out', ['a'])
    await scene.world.sleep(5000)
    expect(standby.taskIds).toEqual([])
    scene.world.node('one').restart()
    const crashMs = scene.world.nowMs
    await scene.until(() => standby.taskIds.length === 1)
    // The time is virtual.
    expect(scene.world.nowMs - crashMs).toBeLessThan(15_000)
  }))
