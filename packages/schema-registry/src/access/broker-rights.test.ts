import { createHash } from 'node:crypto'
import { startDiskBroker } from '@ottla/broker/testing'
import { connect, succeeded } from '@ottla/client'
import type { Clock } from '@ottla/platform'
import { RegistryClient } from '@ottla/serdes'
import { expect, it, onTestFinished } from 'vitest'
import { SchemaRegistryServer } from '../server.ts'
import { BrokerRights } from './broker-rights.ts'

const rule = (operation: string, resourceName: string, more = {}) => ({
  resourceType: 'topic',
  patternType: 'literal',
  principal: 'User:ann',
  host: '*',
  permission: 'allow',
  operation,
  resourceName,
  ...more,
})

function brokersWith(acls: ReturnType<typeof rule>[]) {
  const brokers = { acls, nowMs: 0, askedCount: 0, isAway: false }
  const listAcls = async () => {
    brokers.askedCount += 1
    if (brokers.isAway) throw new Error('no broker answers')
    return brokers.acls
  }
  return { brokers, rights: new BrokerRights({ listAcls, clock: { monotonicMs: () => brokers.nowMs } as Clock }) }
}

it.each([
  ['Write', 'Subject:orders-value', true],
  ['Read', 'Subject:orders-key', true],
  ['Read', 'Config:orders-value', true],
  ['Write', 'Config:orders-value', false],
  ['Read', 'Subject:shop.Order', true],
  ['Write', 'Subject:shop.Order', false],
  ['Read', 'Subject:shop.secret-value', false],
  ['Read', 'Subject::.west:orders-value', false],
  ['Write', 'Subject:near-value', false],
  ['Write', 'Subject:orders-value/common.json', true],
  ['Write', 'Subject:orders-key/../types/id.json', true],
  ['Write', 'Subject:payments-value/orders-value/common.json', false],
  ['Write', 'Subject:payments-value/../orders-value', false],
  ['Write', 'Subject:orders-value/common.proto', false],
  ['Write', 'Config:orders-value/common.json', false],
  ['Read', 'Subject:shop.secret-value/common.json', false],
  ['Read', 'Config:', true],
  ['Write', 'Config:', false],
  ['Write', 'Subject::.west:', false],
  ['Read', 'Kek:orders', false],
] as const)('decides %s on %s by the ACLs of its topic or the cluster: %s', async (operation, resource, may) => {
  const { rights } = brokersWith([
    rule('write', 'orders'),
    rule('read', 'shop.', { patternType: 'prefixed' }),
    rule('all', 'shop.secret', { permission: 'deny' }),
    rule('write', 'near', { host: '127.0.0.2' }),
    rule('describe-configs', 'kafka-cluster', { resourceType: 'cluster' }),
  ])
  expect((await rights.of('ann', '127.0.0.1'))(operation, resource)).toBe(may)
  expect((await rights.of('bob', '127.0.0.1'))(operation, resource)).toBe(false)
})

it('lists ACLs once for many requests, picks up changes, and admits nobody while the brokers are down', async () => {
  const { brokers, rights } = brokersWith([rule('write', 'orders')])
  const mayWrite = async () => (await rights.of('ann', '127.0.0.1'))('Write', 'Subject:orders-value')
  expect(await Promise.all([mayWrite(), mayWrite(), mayWrite()])).toEqual([true, true, true])
  expect(brokers.askedCount).toBe(1)
  Object.assign(brokers, { nowMs: 5_000, isAway: true })
  await expect(mayWrite()).rejects.toThrow('no broker answers')
  Object.assign(brokers, { nowMs: 10_000, isAway: false, acls: [] })
  expect(await mayWrite()).toBe(false)
})

const tokens = ['ann', 'bob'].map((username) => ({
  username,
  sha256: createHash('sha256').update(username).digest('base64'),
}))
const usersFile = JSON.stringify({ users: [], tokens })

async function brokerWith(settings: Record<string, string>) {
  const kafka = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0', ...settings } })
  onTestFinished(() => kafka.stop())
  const client = await connect({ bootstrapServers: kafka.bootstrap })
  onTestFinished(() => client.close())
  const listeners = [{ host: '127.0.0.1', port: 0 }]
  const start = () => SchemaRegistryServer.start({ ...kafka.platform, client, listeners, usersFile, brokerAcls: true })
  return { client, start }
}

it('grants users the permissions that they have on the corresponding topics', async () => {
  const { client, start } = await brokerWith({
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  })
  const mayWrite = (user: string, resourceName: string) =>
    ({
      principal: `User:${user}`,
      resourceType: 'topic',
      resourceName,
      operation: 'write',
      permission: 'allow',
    }) as const
  succeeded(await client.admin.acls.create([mayWrite('ann', 'orders'), mayWrite('bob', 'clicks')]))
  const registry = await start()
  onTestFinished(() => registry.stop())
  const ask = async (user: string, path: string, body?: object) => {
    const response = await fetch(`http://127.0.0.1:${registry.listeners[0]!.port}/subjects${path}`, {
      headers: { authorization: `Bearer ${user}`, 'content-type': 'application/json' },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    })
    return [response.status, await response.json()]
  }
  const order = { schema: '{"type":"record","name":"Order","fields":[]}' }

  expect(await ask('ann', '/orders-value/versions', order)).toMatchObject([200, { id: 1 }])
  expect(await ask('bob', '/orders-value/versions', order)).toMatchObject([403, {}])
  expect(await ask('bob', '/orders-value/versions')).toMatchObject([404, { error_code: 40401 }])
  expect([await ask('ann', ''), await ask('bob', '')]).toEqual([
    [200, ['orders-value']],
    [200, []],
  ])
  // Referencing needs read permission, because a schema shown with resolved references would reveal the referenced one.
  const referring = { schema: '["null","Order"]', references: [{ name: 'Order', subject: 'orders-value', version: 1 }] }
  expect(await ask('bob', '/clicks-value/versions', referring)).toMatchObject([422, { error_code: 42201 }])
  expect(await ask('ann', '/orders-key/versions', referring)).toMatchObject([200, { id: 2 }])

  // A consumer skips a record only if its schema does not exist, and waits if it lacks the permission.
  const bob = new RegistryClient({ urls: [`http://127.0.0.1:${registry.listeners[0]!.port}`], token: 'bob' })
  onTestFinished(() => bob.close())
  const { guid } = (await ask('ann', '/orders-value/versions/1'))[1] as { guid: string }
  const hidden = { status: 404, isTransient: true, message: expect.stringContaining('may not read') }
  await expect(bob.schemaOf(1)).rejects.toMatchObject({ ...hidden, code: 40403 })
  await expect(bob.schemaOfGuid(guid)).rejects.toMatchObject(hidden)
  for (const subject of ['orders-value', 'absent'])
    await expect(bob.referenced({ name: 'Order', subject, version: 1 })).rejects.toMatchObject(hidden)
  await expect(bob.schemaOf(99)).rejects.toMatchObject({ code: 40403, isTransient: false })
})

it('does not start if the brokers have no authorizer', async () => {
  await expect((await brokerWith({})).start()).rejects.toThrow(/^the brokers do not list their ACLs: /)
})
