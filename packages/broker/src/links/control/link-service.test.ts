// @module-tag slow
import { STANDARD_AUTHORIZER } from '@ottla/broker-config'
import { Client, type LinkSettings, succeeded } from '@ottla/client'
import { Connection } from '@ottla/client/connection'
import { ClientQuotas } from '@ottla/metadata/quota'
import { AssertionError, overwriteContent } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { asExtension, errorCodes } from '@ottla/protocol'
import {
  createTopicsApi,
  describeLogDirsApi,
  initProducerIdApi,
  joinGroupApi,
  listGroupsApi,
  listOffsetsApi,
  metadataApi,
  offsetFetchApi,
  shareGroupHeartbeatApi,
  voteApi,
} from '@ottla/protocol/messages'
import { linkPeerQuery, restoredTopics } from '@ottla/protocol/records'
import { expect, it, onTestFinished, vi } from 'vitest'
import { plainSettings } from '../../testing/secure-settings.ts'
import { SimulatedBroker } from '../../testing/simulated-broker.ts'
import { SimulatedCluster } from '../../testing/simulated-cluster.ts'
import { CopiedPartition } from '../copy/copied-partition.ts'
import { SealedPartition } from '../copy/sealed-partition.ts'
import { GroupSync } from './group-sync.ts'
import { Progress } from './progress.ts'

type Settings = Record<string, string>

const PLACE = { topic: 'orders', partition: 0 }
const ORDERS = { type: 'topic', name: 'orders' } as const
const SMALL = {
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'group.initial.rebalance.delay.ms': '0',
}
const AUTHORIZER = { 'authorizer.class.name': STANDARD_AUTHORIZER, 'super.users': 'User:ANONYMOUS' }
const WITH_LOGIN = {
  listeners: 'PLAINTEXT://source:9092,SASL_PLAINTEXT://source:9094,CONTROLLER://source:9093',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  ...plainSettings('SASL_PLAINTEXT', ['link']),
}

/** A source with ten records in `orders`, and an empty target. */
class Scene {
  readonly world: World
  readonly source: SimulatedBroker
  readonly target: SimulatedCluster
  readonly old: Client
  readonly client: Client

  constructor(world: World, source: SimulatedBroker, target: SimulatedCluster) {
    const { platform } = world.node('clients')
    this.world = world
    this.source = source
    this.target = target
    this.old = new Client({ bootstrapServers: 'source:9092', platform })
    this.client = new Client({
      bootstrapServers: [...target.nodes.keys()].map((id) => `node-${id}:9092`),
      platform,
      retryTimeoutMs: 60_000,
    })
  }

  get links() {
    return this.client.admin.links
  }

  readonly link = (settings: LinkSettings = {}) =>
    this.links.create({ name: 'old', topics: ['orders'], ...settings, source: settings.source ?? 'source:9092' })
  /** Lets a few syncs pass, and describes the link. */
  readonly settle = () => this.world.sleep(4_000).then(() => this.links.describe('old'))
  readonly commit = (offset: number) =>
    this.old.admin.groups.commit('billing', [{ ...PLACE, offset, leaderEpoch: 0, metadata: `at ${offset}` }])
  readonly committed = async () => (await this.client.admin.groups.committed('billing'))[0]?.offset
  readonly write = (client: Client, topic = 'orders') => client.produce(topic, [{ partition: 0, value: 'new' }])
  readonly writeFile = (lines: readonly string[], encoding?: BufferEncoding) =>
    overwriteContent(this.target.node(1).node.platform.disk, '/old.properties', Buffer.from(lines.join('\n'), encoding))
}

async function play(
  options: { source?: Settings; target?: Settings; ids?: number[] },
  act: (scene: Scene) => Promise<void>,
) {
  const { ids = [1] } = options
  const world = new World(1)
  const source = await SimulatedBroker.prepare(world, { name: 'source', settings: { ...SMALL, ...options.source } })
  const factors = {
    'default.replication.factor': String(ids.length),
    'offsets.topic.replication.factor': String(ids.length),
  }
  const settings = {
    ...SMALL,
    ...factors,
    'cluster.link.sync.interval.ms': '1000',
    'cluster.link.config.dir': '/',
    ...options.target,
  }
  const target = await SimulatedCluster.prepare(world, { controllerIds: ids, brokerIds: ids, settings })
  await world.run(async () => {
    await Promise.all([source.start(), target.start()])
    const scene = new Scene(world, source, target)
    succeeded(
      await scene.old.admin.topics.create([{ name: 'orders', partitions: 2, configs: { 'segment.ms': '900000' } }]),
    )
    for (let count = 0; count < 10; count++) await scene.write(scene.old)
    await act(scene)
  })
}

const LOGIN = (password: string) => [
  'bootstrap.servers=source:9094',
  'security.protocol=SASL_PLAINTEXT',
  'sasl.mechanism=PLAIN',
  `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="link" password="${password}";`,
]

it("follows new topics, partitions and settings, including the source's default retention", () =>
  play({ source: { 'log.retention.ms': '-1' } }, async ({ old, client, link, settle }) => {
    const set = (on: Client, name: string, value: string) =>
      on.admin.configs.alter([{ resource: ORDERS, changes: [{ name, operation: 'set', value }] }]).then(succeeded)
    await link({ topicPattern: '.*s' })
    await old.admin.topics.create([{ name: 'refunds' }, { name: 'stock' }, { name: '_schemas' }])
    await old.admin.topics.createPartitions([{ topic: 'orders', count: 3 }])
    await old.admin.configs.alter([{ resource: ORDERS, changes: [{ name: 'segment.ms', operation: 'delete' }] }])
    await set(old, 'message.timestamp.type', 'LogAppendTime')
    await set(old, 'unclean.leader.election.enable', 'true')
    await set(client, 'min.insync.replicas', '1')
    expect(await settle()).toMatchObject({
      topics: [{ name: 'orders', partitions: [{}, {}, {}], lag: 0 }, { name: 'refunds' }],
      notes: [
        'these topic settings are not copied: unclean.leader.election.enable',
        'the schemas of the schema registry stay behind in _schemas',
      ],
      problems: [],
    })
    const own = succeeded(await client.admin.configs.describe([ORDERS]))[0]!.settings.filter(
      ({ source }) => source === 'topic',
    )
    expect(own.map(({ name, value }) => `${name}=${value}`).sort()).toEqual([
      'message.timestamp.type=LogAppendTime',
      'min.insync.replicas=1',
      'retention.ms=-1',
    ])
    await expect(set(client, 'retention.ms', '5')).rejects.toThrow('follows the source of link old')
    await expect(client.admin.topics.createPartitions([{ topic: 'orders', count: 9 }]).then(succeeded)).rejects.toThrow(
      'follows the source',
    )
  }))

it('copies offsets up to the end of the copy, follows a reset, and stops at the promotion', () =>
  play({}, async ({ client, links, link, settle, commit, committed }) => {
    await commit(15)
    await link()
    expect([(await settle()).groups, await committed()]).toMatchObject([
      [{ groupId: 'billing', state: 'behind', lag: 5 }],
      10,
    ])
    await commit(3)
    await links.promote('old', { stillMs: 0 })
    await commit(9)
    await settle()
    const topicId = (await client.topic('orders')).id!
    const delayed = {
      groups: [{ groupId: 'billing', topics: [{ topicId, state: 'promoting', partitions: [{ committedOffset: 1 }] }] }],
    }
    await client.send(describeLogDirsApi, { topics: [], unknownTags: asExtension(linkPeerQuery, delayed) })
    expect(await client.admin.groups.committed('billing')).toEqual([
      { ...PLACE, offset: 3, leaderEpoch: undefined, metadata: 'at 3' },
    ])
  }))

it('keeps the offsets of a consumer that has moved early, and declines while its group blocks newer ones', () =>
  play({}, async ({ client, links, link, settle, commit, committed }) => {
    await commit(2)
    await link()
    await client.admin.groups.commit('billing', [{ ...PLACE, offset: 6, leaderEpoch: 0 }])
    expect([(await settle()).groups[0]?.state, await committed()]).toEqual(['ahead', 6])
    const join = {
      groupId: 'billing',
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range' }],
    }
    await client.send(joinGroupApi, join, { versionMax: 3 })
    await commit(8)
    await expect(links.promote('old', { timeoutMs: 4_000 })).rejects.toThrow(
      'group billing has members in this cluster',
    )
  }))

it('declines while the source is written to or has an open transaction, and promotes topics one at a time', () =>
  play({}, async ({ old, client, links, link, settle, write }) => {
    await write(old, 'payments')
    await link({ topics: ['orders', 'payments'] })
    await expect(links.promote('old', { timeoutMs: 1_000 })).rejects.toThrow('have not been still')
    await old.producer({ transactionalId: 'pay' }).transaction(async (transaction) => {
      await transaction.send('payments', { value: 'open' })
      await expect(links.promote('old', { timeoutMs: 1_500 })).rejects.toThrow(
        'payments on the source have not been still',
      )
      await expect(links.promote('old', { timeoutMs: 4_000 })).rejects.toThrow('payments-0 has an open transaction')
      await links.promote('old', { topics: ['orders'] })
    })
    await write(client)
    await expect(write(client, 'payments')).rejects.toThrow()
    await expect(links.delete('old')).rejects.toThrow('payments')
    expect(await settle()).toMatchObject({ isClosed: false, topics: [{ state: 'promoted' }, { state: 'copying' }] })
    for (const _ of [1, 2])
      expect((await links.promote('old')).topics).toMatchObject(
        Array(2).fill({ state: 'promoted', lag: 0, cause: null }),
      )
    await links.delete('old')
    await write(client, 'payments')
    expect(await links.list()).toEqual([])
  }))

it('does not copy a promoted topic again when it is deleted', () =>
  play({}, async ({ client, links, link, settle }) => {
    await link({ topicPattern: '.*' })
    await links.promote('old', { topics: ['orders'] })
    await client.admin.topics.delete(['orders'])
    expect(await settle()).toMatchObject({ topics: [], problems: [] })
    await links.delete('old')
    expect((await link()).topics).toMatchObject([{ state: 'copying' }])
  }))

it('takes along a topic and a partition that appear just before the promotion', () =>
  play({ target: { 'cluster.link.sync.interval.ms': '3600000' } }, async ({ old, links, link, write }) => {
    await link({ topicPattern: '.*' })
    await write(old, 'refunds')
    await old.admin.topics.createPartitions([{ topic: 'orders', count: 3 }])
    expect((await links.promote('old')).topics).toMatchObject([
      { partitions: [{}, {}, {}] },
      { state: 'promoted', partitions: [{ copiedOffset: 1 }] },
    ])
  }))

it("hands out none of the source's producer ids after a promotion, even from a cached block", () =>
  play({}, async ({ old, client, links, link }) => {
    const nextId = async (on: Client) => (await on.send(initProducerIdApi, { transactionalId: null })).producerId
    await nextId(client)
    for (let count = 0; count < 5; count++) await nextId(old)
    await old.producer().send('orders', { value: 'idempotent' })
    await link()
    await links.promote('old')
    expect(await nextId(client)).toBe(await nextId(old))
  }))

it('fails over without the source, and still says what is missing after a restart', () =>
  play({}, async ({ old, client, source, target, links, link, settle, write }) => {
    await link({ throttleBytesPerSecond: 1_000 })
    for (let count = 0; count < 12; count++) await old.produce('orders', [{ partition: 0, value: 'x'.repeat(900_000) }])
    await settle()
    source.crash()
    await expect(links.promote('old', { timeoutMs: 1_000 })).rejects.toThrow('cannot start')
    const { lag, cause, partitions } = (await links.failover('old')).topics[0]!
    expect(lag).toBe(22 - partitions[0]!.copiedOffset)
    expect(cause).toMatch(`partition 0 lacks the offsets ${22 - lag} to 21; the source did not respond`)
    await write(client)
    await target.stop()
    await target.start()
    expect((await links.failover('old')).topics).toMatchObject([{ lag, cause }])
  }))

it('finishes a promotion without another command after the coordinator has crashed', () =>
  play({ ids: [1, 2, 3] }, async ({ client, target, links, link, settle, commit, committed, write }) => {
    await link()
    await commit(4)
    await settle()
    await expect(links.promote('old', { stillMs: 0, timeoutMs: 0 })).rejects.toThrow('in the state promoting')
    target.node(1).kill()
    await commit(7)
    await target.until('the topic is promoted', async () => (await settle()).topics[0]?.state === 'promoted')
    expect(await committed()).toBe(7)
    await write(client)
  }))

it.each(['deleted', 'deleted and created again'])(
  'fails a topic that is %s on the source, and copies it again once it is deleted here',
  (event) =>
    play({}, async ({ old, client, links, link, settle, commit, committed }) => {
      await commit(8)
      await link()
      await settle()
      await old.admin.topics.delete(['orders'])
      const create = () => old.admin.topics.create([{ name: 'orders', partitions: 2 }])
      if (event !== 'deleted') await create().then(() => commit(0))
      expect((await settle()).topics).toMatchObject([
        { state: 'failed', cause: expect.stringContaining(`was ${event} on the source. To keep`) },
      ])
      expect([(await client.admin.partitions.bounds(PLACE)).latest, await committed()]).toEqual([10, 8])
      await expect(links.promote('old')).rejects.toThrow('has failed')
      await create()
      await client.admin.topics.delete(['orders'])
      expect((await settle()).topics).toMatchObject([{ state: 'copying', lag: 0 }])
    }),
)

it('sends credentials only to the addresses in their file, and quotes them in no error', () =>
  play({ source: WITH_LOGIN }, async ({ link, settle, writeFile }) => {
    const attempt = async (lines: readonly string[], source = 'source:9094') => {
      await writeFile(lines)
      const message = await link({ source }).then(() => 'created', String)
      expect(message).not.toMatch('hunter2')
      return message
    }
    await expect(link({ source: 'source:9094' })).rejects.toThrow('put old.properties in cluster.link.config.dir')
    expect(await attempt(LOGIN('hunter2'), 'source:9094,source:9092')).toMatch('must list source:9092')
    expect(await attempt(LOGIN('hunter2'))).toMatch('cannot use the source')
    expect(await attempt(LOGIN('hunter2" hunter2'))).toMatch('sasl.jaas.config')
    expect(await attempt([...LOGIN('x'), 'hunter2'])).toMatch('unknown setting as its entry 5')
    expect(await attempt([], 'ann:hunter2@source:9094')).toMatch('HOST:PORT')
    expect(await attempt(LOGIN('link-secret'))).toBe('created')
    expect(await settle()).toMatchObject({ problems: [], topics: [{ lag: 0 }] })
  }))

it('does not take a topic for deleted when it loses the permission to see it', () =>
  play({ source: { ...WITH_LOGIN, ...AUTHORIZER } }, async ({ old, link, settle, writeFile, write }) => {
    const acl = { resourceType: 'topic', resourceName: 'orders', principal: 'User:link', permission: 'allow' } as const
    const grant = () =>
      old.admin.acls.create([
        { ...acl, operation: 'read' },
        { ...acl, operation: 'describe-configs' },
      ])
    await grant()
    await writeFile(LOGIN('link-secret'))
    await link({ source: 'source:9094' })
    await old.admin.acls.delete([{}])
    await write(old)
    expect((await settle()).problems[0]).toMatch('may not describe it')
    await grant()
    await settle()
    expect(await settle()).toMatchObject({ problems: [], topics: [{ state: 'copying', lag: 0 }] })
  }))

it('copies the relevant ACLs, removes only its own copies, and stops at the promotion', () =>
  play({ source: AUTHORIZER, target: AUTHORIZER }, async ({ old, client, links, link, settle }) => {
    const acl = (user: string, more = {}) =>
      ({
        resourceType: 'topic',
        resourceName: 'orders',
        principal: `User:${user}`,
        operation: 'all',
        permission: 'allow',
        ...more,
      }) as const
    const users = () =>
      settle().then(async () => (await client.admin.acls.list()).map(({ principal }) => principal.slice(5)).sort())
    await client.admin.acls.create([acl('own')])
    await old.admin.acls.create([
      acl('own'),
      acl('writer'),
      acl('reader', { resourceType: 'group' }),
      acl('denied', { resourceName: 'ord', patternType: 'prefixed', permission: 'deny' }),
      acl('other', { resourceName: 'stock' }),
      acl('admin', { resourceType: 'cluster', resourceName: 'kafka-cluster' }),
    ])
    await link({ syncsAcls: true })
    expect(await users()).toEqual(['denied', 'own', 'reader', 'writer'])
    await old.admin.acls.delete([{ principal: 'User:own' }, { principal: 'User:writer' }])
    await links.promote('old')
    await old.admin.acls.delete([{}])
    expect(await users()).toEqual(['denied', 'own', 'reader'])
  }))

it('picks up a corrected password without a restart', () =>
  play({ source: WITH_LOGIN }, async ({ old, target, link, settle, writeFile, write }) => {
    await writeFile(LOGIN('link-secret'))
    await link({ source: 'source:9094' })
    await writeFile(LOGIN('expired'))
    await target.stop()
    await target.start()
    await write(old)
    expect((await settle()).isSourceReachable).toBe(false)
    await writeFile(LOGIN('link-secret'))
    await target.until(
      'the record is copied',
      async () => (await settle()).topics[0]?.partitions[0]?.copiedOffset === 11,
    )
  }))

it('follows and promotes a topic with more partitions than one change can hold', () =>
  play({}, async ({ old, links, link }) => {
    succeeded(await old.admin.topics.createPartitions([{ topic: 'orders', count: 4_001 }]))
    await link()
    expect((await links.promote('old')).topics[0]?.partitions).toHaveLength(4_001)
  }))

it('needs permissions on the cluster', () =>
  play(
    { target: { 'authorizer.class.name': STANDARD_AUTHORIZER, 'allow.everyone.if.no.acl.found': 'true' } },
    async ({ client, links, link }) => {
      const acl = {
        resourceType: 'cluster',
        resourceName: 'kafka-cluster',
        principal: 'User:ANONYMOUS',
        permission: 'allow',
      } as const
      await client.admin.acls.create([{ ...acl, operation: 'describe' }])
      expect(await links.list()).toEqual([])
      await expect(link()).rejects.toMatchObject({ errorName: 'CLUSTER_AUTHORIZATION_FAILED' })
      const { errorCode } = await client.send(describeLogDirsApi, { unknownTags: asExtension(linkPeerQuery, {}) })
      expect(errorCode).toBe(errorCodes.CLUSTER_AUTHORIZATION_FAILED)
      const restore = { topics: [{ name: 'exempt' }], unknownTags: asExtension(restoredTopics, {}) }
      expect((await client.send(createTopicsApi, restore)).topics).toMatchObject([{ errorCode }])
    },
  ))

it('gives no vote to a controller without links while a link exists', () =>
  play({ ids: [1, 2, 3] }, async ({ world, link }) => {
    const connection = await Connection.open({
      ...world.node('candidate').platform,
      host: 'node-1',
      port: 9093,
      clientId: 'old',
    })
    const request = {
      voterId: 1,
      topics: [{ topicName: '__cluster_metadata', partitions: [{ replicaId: 2, replicaEpoch: 1, preVote: true }] }],
    }
    expect((await connection.send(voteApi, request)).errorCode).toBe(errorCodes.NONE)
    await link()
    expect((await connection.send(voteApi, request)).errorCode).toBe(errorCodes.INVALID_REQUEST)
  }))

it('rejects bad links with the cause, and stores none of them', () =>
  play({}, async ({ client, links, link, write }) => {
    const cases: [object, string][] = [
      [{ name: '../old' }, "a link's name"],
      [{ source: 'source' }, 'is not host:port'],
      [{ source: 'source:1' }, 'cannot use the source'],
      [{ topics: [] }, 'needs topics'],
      [{ topics: ['oders'] }, 'topic oders is not on the source'],
      [{ topics: ['__consumer_offsets'] }, 'internal topic'],
      [{ topicPattern: '(' }, 'The topic pattern'],
      [{ syncsAcls: true }, 'no authorizer'],
      [{ syncsSchemas: true }, 'schema.registry.url'],
      [{ throttleBytesPerSecond: -5 }, 'at least 0'],
      [{ topic: 'orders' }, 'not an option'],
    ]
    for (const [settings, message] of cases) await expect(link(settings)).rejects.toThrow(message)
    await write(client)
    await expect(link()).rejects.toThrow('already exists in this cluster')
    await expect(link({ source: 'node-1:9092' })).rejects.toThrow("this cluster's id")
    await expect(links.promote('old')).rejects.toThrow('there is no link old')
  }))

it('reads a file in UTF-16, and rejects a malformed escape', () =>
  play({ source: WITH_LOGIN }, async ({ link, writeFile }) => {
    await writeFile(['\ufeff# Saved by PowerShell\r', ...LOGIN('link-secret')], 'utf16le')
    await link({ source: 'source:9094' })
    await writeFile(LOGIN('link\\user'))
    await expect(link({ source: 'source:9094' })).rejects.toThrow('malformed \\u escape')
  }))

it('names the permission that it lacks, once for all topics', () =>
  play({ source: { ...WITH_LOGIN, ...AUTHORIZER } }, async ({ old, link, settle, writeFile, write }) => {
    const acl = { resourceType: 'topic', resourceName: '*', principal: 'User:link', permission: 'allow' } as const
    await old.admin.acls.create([
      { ...acl, operation: 'describe' },
      { ...acl, operation: 'describe-configs' },
    ])
    await write(old, 'payments')
    await writeFile(LOGIN('link-secret'))
    await link({ source: 'source:9094', topicPattern: '.*' })
    expect((await settle()).problems).toEqual([expect.stringMatching(/^orders-0, orders-1, payments-0: .* needs Read/)])
  }))

it('reports the transactions that a failover aborts', () =>
  play({}, async ({ old, links, link, settle }) => {
    await link()
    await old.producer({ transactionalId: 'pay' }).transaction(async (transaction) => {
      await transaction.send('orders', { partition: 1, value: 'open' })
      await settle()
      expect((await links.failover('old')).topics).toMatchObject([
        { lag: 0, cause: 'open transactions were aborted in partition 1' },
      ])
    })
  }))

it("never advises deleting the source's own topic, or another link's copy", () =>
  play({}, async ({ client, links, link, write }) => {
    await write(client, 'own')
    await expect(link({ source: 'node-1:9092', topics: ['own'] })).rejects.not.toThrow('Delete it')
    await link()
    await expect(links.create({ name: 'other', source: 'source:9092', topics: ['orders'] })).rejects.toThrow(
      'belongs to link old',
    )
    await expect(link({ topicPattern: '.*' })).rejects.toThrow('ottla links alter')
  }))

it('logs a failed topic once, and warns that its copy may be the last one', () =>
  play({}, async ({ world, old, link, settle }) => {
    await link()
    await old.admin.topics.delete(['orders'])
    const { topics } = await settle()
    expect(world.log.tail(1_000).filter((line) => line.includes('a linked topic has failed'))).toHaveLength(1)
    expect(topics[0]?.cause).toMatch('loses the records that the source no longer has')
  }))

it('narrows its selection while the source is down', () =>
  play({}, async ({ source, links, link }) => {
    await link({ topicPattern: '.*' })
    source.crash()
    expect(await links.alter('old', { topics: ['orders'], topicPattern: '' })).toMatchObject({ topicPattern: null })
    await expect(links.alter('old', { topics: ['payments'] })).rejects.toMatchObject({ errorName: 'INVALID_CONFIG' })
  }))

it('stops listing groups once it copies none', () =>
  play({}, async ({ links, link, settle, commit }) => {
    await commit(2)
    await link()
    expect((await settle()).groups).toHaveLength(1)
    expect((await links.alter('old', { groupPattern: '' })).groups).toEqual([])
  }))

it('waits longer than the default timeout if the source must be still for longer', () =>
  play({}, async ({ links, link }) => {
    await link()
    expect((await links.promote('old', { stillMs: 100_000 })).isClosed).toBe(true)
  }))

it("tells its own offsets from a consumer's commit without a leader epoch, also after a restart", () =>
  play({}, async ({ client, target, links, link, settle, commit, committed }) => {
    const restart = () => target.stop().then(() => target.start())
    await commit(5)
    await link()
    await settle()
    await restart()
    await commit(2)
    await settle()
    const { groups } = await client.send(offsetFetchApi, { groups: [{ groupId: 'billing', topics: null }] })
    expect(groups[0]?.topics[0]?.partitions).toMatchObject([{ committedOffset: 2, committedLeaderEpoch: -1 }])
    await client.admin.groups.commit('billing', [{ ...PLACE, offset: 9 }])
    await restart()
    expect([(await links.promote('old')).groups[0]?.state, await committed()]).toEqual(['ahead', 9])
  }))

it.each([
  [
    ['orders', 'payments'],
    ['billing', 'orders', 'payments'],
  ],
  [['orders'], ['orders']],
])('if the source loses the topics %j and all ACLs, keeps the ACLs of %j', (lost, kept) =>
  play({ source: AUTHORIZER, target: AUTHORIZER }, async ({ old, client, link, settle, write }) => {
    const acl = { principal: 'User:ann', operation: 'read', permission: 'allow', resourceType: 'topic' } as const
    await write(old, 'payments')
    await old.admin.acls.create([
      { ...acl, resourceName: 'orders' },
      { ...acl, resourceName: 'payments' },
      { ...acl, resourceName: 'billing', resourceType: 'group' },
    ])
    await link({ topicPattern: '.*', syncsAcls: true })
    await settle()
    await old.admin.topics.delete(lost)
    await old.admin.acls.delete([{}])
    await write(old, 'newer')
    expect((await settle()).problems).toContainEqual(expect.stringContaining(`${kept.length} ACLs that the source`))
    expect((await client.admin.acls.list()).map(({ resourceName }) => resourceName).sort()).toEqual(kept)
  }),
)

it('copies a topic and its offsets again after a drill', () =>
  play({}, async ({ old, client, links, link, settle, write, commit, committed }) => {
    await commit(4)
    await link()
    await settle()
    await links.failover('old', { topics: ['orders'] })
    await write(client)
    await client.admin.groups.commit('billing', [{ ...PLACE, offset: 12 }])
    await client.admin.topics.delete(['orders'])
    await write(old)
    expect((await links.promote('old')).topics).toMatchObject([{ lag: 0, partitions: [{ copiedOffset: 11 }, {}] }])
    expect(await committed()).toBe(4)
  }))

it('leaves the offsets of SQL behind with its state, and names a Streams application without its changelog', () =>
  play({}, async ({ old, client, links, link, commit, write }) => {
    const query = '_confluent-ksql-default_query_CTAS_TOTALS_1'
    for (const topic of ['_confluent-ksql-default__command_topic', 'billing-per-day-changelog']) await write(old, topic)
    await old.admin.groups.commit(query, [{ ...PLACE, offset: 10 }])
    await commit(10)
    await link()
    const { notes } = await links.promote('old')
    expect(await client.admin.groups.committed(query)).toEqual([])
    expect(notes).toEqual([expect.stringContaining('SQL'), expect.stringContaining('Streams application billing')])
  }))

it('revokes an ACL of a remaining topic after the source has deleted its oldest topic', () =>
  play({ source: AUTHORIZER, target: AUTHORIZER }, async ({ old, client, link, settle, write }) => {
    const acl = { principal: 'User:ann', operation: 'read', permission: 'allow', resourceType: 'topic' } as const
    await link({ topicPattern: '.*', syncsAcls: true })
    await settle()
    await write(old, 'payments')
    await old.admin.acls.create([{ ...acl, resourceName: 'payments' }])
    await settle()
    await old.admin.topics.delete(['orders'])
    await settle()
    expect(await client.admin.acls.list()).toHaveLength(1)
    await old.admin.acls.delete([{}])
    await settle()
    expect(await client.admin.acls.list()).toEqual([])
  }))

it.each([false, true])('moves a SQL service whole, unless this cluster has one with its id (%s)', (hasOwn) =>
  play({}, async ({ old, client, links, link, write }) => {
    const service = '_confluent-ksql-default_'
    const [commands, query] = [`${service}_command_topic`, `${service}query_CTAS_TOTALS_1`]
    await old.produce(commands, [{ value: '{}', headers: [{ key: 'ottla.write.id', value: Buffer.from('1') }] }])
    for (const id of [query, `${service}transient_ORDERS_1`]) await write(old, `${id}-Aggregate-changelog`)
    await write(old, '_confluent-ksql-of-ksqldb_command_topic')
    await old.admin.groups.commit(query, [{ ...PLACE, offset: 10 }])
    if (hasOwn) await write(client, commands)
    await link({ topicPattern: '.*' })
    const moved = (await links.promote('old')).topics.map(({ name }) => name)
    expect(moved).toEqual(hasOwn ? ['orders'] : [commands, `${query}-Aggregate-changelog`, 'orders'])
    expect(await client.admin.groups.committed(query)).toHaveLength(hasOwn ? 0 : 1)
  }),
)

it("copies a share group's settings and start offsets, and never rewinds one whose workers have moved", () =>
  play({}, async ({ old, client, links, link, settle }) => {
    const [groupId, resource] = ['jobs', { type: 'group', name: 'jobs' }] as const
    const follow = async (startOffset: number) => {
      succeeded(await old.admin.groups.share.setOffsets(groupId, [{ ...PLACE, startOffset }]))
      const { groups } = await settle()
      const [found] = succeeded(await client.admin.groups.share.offsets([{ groupId, partitions: [PLACE] }]))
      return [groups[0]?.state, succeeded(found!.offsets)[0]?.startOffset]
    }
    const beat = (memberEpoch: number) =>
      client.send(shareGroupHeartbeatApi, { groupId, memberId: 'a', memberEpoch, subscribedTopicNames: ['orders'] })
    await old.admin.alterConfigs(resource, [
      { name: 'share.isolation.level', operation: 'set', value: 'read_committed' },
    ])
    await link()
    expect(await follow(15)).toEqual(['behind', 10])
    expect(await follow(4)).toEqual(['synced', 4])
    expect(await client.admin.describeConfigs(resource)).toEqual(await old.admin.describeConfigs(resource))
    await beat(0)
    expect(await follow(6)).toEqual(['active-here', 4])
    await expect(links.promote('old', { timeoutMs: 4_000 })).rejects.toThrow('group jobs has members')
    await beat(-1)
    expect(await follow(7)).toEqual(['synced', 7])
    expect(await follow(2)).toEqual(['ahead', 7])
  }))

it('leaves excluded topics out, and names the services that do not move whole', () =>
  play({}, async ({ old, client, links, link, settle, write, commit }) => {
    for (const topic of ['connect-configs', 'scratch', 'billing-per-day-changelog']) await write(old, topic)
    for (const topic of ['connect-configs', 'rates']) await write(client, topic)
    await old.admin.links.create({ name: 'upstream', source: 'node-1:9092', topics: ['rates'] })
    await commit(3)
    await link({ topicPattern: '.*', excludePattern: 'connect-.*|rates|scratch', groupPattern: 'audit' })
    await links.alter('old', { throttleBytesPerSecond: 1e6 })
    expect(await settle()).toMatchObject({
      topics: [{ name: 'billing-per-day-changelog' }, { name: 'orders' }],
      notes: ['upstream', 'connect-configs', 'billing gets its changelogs', 'group audit'].map((part) =>
        expect.stringContaining(part),
      ),
    })
    expect((await links.alter('old', { excludePattern: 'connect-.*|rates' })).topics).toHaveLength(3)
    await expect(links.alter('old', { excludePattern: '(' })).rejects.toThrow('The exclude pattern')
    expect((await links.failover('old')).notes.join()).toMatch(/after a failover.* billing-per-day-changelog/)
  }))

it('applies no rule for new topics to a linked one', () => {
  const target = {
    'topic.policy.names': 'shop.*',
    'topic.policy.configs': 'segment.ms>=1000000',
    'max.partitions.per.topic': '1',
  }
  return play({ target }, async ({ old, client, link, settle }) => {
    await link()
    await old.admin.alterConfigs(ORDERS, [{ name: 'segment.ms', operation: 'set', value: '800000' }])
    expect(await settle()).toMatchObject({ problems: [], topics: [{ lag: 0 }] })
    await expect(client.admin.createTopic({ name: 'other', partitions: 1 })).rejects.toThrow('topic.policy.names')
  })
})

it('promotes from a source that has old API versions and lists no groups', () =>
  play({}, async ({ links, link, commit, committed }) => {
    await commit(4)
    const { versionFor, send } = Connection.prototype
    const limits = new Map([
      [metadataApi.key, 5],
      [listOffsetsApi.key, 1],
      [offsetFetchApi.key, 3],
    ])
    onTestFinished(() => void vi.restoreAllMocks())
    vi.spyOn(Connection.prototype, 'versionFor').mockImplementation(function (this: Connection, api, max) {
      return versionFor.call(this, api, (this.host === 'source' && limits.get(api.key)) || max)
    })
    vi.spyOn(Connection.prototype, 'send').mockImplementation(function (this: Connection, api, request, options) {
      return send.call(this, api, api.key === listGroupsApi.key ? { statesFilter: ['Dead'] } : request, options)
    })
    await link({ groupPattern: '(audit|billing)' })
    await links.promote('old')
    expect(await committed()).toBe(4)
  }))

it('does not promote without the offsets of a named group that the source hides', () =>
  play({ source: { ...WITH_LOGIN, ...AUTHORIZER } }, async ({ old, links, link, commit, writeFile }) => {
    await old.admin.acls.create([
      { resourceType: 'topic', resourceName: '*', principal: 'User:link', permission: 'allow', operation: 'all' },
    ])
    await commit(4)
    await writeFile(LOGIN('link-secret'))
    await link({ source: 'source:9094', groupPattern: 'billing' })
    await expect(links.promote('old', { timeoutMs: 4_000 })).rejects.toThrow("the source's group billing")
  }))

it.each([9_000, 300_000])(
  'reports a source that throttles it, and copies other partitions past batches of %i bytes',
  (size) =>
    play({}, async ({ world, old, link, settle, write }) => {
      // Unlike Ottla, Kafka denies a response that exceeds the whole quota window.
      const { chargeFetch } = ClientQuotas.prototype
      const strict = vi.spyOn(ClientQuotas.prototype, 'chargeFetch').mockImplementation(function (
        this: ClientQuotas,
        caller,
        bytes,
      ) {
        return bytes > 200_000 ? { isAllowed: false, throttleMs: 5_000 } : chargeFetch.call(this, caller, bytes)
      })
      onTestFinished(() => strict.mockRestore())
      for (let sum = 0; sum < 3e6; sum += size) await old.produce('orders', [{ partition: 0, value: 'x'.repeat(size) }])
      await write(old, 'payments')
      succeeded(
        await old.admin.quotas.alter([{ entity: { 'client-id': null }, values: { consumer_byte_rate: 10_000 } }]),
      )
      await link({ topicPattern: '.*' })
      await world.sleep(30_000)
      await write(old, 'payments')
      await world.sleep(150_000)
      const { topics, problems } = await settle()
      expect(topics[1]).toMatchObject({ name: 'payments', lag: 0 })
      expect(problems).toEqual([expect.stringContaining('the source throttles')])
      await old.admin.quotas.alter([{ entity: { 'client-id': null }, values: { consumer_byte_rate: 1e9 } }])
      strict.mockRestore()
      await world.sleep(90_000)
      expect(await settle()).toMatchObject({ problems: [], topics: [{ lag: 0 }, { lag: 0 }] })
    }),
)

it('says what the schema history of a linked MySQL connector needs', () =>
  play({}, async ({ old, link, settle, write }) => {
    const configure = (name: string) => ({
      key: `connector-${name}`,
      value: JSON.stringify({ properties: { 'schema.history.internal.kafka.topic': `${name}-ddl` } }),
    })
    await old.produce('connect-configs', ['shop', 'crm', 'gone'].map(configure))
    await write(old, 'shop-ddl')
    await link({ topics: ['connect-configs', 'shop-ddl'] })
    await old.produce('connect-configs', [{ key: 'connector-gone', value: null }])
    expect(await settle()).toMatchObject({
      problems: [],
      notes: [
        expect.stringMatching(/connector shop .*bootstrap.servers to this cluster/),
        expect.stringContaining('connector crm stays behind in crm-ddl'),
      ],
    })
  }))

const bug = () => {
  throw new AssertionError('broken')
}

it.each([
  [
    'copying',
    () =>
      vi.spyOn(CopiedPartition.prototype, 'rewind').mockImplementation(async function (this: CopiedPartition) {
        this.fetchOffset = this.endOffset && this.endOffset + 1
      }),
  ],
  ['a sync', () => vi.spyOn(GroupSync.prototype, 'run').mockImplementation(bug)],
  [
    'sealing',
    () => vi.spyOn(SealedPartition.prototype as unknown as { append(): void }, 'append').mockImplementation(bug),
  ],
  ['a promotion', () => vi.spyOn(Progress.prototype, 'lagOf').mockImplementationOnce(bug)],
])('stops the link but not the broker at a failed assertion in %s, until a restart', (_, inject) =>
  play({}, async (scene) => {
    const { world, links, target } = scene
    await scene.link()
    await scene.settle()
    const spy = inject()
    onTestFinished(() => spy.mockRestore())
    world.network.resetConnections('source')
    for (const _ of [1, 2]) await scene.write(scene.old)
    await expect(links.promote('old', { timeoutMs: 5000 })).rejects.toThrow('a bug in Ottla')
    const errorCount = world.log.errors().length
    expect((await scene.settle()).problems).toContainEqual(expect.stringContaining('a bug in Ottla'))
    expect(world.log.errors()).toHaveLength(errorCount)
    expect(world.log.errors()[0]?.message).toContain('a cluster link has stopped')
    await scene.write(scene.client, 'local')
    spy.mockRestore()
    await target.stop()
    await target.start()
    await links.promote('old')
    const offsets = []
    for await (const { offset } of scene.client.read({ ...PLACE, from: 0, until: 'end' })) offsets.push(offset)
    expect(offsets).toHaveLength(12)
  }),
)

it('keeps the offsets of an idle partition from expiring just after the promotion', () =>
  play(
    { target: { 'offsets.retention.check.interval.ms': '1000' } },
    async ({ target, links, link, settle, commit, committed }) => {
      const skipHours = (hours: number) => target.node(1).node.time.jump(hours * 3_600_000)
      await commit(4)
      await link()
      await settle()
      skipHours(167)
      await links.promote('old')
      skipHours(2)
      await settle()
      expect(await committed()).toBe(4)
    },
  ))

it("copies no new topic before the source's denials for it", () =>
  play(
    { source: { ...AUTHORIZER, ...WITH_LOGIN }, target: AUTHORIZER },
    async ({ old, client, link, settle, write, writeFile }) => {
      const all = {
        resourceType: 'topic',
        resourceName: '*',
        principal: 'User:*',
        operation: 'all',
        permission: 'allow',
      } as const
      const listing = { ...all, resourceType: 'cluster', resourceName: 'kafka-cluster' } as const
      await old.admin.acls.create([
        all,
        listing,
        { ...all, resourceName: 'pay', principal: 'User:bo', permission: 'deny' },
      ])
      await writeFile(LOGIN('link-secret'))
      await link({ source: 'source:9094', topicPattern: '.*', syncsAcls: true })
      await old.admin.acls.delete([listing])
      await write(old, 'pay')
      const { topics, problems } = await settle()
      expect(topics).toMatchObject([{ name: 'orders' }])
      expect(problems.join()).toContain('new topics wait for their ACLs')
      await old.admin.acls.create([listing])
      expect((await settle()).topics).toHaveLength(2)
      expect(await client.admin.acls.list({ permission: 'deny' })).toHaveLength(1)
    },
  ))
