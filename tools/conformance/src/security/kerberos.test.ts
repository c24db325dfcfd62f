// @module-tag conformance
import { type DiskBroker, listenerSettings, startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import { createLogger } from '@ottla/platform/node'
import { createDelegationTokenApi, saslAuthenticateApi, saslHandshakeApi } from '@ottla/protocol/messages'
import { freePort } from '@ottla/rig'
import { saslMechanism } from '@ottla/security'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { addressOf, Caller } from './secured-broker.ts'
import { missingForRealm, REALM, TestRealm } from './test-realm.ts'

if (missingForRealm !== undefined) console.warn(`GSSAPI is not tested: ${missingForRealm}`)

describe.skipIf(missingForRealm !== undefined)('GSSAPI with a real KDC', { timeout: 120_000 }, () => {
  const service = `kafka/127.0.0.1@${REALM}`
  const logger = createLogger({ level: 'silent' })
  let realm: TestRealm
  let settings: Record<string, string>
  let disk: DiskBroker

  beforeAll(async () => {
    realm = await TestRealm.start({
      ann: ['ann'],
      broker: [service, 'other/127.0.0.1'],
      more: ['App/web', 'job/night'],
    })
    const port = await freePort()
    settings = {
      ...listenerSettings({ MAIN: 'SASL_PLAINTEXT', CONTROLLER: 'SASL_PLAINTEXT' }),
      listeners: `MAIN://127.0.0.1:0,CONTROLLER://127.0.0.1:${port}`,
      'controller.quorum.voters': `1@127.0.0.1:${port}`,
      'sasl.kerberos.service.name': 'kafka',
      'sasl.kerberos.principal.to.local.rules': 'RULE:[2:$1-$2](App-.*)/L,RULE:[2:$1](kafka),RULE:[1:$1]',
      'listener.name.main.gssapi.sasl.jaas.config': realm.login(service, 'broker'),
      'listener.name.controller.gssapi.sasl.jaas.config': realm.login(service, 'broker'),
      'connection.failed.authentication.delay.ms': '0',
    }
    disk = await startDiskBroker({ settings, logger })
  }, 120_000)

  afterAll(async () => {
    await disk?.stop()
    await realm?.stop()
  })

  async function logIn(login: { principal?: string; keytab?: string; serviceName?: string }) {
    const sasl = { mechanism: 'GSSAPI', serviceName: 'kafka', ...login } as const
    const client = await connect({ bootstrapServers: disk.bootstrap, securityProtocol: 'SASL_PLAINTEXT', sasl })
    onTestFinished(() => client.close())
    return client
  }

  const userOf = async (login: Parameters<typeof logIn>[0]) =>
    (await (await logIn(login)).send(createDelegationTokenApi, {})).principalName

  it('maps principals from the ticket cache and from a keytab, and rejects one that matches no rule', async () => {
    const keytab = realm.keytab('more')
    expect(await userOf({})).toBe('ann')
    expect(await userOf({ principal: 'App/web', keytab })).toBe('app-web')
    await expect(logIn({ principal: 'job/night', keytab })).rejects.toThrow('invalid credentials')
  })

  it('rejects a ticket for another service, a replayed ticket, and bytes that are not a ticket', async () => {
    await expect(logIn({ serviceName: 'other' })).rejects.toThrow('invalid credentials')
    const { clock, random } = disk.platform
    const mechanism = saslMechanism({ mechanism: 'GSSAPI', serviceName: 'kafka' }, { clock, random, fetch })
    const errorCodes: (number | undefined)[] = []
    const send = async (ticket: Uint8Array) => {
      for (const authBytes of [
        ticket,
        ticket,
        ticket.subarray(0, 100),
        new Uint8Array(0),
        Buffer.alloc(100_000, 0x60),
      ]) {
        const caller = await Caller.open(addressOf(disk, 'MAIN'))
        await caller.ask(saslHandshakeApi, { mechanism: 'GSSAPI' })
        errorCodes.push((await caller.ask(saslAuthenticateApi, { authBytes }))?.errorCode)
        caller.raw.close()
      }
      throw new Error('enough')
    }
    await expect(mechanism.authenticate({ host: '127.0.0.1', port: 0, send })).rejects.toThrow('enough')
    expect(errorCodes).toEqual([0, 58, 58, 58, 58])
  })

  it('lets a second broker join and replicate with a key that was created after the first broker started', async () => {
    await realm.addKey(service, 'broker')
    const own = { 'node.id': '2', 'process.roles': 'broker', listeners: 'MAIN://127.0.0.1:0' }
    const second = await startDiskBroker({
      settings: { ...settings, ...own },
      clusterId: disk.broker.clusterId,
      logger,
    })
    onTestFinished(() => second.stop())
    const client = await logIn({ principal: 'ann', keytab: realm.keytab('ann') })
    await client.admin.createTopic({ name: 'orders', replicationFactor: 2, configs: { 'min.insync.replicas': '2' } })
    expect(await client.produce('orders', [{ value: 'tea' }])).toMatchObject([{ offset: 0 }])
  })

  it('does not start with a keytab that lacks its principal', async () => {
    const wrong = { 'listener.name.main.gssapi.sasl.jaas.config': realm.login(service, 'ann') }
    await expect(startDiskBroker({ settings: { ...settings, ...wrong }, logger })).rejects.toThrow(
      `listener MAIN: GSSAPI cannot use the key of ${service}`,
    )
  })
})
