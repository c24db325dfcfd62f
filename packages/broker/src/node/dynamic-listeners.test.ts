import { Connection, saslLogin } from '@ottla/client/connection'
import { createLogger } from '@ottla/platform/node'
import { temporaryDirectory } from '@ottla/platform/testing'
import { createAclsApi, incrementalAlterConfigsApi, metadataApi } from '@ottla/protocol/messages'
import { saslMechanism } from '@ottla/security'
import { bindingOf } from '@ottla/security/acl'
import { expect, it, onTestFinished, vi } from 'vitest'
import { type DiskBroker, startDiskBroker } from '../testing/disk-broker.ts'
import { listenerSettings, plainSettings } from '../testing/secure-settings.ts'

const PATIENCE = { timeout: 20_000, interval: 50 }
const fromStart = listenerSettings({ MAIN: 'PLAINTEXT', OLD: 'PLAINTEXT' })
const withListener = (listener: string, protocol: string) => ({
  listeners: `${fromStart.listeners},${listener}`,
  'listener.security.protocol.map': `${fromStart['listener.security.protocol.map']},NEW:${protocol}`,
})
const withLogin = {
  ...withListener('NEW://127.0.0.1:0', 'SASL_PLAINTEXT'),
  ...plainSettings('NEW', ['ann']),
  'listener.name.new.sasl.enabled.mechanisms': 'PLAIN',
}
const without = (name: string) => ({
  listeners: fromStart.listeners!.replace(new RegExp(`,?${name}:[^,]*`), '').replace(/^,/, ''),
})

async function start(settings: Record<string, string> = {}, directory?: string): Promise<DiskBroker> {
  const logger = createLogger({ level: 'silent' })
  const disk = await startDiskBroker({
    settings: { ...fromStart, ...settings },
    logger,
    ...(directory && { directory }),
  })
  onTestFinished(() => disk.stop())
  return disk
}

function portOf({ broker }: DiskBroker, listener: string): number {
  return [...broker.listeners, ...broker.controllerListeners].find(({ name }) => name === listener)!.port
}

async function open({ platform }: DiskBroker, port: number, password?: string): Promise<Connection> {
  const { network, clock, random } = platform
  const sasl = password && saslMechanism({ mechanism: 'PLAIN', username: 'ann', password }, { clock, random, fetch })
  const login = sasl ? { authenticate: saslLogin(sasl, random) } : {}
  const connection = await Connection.open({ network, clock, host: '127.0.0.1', port, clientId: 'test', ...login })
  onTestFinished(() => connection.close())
  return connection
}

/** Resolves to the error message, or null. A null value deletes the setting. */
async function alter(disk: DiskBroker, values: Record<string, string | null>, listener = 'MAIN') {
  const configs = Object.entries(values).map(([name, value]) => ({
    name,
    value,
    configOperation: value === null ? 1 : 0,
  }))
  const connection = await open(disk, portOf(disk, listener))
  const resources = [{ resourceType: 4, resourceName: String(disk.broker.nodeId), configs }]
  return (await connection.send(incrementalAlterConfigsApi, { resources })).responses[0]!.errorMessage
}

async function expectAdvertised(disk: DiskBroker): Promise<void> {
  const port = portOf(disk, 'NEW')
  const connection = await open(disk, port, 'ann-secret')
  await vi.waitFor(async () => {
    expect((await connection.send(metadataApi, { topics: [] })).brokers).toMatchObject([{ host: '127.0.0.1', port }])
  }, PATIENCE)
}

const namesOf = ({ broker }: DiskBroker) => broker.listeners.map(({ name }) => name)

it('opens, secures and advertises an added listener, also after a restart, and closes it again', async () => {
  const directory = temporaryDirectory(onTestFinished)
  const first = await start({}, directory)
  expect(await alter(first, withLogin)).toBeNull()
  await expectAdvertised(first)
  await expect(open(first, portOf(first, 'NEW'), 'wrong')).rejects.toThrow('Invalid username or password')
  await first.stop()

  const second = await start({}, directory)
  await expectAdvertised(second)
  const port = portOf(second, 'NEW')
  const connection = await open(second, port, 'ann-secret')
  expect(await alter(second, Object.fromEntries(Object.keys(withLogin).map((name) => [name, null])))).toBeNull()
  await expect(open(second, port, 'ann-secret')).rejects.toThrow()
  await expect(connection.send(metadataApi, { topics: [] })).rejects.toThrow()
})

it('responds to the request that removes its own listener', async () => {
  const disk = await start()
  expect(await alter(disk, without('OLD'), 'OLD')).toBeNull()
  expect(namesOf(disk)).toEqual(['MAIN'])
})

it('rejects a change that would not work, and keeps its listeners', async () => {
  const advertised = 'MAIN://127.0.0.1:0,OLD://127.0.0.1:0'
  const disk = await start({ 'advertised.listeners': advertised, 'allow.insecure.listeners': 'false' })
  const rejections: [Record<string, string>, string][] = [
    [without('MAIN'), 'inter.broker.listener.name names it'],
    [without('OLD'), 'advertised.listeners names it'],
    [without('CONTROLLER'), 'controller.listener.names names it'],
    [
      { listeners: fromStart.listeners!.replace('OLD://127.0.0.1:0', 'OLD://127.0.0.1:1') },
      'cannot change its address',
    ],
    [{ listeners: `${fromStart.listeners},NEW://127.0.0.1:0` }, 'the protocol of NEW'],
    [withListener('OLD://127.0.0.1:0', 'PLAINTEXT'), 'the same name or address'],
    [withListener('NEW://0.0.0.0:0', 'PLAINTEXT'), 'allow.insecure.listeners=false'],
    [withListener('NEW://127.0.0.1:0', 'SSL'), 'listener NEW:'],
    [withListener(`NEW://127.0.0.1:${portOf(disk, 'MAIN')}`, 'PLAINTEXT'), 'listener NEW cannot listen'],
  ]
  for (const [values, message] of rejections) expect(await alter(disk, values)).toContain(message)
  expect(namesOf(disk)).toEqual(['MAIN', 'OLD'])
})

it('ignores an invalid change that was sent directly to the controller', async () => {
  const disk = await start()
  expect(await alter(disk, without('MAIN'), 'CONTROLLER')).toBeNull()
  expect(await alter(disk, { listeners: null })).toBeNull()
  expect(namesOf(disk)).toEqual(['MAIN', 'OLD'])
})

it('opens no externally reachable port while there are ACLs but no authorizer', async () => {
  const directory = temporaryDirectory(onTestFinished)
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
  const guarded = await start({ 'authorizer.class.name': authorizer, 'super.users': 'User:ANONYMOUS' }, directory)
  const rule = { resourceType: 'topic', resourceName: 'a', patternType: 'literal', principal: 'User:ann', host: '*' }
  const creations = [bindingOf({ ...rule, operation: 'read', permission: 'allow' })]
  await (await open(guarded, portOf(guarded, 'MAIN'))).send(createAclsApi, { creations })
  await guarded.stop()
  const disk = await start({}, directory)
  expect(await alter(disk, withListener('NEW://0.0.0.0:0', 'PLAINTEXT'))).toContain('no authorizer enforces the ACLs')
})
