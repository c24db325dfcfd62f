import { parseBrokerConfig } from '@ottla/broker-config'
import { type MetadataRecord, metadataRecord } from '@ottla/metadata'
import { decodeSnapshot, encodeCheckpoint } from '@ottla/metadata/log'
import { type Disk, parseProperties } from '@ottla/platform'
import { describeAcl } from '@ottla/security/acl'
import { describe, expect, it } from 'vitest'
import { toShellCommands } from './convert/shell-commands.ts'
import { Findings } from './findings.ts'
import { findAccess, type MigrationPlan, planMigration, planUndo, ZooKeeperClient } from './index.ts'
import { readStoredCluster } from './source/stored-cluster.ts'
import { CHROOT, RecordedCluster } from './testing/recorded-cluster.ts'
import { digestMd5 } from './zookeeper/digest-md5.ts'
import { encodeFrame } from './zookeeper/session.ts'

const controllers = '1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093'

const imageOf = (records: readonly MetadataRecord[], offset = 100) =>
  decodeSnapshot(encodeCheckpoint(records, 0), { offset, epoch: 1 })
const settingsOf = (plan: MigrationPlan) => parseProperties(plan.nodes[0]!.settingsText).entries
const blockersOf = ({ findings }: Pick<MigrationPlan, 'findings'>) =>
  findings.filter(({ kind }) => kind !== 'note').map(({ kind, subject, detail }) => `${kind} ${subject}: ${detail}`)

describe.each(['2.8.2', '3.6.0'] as const)('a cluster of Kafka %s', (version) => {
  it('keeps its topics, settings, ACLs, users, quotas and tokens', async () => {
    const cluster = new RecordedCluster(version)
    const plan = await cluster.run(() => planMigration(cluster.request()))
    expect(blockersOf(plan)).toEqual([])
    const image = imageOf(plan.records)
    expect([...image.topicsByName.keys()].sort().join()).toBe(
      '__consumer_offsets,__transaction_state,moving,old_format-2016,only-on-3,payments,shop.orders.v1',
    )
    expect(image.topicsByName.get('moving')?.partitions[0]).toMatchObject({
      replicas: [3, 2, 1],
      addingReplicas: [3],
      removingReplicas: [1],
    })
    expect(image.topicsByName.get('only-on-3')?.partitions[0]).toMatchObject({ isr: [3], leader: -1 })
    expect(image.configs.get('2:shop.orders.v1')?.get('retention.ms')).toBe('-1')
    expect([...image.configs.get('4:1')!]).toEqual([['log.cleaner.backoff.ms', '20000']])
    expect([...image.acls.values()].map(describeAcl)).toContain('allow User:ann from * READ on TOPIC PREFIXED shop.')
    expect([...image.scramCredentials.values()].map(({ name }) => name)).toContain('zoe smith+1*%')
    expect([...image.clientQuotas.values()].flatMap(({ entity }) => entity.map(({ name }) => name))).toEqual(
      expect.arrayContaining([null, 'app/1 <default>', 'svc/etl@EXAMPLE.COM', '10.0.0.7']),
    )
    expect([...image.delegationTokens.values()]).toMatchObject([
      { owner: 'User:admin', renewers: ['User:svc/etl@EXAMPLE.COM'] },
    ])
    expect(image.nextProducerId).toBeGreaterThanOrEqual(1000)
    const settings = settingsOf(plan)
    expect(parseBrokerConfig(settings).config).toMatchObject({ nodeId: 1, processRoles: ['broker', 'controller'] })
    expect(settings.get('listener.name.clients.plain.sasl.jaas.config')).toContain('user_late="late-secret"')
    expect(settings.get('listener.security.protocol.map')).toContain('CONTROLLER:SASL_PLAINTEXT')
    expect(JSON.stringify(plan.findings)).not.toMatch(/-secret/)
  })

  it('gets the same metadata on each machine', async () => {
    const cluster = new RecordedCluster(version)
    const plans = await cluster.run(() =>
      Promise.all([[1], [3], [1, 2, 3]].map((ids) => planMigration({ ...cluster.request(ids), controllers }))),
    )
    expect(plans.flatMap(blockersOf)).toEqual([])
    expect(new Set(plans.map(({ fingerprint }) => fingerprint)).size).toBe(1)
  })
})

/** Returns a disk on which every rename and removal fails after the first `count`. */
function failingAfter(disk: Disk, count: number): Disk {
  let left = count
  return new Proxy(disk, {
    get(target, name: keyof Disk) {
      const member = target[name]
      if (typeof member !== 'function') return member
      const isChange = ['rename', 'remove', 'replace'].includes(name)
      return (...args: unknown[]) =>
        isChange && left-- <= 0 ? Promise.reject(new Error('interrupted')) : Reflect.apply(member, target, args)
    },
  })
}

it('can be repeated after an interruption at any step, in both directions', { tags: 'slow' }, async () => {
  const cluster = new RecordedCluster('2.8.2')
  const { disk } = cluster.platform
  const migrate = (on: Disk) => planMigration({ ...cluster.request([1], on), controllers })
  const undo = (on: Disk) => planUndo(cluster.request([1], on), CHROOT)
  const readFiles = async () => Object.entries(await cluster.readAll()).filter(([path]) => !path.endsWith('.tmp'))
  await cluster.run(async () => {
    const before = await readFiles()
    let count = 0
    for (let wasInterrupted = true; wasInterrupted; count += 1) {
      wasInterrupted = false
      for (const plan of [migrate, undo]) {
        await (await plan(failingAfter(disk, count))).apply().catch((error: Error) => {
          expect(error.message).toBe('interrupted')
          wasInterrupted = true
        })
        const again = await plan(disk)
        expect(blockersOf(again)).toEqual([])
        await again.apply()
        if (plan === undo) expect(await readFiles()).toEqual(before)
        else {
          const files = (await readFiles()).filter(([path]) => path.startsWith('/data-1'))
          // Broker 1 has ten replicas, and Kafka gave none of them a topic id.
          expect(files.filter(([path]) => path.endsWith('partition.metadata'))).toHaveLength(10)
          expect(files.filter(([, text]) => text.endsWith('node.id=1\nversion=1\n'))).toHaveLength(2)
        }
      }
    }
    expect(count).toBeGreaterThan(10)
  })
})

const STATE = '/brokers/topics/payments/partitions/0/state'
const acl = { principal: 'User:ann', permissionType: 'Deny', operation: 'Fly', host: '*' }

it.each<[expected: string, change: (cluster: RecordedCluster) => unknown]>([
  ['obstacle broker 2: it is still running', (c) => c.set('/brokers/ids/2', '{}')],
  ["obstacle znode /migration: Kafka's own", (c) => c.set('/migration', '{}')],
  [`obstacle znode ${STATE}: the content is not JSON`, (c) => c.set(STATE, '{"isr":')],
  ['obstacle topic gaps:', (c) => c.set('/brokers/topics/gaps', { partitions: { 0: [1], 2: [1] } })],
  ['operation Fly is unknown', (c) => c.set('/kafka-acl/Topic/x', { acls: [acl] })],
  ['ZooKeeper is out of date', (c) => c.set(STATE, { isr: [1], leader_epoch: -1 })],
  ['but ZooKeeper has cluster other', (c) => c.set('/cluster/id', { id: 'other' })],
  [
    'it has the topic id',
    (c) => c.set('/brokers/topics/payments', { topic_id: 'Zm9vYmFyZm9vYmFyZm9vYg', partitions: { 0: [3, 2, 1] } }),
  ],
  [
    'obstacle broker 1: authorizer.class.name=com.example.Ranger',
    (c) => c.settings[0]!.set('authorizer.class.name', 'com.example.Ranger'),
  ],
  [
    'loss partition payments-0: broker 1 is in its ISR',
    (c) => Promise.all(['a', 'b'].map((one) => c.platform.disk.remove(`/data-1${one}/payments-0`))),
  ],
  [
    'loss broker 1: the dynamic setting listener.name.clients',
    (c) => c.settings[0]!.set('password.encoder.secret', 'wrong'),
  ],
  [
    'loss topic payments: Ottla has no dynamic setting x.y',
    (c) => c.set('/config/topics/payments', { config: { 'x.y': '1' } }),
  ],
  [
    'loss znode /config/users/bob: SCRAM-SHA-256',
    (c) => c.set('/config/users/bob', { config: { 'SCRAM-SHA-256': 'salt=' } }),
  ],
  ['loss group legacy', (c) => c.set('/consumers/legacy/offsets/payments/0', '17')],
  [
    'loss partition payments-0: the requested',
    (c) => c.set('/admin/reassign_partitions', { partitions: [{ topic: 'payments', partition: 0, replicas: [1] }] }),
  ],
])('reports "%s"', async (expected, change) => {
  const cluster = new RecordedCluster('3.6.0')
  const plan = await cluster.run(async () => {
    await change(cluster)
    return planMigration(cluster.request())
  })
  expect(blockersOf(plan).join('\n')).toContain(expected)
})

it.each([
  ['SASL_PLAINTEXT', 'User:ops', 'add User:admin to super.users'],
  ['PLAINTEXT', 'User:admin', 'add User:ANONYMOUS to super.users'],
  ['SSL', '', "add the brokers' principals to super.users"],
])('reports brokers on %s that only an ACL allows, with super.users=%s', async (protocol, superUsers, expected) => {
  const cluster = new RecordedCluster('3.6.0')
  for (const settings of cluster.settings) {
    const protocols = settings.get('listener.security.protocol.map')!
    settings.set('listener.security.protocol.map', protocols.replace(/INTERNAL:\w+/, `INTERNAL:${protocol}`))
    settings.set('super.users', superUsers)
  }
  const plan = await cluster.run(() => planMigration(cluster.request()))
  expect(blockersOf(plan)).toContainEqual(expect.stringContaining(`obstacle broker 1: ${expected}`))
})

it('needs the controllers if brokers are elsewhere, and rejects directories that Ottla has used', async () => {
  const cluster = new RecordedCluster('3.6.0')
  await cluster.run(async () => {
    expect(blockersOf(await planMigration(cluster.request([1]))).join()).toContain('also has broker 2, 3')
    await (await planMigration(cluster.request())).apply()
    await cluster.write('/data-1a/__cluster_metadata-0/00000000000000000000.log', 'records')
    expect(blockersOf(await planMigration(cluster.request())).join()).toContain('already in use with KRaft')
  })
})

it('compares nothing with the ZooKeeper of another cluster, and writes no commands for it', async () => {
  const cluster = new RecordedCluster('3.6.0')
  await cluster.run(async () => {
    const request = cluster.request([1])
    const plan = await planMigration({ ...request, controllers })
    await plan.apply()
    const base = '/data-1a/__cluster_metadata-0/00000000000000000100'
    await cluster.write(`${base}-0000000001.checkpoint`, encodeCheckpoint(plan.records, 0))
    await cluster.write(`${base}.log`, '')
    cluster.set('/brokers/topics/theirs', { partitions: { 0: [1] } })
    expect((await planUndo(request, CHROOT)).commands).toContain(`deleteall ${CHROOT}/brokers/topics/theirs`)

    cluster.set('/cluster/id', { id: 'other' })
    cluster.set('/brokers/topics/payments', { topic_id: 'Zm9vYmFyZm9vYmFyZm9vYg', partitions: { 0: [3, 2, 1] } })
    const undo = await planUndo(request, CHROOT)
    expect(undo.commands).toEqual([])
    const onePerDirectory = Array(2).fill(expect.stringContaining('check the servers and the chroot'))
    expect(blockersOf(undo)).toEqual(onePerDirectory)
    expect(blockersOf(await planMigration({ ...request, controllers }))).toEqual(onePerDirectory)
  })
})

it('writes the commands that bring ZooKeeper up to date, but none from an older copy of the metadata', async () => {
  const cluster = new RecordedCluster('3.6.0')
  const { records } = await cluster.run(() => planMigration(cluster.request()))
  const commandsFor = async (more: MetadataRecord[], offset: number) => {
    const stored = await readStoredCluster({ znodes: cluster, findings: new Findings() })
    return toShellCommands(imageOf([...records, ...more], offset), stored, cluster, CHROOT)
  }
  expect(await commandsFor([], 100)).toEqual([])
  const topicId = imageOf(records).topicsByName.get('payments')!.id
  const changes = [
    metadataRecord('partitionChange', 0, { topicId, partitionId: 0, leader: 2, isr: [2, 3] }),
    metadataRecord('config', 0, {
      resourceType: 2,
      resourceName: 'payments',
      name: 'cleanup.policy',
      value: 'compact, delete',
    }),
  ]
  const commands = await commandsFor(changes, 200)
  expect(commands.map((line) => line.split(' ', 2).join(' '))).toEqual(
    ['/config/topics/payments', STATE, '/latest_producer_id_block'].map((path) => `set ${CHROOT}${path}`),
  )
  for (const [, path, text] of commands.map((line) => line.split(' '))) cluster.set(path!.slice(CHROOT.length), text!)
  expect(JSON.parse((await cluster.read(STATE))!.text)).toMatchObject({ leader: -1, isr: [2, 3] })
  expect(await commandsFor(changes, 200)).toEqual([])
  expect(await commandsFor([], 100)).toEqual([])
})

describe('the ZooKeeper client', () => {
  const opened = encodeFrame([0, 30_000, 0, 1, new Uint8Array(16)])
  const reply = (xid: number, code: number, ...body: (number | string)[]) => encodeFrame([xid, 0, 0, code, ...body])

  /** Reads a znode from a server that sends these responses, one byte at a time. The first address has no server. */
  function readFrom(responses: Uint8Array[]) {
    const { world, platform } = new RecordedCluster('3.6.0')
    return world.run(async () => {
      await world.node('zk').platform.network.listen({
        host: 'zk',
        port: 2181,
        onConnection: (socket) =>
          socket.setHandlers({
            onData: () => {
              for (const byte of responses.shift() ?? []) socket.write([Uint8Array.of(byte)])
            },
            onClose() {},
          }),
      })
      const access = await findAccess(new Map([['zookeeper.connect', 'zk:1, zk/kafka/']]), {}, platform)
      return (await ZooKeeperClient.connect(access, platform)).read('/cluster/id')
    })
  }

  it('tries the next server, and reads the data and version of a znode', async () => {
    const status = [0, 0, 0, 0, 0, 0, 0, 0, 7]
    expect(await readFrom([opened, reply(1, 0), reply(2, 0, 'größe', ...status)])).toEqual({
      text: 'größe',
      version: 7,
    })
  })

  it.each([
    ['/kafka/cluster/id: ZooKeeper denies access', [opened, reply(1, 0), reply(2, -102)]],
    ['no response within 30000 ms', [opened, reply(1, 0)]],
    ['does not match the request', [opened, reply(1, 0), reply(9, 0)]],
    ["check that this is ZooKeeper's port", [Buffer.from('HTTP/1.1 400')]],
  ])('fails with "%s"', (message, responses) => expect(readFrom(responses)).rejects.toThrow(message))

  it('rejects a server that does not know the password', async () => {
    const responses = ['realm="zk-sasl-md5",nonce="abc",charset=utf-8,algorithm=md5-sess', 'rspauth=00']
    const login = digestMd5('kafka', 'secret', { bytes: (count) => new Uint8Array(count) })
    const send = async () => Buffer.from(responses.shift()!)
    await expect(login.authenticate({ host: 'zk', port: 2181, send })).rejects.toThrow('did not prove')
  })
})

it('accepts the empty znode /migration that zookeeper-security-migration leaves', async () => {
  const cluster = new RecordedCluster('3.6.0')
  cluster.set('/migration', '')
  expect(blockersOf(await cluster.run(() => planMigration(cluster.request())))).toEqual([])
})
