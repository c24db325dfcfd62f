import { succeeded } from '@ottla/client'
import { expect, test } from 'vitest'
import { countingSource } from '../testing/counting-source.ts'
import { clusterSettings, type SimulatedConnect, simulateConnect } from '../testing/simulated-connect.ts'

test('writes only the newest status when a revoked ACL returns', { tags: 'slow' }, () => {
  const scenario = async ({ world, client, start, eventually, values }: SimulatedConnect) => {
    const settings = { ...clusterSettings('g'), 'status.storage.topic': 'statuses', 'status.storage.partitions': '1' }
    const { herder } = await start('a', [countingSource().plugin], settings)
    const denial = {
      principal: 'User:*',
      permission: 'deny',
      operation: 'write',
      resourceType: 'topic',
      resourceName: 'statuses',
    } as const
    succeeded(await client.admin.acls.create([denial]))
    await herder.putConnector('x', { 'connector.class': 'test.Counting', count: '1' })
    await eventually(async () => expect(await values('x')).toHaveLength(1))
    await herder.setTargetState('x', 'PAUSED')
    await world.sleep(3_000)
    expect(herder.status('x')).toBeUndefined()

    succeeded(await client.admin.acls.delete([denial]))
    await world.sleep(10_000)
    expect(herder.status('x')).toMatchObject({ connector: { state: 'PAUSED' }, tasks: [{ state: 'PAUSED' }] })
    expect((await values('statuses')).join()).not.toContain('RUNNING')
  }
  return simulateConnect(scenario, 1, {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  })
})
