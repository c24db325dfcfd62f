import { succeeded } from '@ottla/client'
import { expect, test } from 'vitest'
import { countingSource } from '../testing/counting-source.ts'
import { clusterSettings, type SimulatedConnect, simulateConnect } from '../testing/simulated-connect.ts'

test('a worker stops its tasks while it lacks the ACL for its group, and then continues', { tags: 'slow' }, () => {
  const scenario = async ({ world, client, start, eventually, values }: SimulatedConnect) => {
    const { plugin, live, doubled } = countingSource()
    const { herder } = await start('a', [plugin], clusterSettings('g'))
    await herder.putConnector('x', { 'connector.class': 'test.Counting', count: '30' })
    await eventually(() => expect(live).toHaveLength(1))
    const denial = {
      principal: 'User:*',
      permission: 'deny',
      operation: 'read',
      resourceType: 'group',
      resourceName: 'g',
    } as const
    succeeded(await client.admin.acls.create([denial]))
    await world.sleep(15_000)
    expect(live).toEqual([])
    await expect(start('b', [], clusterSettings('g'))).rejects.toMatchObject({
      errorName: 'GROUP_AUTHORIZATION_FAILED',
    })

    succeeded(await client.admin.acls.delete([denial]))
    await eventually(() => expect(live).toHaveLength(1))
    await eventually(async () => expect(await values('x')).toEqual(Array.from({ length: 30 }, (_, n) => `0:${n + 1}`)))
    expect(doubled).toEqual([])
  }
  return simulateConnect(scenario, 1, {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  })
})
