// @module-tag slow
import { SimulatedBroker } from '@ottla/broker/testing'
import { type Client, type ConsumedRecord, connect, succeeded } from '@ottla/client'
import type { Properties } from '@ottla/connect'
import { defineLogger } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { updateFeaturesApi } from '@ottla/protocol/messages'
import { expect, test } from 'vitest'
import { translatedOffsets } from '../checkpoint/translated-offsets.ts'
import { decodeCheckpoint, decodeHeartbeat, encodeCheckpoint, encodeOffsetSync } from '../records.ts'
import { type RunningMirrorMaker, startMirrorMaker } from './mirror-maker.ts'

interface Clusters {
  readonly world: World
  readonly a: Client
  readonly b: Client
  readonly source: SimulatedBroker
  start(node: string, settings?: Properties): Promise<RunningMirrorMaker>
  eventually(check: () => unknown): Promise<void>
}

const each = (names: readonly string[], suffix: string, value: string) =>
  Object.fromEntries(names.map((name) => [`${name}${suffix}`, value]))

const file = {
  clusters: 'a, b',
  'a.bootstrap.servers': 'a:9092',
  'b.bootstrap.servers': 'b:9092',
  'a->b.enabled': 'true',
  'emit.heartbeats.enabled': 'false',
  ...each(['', 'checkpoints.topic.', 'heartbeats.topic.', 'offset-syncs.topic.'], 'replication.factor', '1'),
  ...each(['config', 'offset', 'status'], '.storage.replication.factor', '1'),
  ...each(['offset', 'status'], '.storage.partitions', '1'),
  ...each(['refresh.topics', 'refresh.groups', 'sync.topic.configs', 'sync.topic.acls'], '.interval.seconds', '2'),
  ...each(['emit.checkpoints', 'sync.group.offsets'], '.interval.seconds', '1'),
  'b.scheduled.rebalance.max.delay.ms': '0',
}

async function twoClusters(
  scenario: (clusters: Clusters) => Promise<void>,
  more: Record<string, string> = {},
  target: { features?: ReadonlyMap<string, number> } = {},
): Promise<void> {
  const world = new World(1)
  const settings = {
    'group.initial.rebalance.delay.ms': '0',
    ...each(['offsets.topic', 'transaction.state.log'], '.num.partitions', '1'),
    ...more,
  }
  const brokers = await Promise.all(
    ['a', 'b'].map((name) => SimulatedBroker.prepare(world, { name, settings, ...(name === 'b' && target) })),
  )
  const start: Clusters['start'] = (name, given) => {
    const node = world.node(name)
    return startMirrorMaker({
      platform: node.isRunning ? node.platform : node.restart(),
      properties: { ...file, ...given },
    })
  }
  const eventually = async (check: () => unknown, triesLeft = 300): Promise<void> => {
    try {
      await check()
    } catch (error) {
      if (triesLeft === 0) throw error
      await world.sleep(500)
      await eventually(check, triesLeft - 1)
    }
  }
  const clientOf = (name: string) =>
    connect({ bootstrapServers: `${name}:9092`, platform: world.node('test').platform, openTelemetry: false })
  await world.run(async () => {
    for (const broker of brokers) await broker.start()
    await scenario({ world, a: await clientOf('a'), b: await clientOf('b'), source: brokers[0]!, start, eventually })
  })
}

async function read(client: Client, topic: string, { partition = 0, from = 0 } = {}): Promise<ConsumedRecord[]> {
  expect(await topicsOf(client)).toContain(topic)
  const records: ConsumedRecord[] = []
  for await (const record of client.read({ topic, partition, from, until: 'end', isolation: 'read-committed' }))
    records.push(record)
  return records
}

const topicsOf = async ({ admin }: Client) => (await admin.listTopics()).map(({ name }) => name)
const numbersIn = async (...args: Parameters<typeof read>) =>
  (await read(...args)).map(({ value }) => Number(Buffer.from(value!)))
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index)
const write = (client: Client, topic: string, from: number, to: number, partition = 0) =>
  client.produce(
    topic,
    range(from, to).map((number) => ({ value: String(number), partition })),
  )

async function ownConfigs({ admin }: Client, name: string) {
  const [described] = succeeded(await admin.configs.describe([{ type: 'topic', name }]))
  return Object.fromEntries(
    described!.settings.filter(({ source }) => source === 'topic').map((one) => [one.name, one.value]),
  )
}

test('copies a record of 3 MB that both topics allow, and says what to change if the target does not', () =>
  twoClusters(async ({ a, b, start, eventually }) => {
    await a.admin.createTopic({ name: 'videos', configs: { 'max.message.bytes': '4000000' } })
    const producer = a.producer({ 'max.request.size': 4_000_000 })
    const value = new Uint8Array(3_000_000)
    await producer.send('videos', [{ value }])
    await start('one', { 'sync.topic.configs.enabled': 'false' })
    await eventually(async () => expect(await read(b, 'a.videos')).toHaveLength(1))
    const changes = [{ name: 'max.message.bytes', operation: 'set', value: '1000000' }] as const
    succeeded(await b.admin.configs.alter([{ resource: { type: 'topic', name: 'a.videos' }, changes }]))
    await producer.send('videos', [{ value }])
    await eventually(async () => {
      const statuses = (await read(b, 'mm2-status.a.internal')).map((record) => Buffer.from(record.value ?? []))
      expect(String(statuses)).toMatch(
        /videos.*offset.*Set max.message.bytes of the topic a.videos to at least 3000\d{3}/,
      )
    })
  }))

test('replicates records unchanged, and picks up new topics, partitions and configs', () =>
  twoClusters(async ({ world, a, b, start, eventually }) => {
    const configs = { 'retention.ms': '-1', 'segment.ms': '7000000', 'min.insync.replicas': '1' }
    await a.admin.createTopic({ name: 'orders', partitions: 2, configs })
    await a.admin.createTopic({ name: 'secret' })
    const headers = [
      { key: 'h', value: Uint8Array.of(0xff, 0) },
      { key: 'h', value: null },
    ]
    await a.produce('orders', [
      { key: Uint8Array.of(0xfe), value: new Uint8Array(), headers, timestampMs: 5, partition: 1 },
      { key: 'gone', value: null, partition: 1 },
    ])
    await start('one', { 'topics.blacklist': 'sec.*', 'tasks.max': '2' })
    const copied = (await read(a, 'orders', { partition: 1 })).map((record) => ({ ...record, topic: 'a.orders' }))
    await eventually(async () => expect(await read(b, 'a.orders', { partition: 1 })).toEqual(copied))
    expect(await ownConfigs(b, 'a.orders')).toEqual({ 'retention.ms': '-1', 'segment.ms': '7000000' })
    expect(world.node('one').platform.metrics.snapshot()).toContainEqual({
      name: 'kafka_connect_mirror_source_connector_record_count',
      labels: { source: 'a', target: 'b', topic: 'a.orders', partition: '1' },
      value: 2,
    })

    await a.admin.createPartitions('orders', 3)
    await a.admin.createTopic({ name: 'late' })
    await a.admin.alterConfigs({ type: 'topic', name: 'orders' }, [
      { name: 'segment.ms', operation: 'delete' },
      { name: 'retention.bytes', operation: 'set', value: '9000000' },
    ])
    await write(a, 'orders', 0, 3, 2)
    await write(a, 'late', 0, 2)
    await eventually(async () => {
      expect(await numbersIn(b, 'a.late')).toEqual([0, 1])
      expect(await numbersIn(b, 'a.orders', { partition: 2 })).toEqual([0, 1, 2])
      expect(await ownConfigs(b, 'a.orders')).toEqual({ 'retention.ms': '-1', 'retention.bytes': '9000000' })
    })
    expect(await read(b, 'a.orders', { partition: 1 })).toEqual(copied)
    expect((await topicsOf(b)).filter((topic) => topic.startsWith('a.'))).toEqual([
      'a.checkpoints.internal',
      'a.late',
      'a.orders',
    ])
  }))

test.each(['false', 'true'])('replicates the heartbeats of new clusters without a refresh (b->a.enabled=%s)', (back) =>
  twoClusters(async ({ b, start, eventually }) => {
    await start('one', { 'b->a.enabled': back, 'emit.heartbeats.enabled': 'true', 'refresh.topics.enabled': 'false' })
    await eventually(async () => expect(await read(b, 'a.heartbeats')).not.toEqual([]))
  }),
)

test('replicates records although the source cannot get its topic for heartbeats', () =>
  twoClusters(async ({ a, b, start, eventually }) => {
    await a.admin.createTopic({ name: 't' })
    await write(a, 't', 0, 3)
    await start('one', { 'emit.heartbeats.enabled': 'true', 'b->a.heartbeats.topic.replication.factor': '3' })
    await eventually(async () => expect(await numbersIn(b, 'a.t')).toEqual([0, 1, 2]))
  }))

test('bidirectional replication creates no cycles, and replicates heartbeats', () =>
  twoClusters(async ({ world, a, b, start, eventually }) => {
    for (const client of [a, b]) await client.admin.createTopic({ name: 't' })
    await start('one', { 'b->a.enabled': 'true', 'emit.heartbeats.enabled': 'true', topics: '.*t' })
    await eventually(async () =>
      expect(decodeHeartbeat((await read(b, 'a.heartbeats'))[0]!)).toMatchObject({
        sourceAlias: 'b',
        targetAlias: 'a',
      }),
    )
    await world.sleep(6_000)
    expect((await topicsOf(a)).filter((topic) => !/internal$|^__/.test(topic))).toEqual([
      'b.heartbeats',
      'b.t',
      'heartbeats',
      't',
    ])
  }))

test.each(['source', 'target'])(
  'groups continue in the target without a gap, with offset syncs in the %s',
  (location) =>
    twoClusters(async ({ world, a, b, start, eventually }) => {
      await a.admin.createTopic({ name: 't' })
      await write(a, 't', 0, 1000)
      await a.admin.topics.deleteRecords([{ topic: 't', partition: 0, offset: 300 }])
      const commit = (client: Client, groupId: string, offset: number, topic = 't') =>
        client.admin.groups.commit(groupId, [{ topic, partition: 0, offset, metadata: 'm' }])
      const odd = ['late, $', '{x:y}%'].join('')
      const positions = { done: 1000, [odd]: 750, ahead: 400, busy: 1000, 'console-consumer-1': 1000 }
      for (const [groupId, offset] of Object.entries(positions)) await commit(a, groupId, offset)
      await b.admin.createTopic({ name: 'a.t' })
      await commit(b, 'ahead', 650, 'a.t')
      const member = b.consumer({ groupId: 'busy', topics: ['a.t'], enableAutoCommit: false })
      await member.poll({ timeoutMs: 2_000 })
      const settings = { 'sync.group.offsets.enabled': 'true', 'offset-syncs.topic.location': location }
      const first = await start('one', settings)
      const inTarget = async (groupId: string) => (await b.admin.groups.committed(groupId))[0]?.offset
      await eventually(async () => expect(await inTarget('done')).toBe(700))
      expect((await numbersIn(b, 'a.t', { from: (await inTarget(odd))! }))[0]).toBe(705)
      expect(await Promise.all(['ahead', 'busy', 'console-consumer-1'].map(inTarget))).toEqual([
        650,
        undefined,
        undefined,
      ])
      await member.close()
      await eventually(async () => expect(await inTarget('busy')).toBe(700))

      await first.stop()
      const checkpointCount = (await read(b, 'a.checkpoints.internal')).length
      const [holder, other] = location === 'source' ? [a, 'b'] : [b, 'a']
      await holder.produce(`mm2-offset-syncs.${other}.internal`, [{ key: 'junk', value: null }])
      await start('one', settings)
      await world.sleep(5_000)
      expect(await read(b, 'a.checkpoints.internal')).toHaveLength(checkpointCount)
      await commit(a, 'done', 300)
      await eventually(async () =>
        expect(await translatedOffsets(b, { sourceAlias: 'a', groupId: 'done' })).toEqual([
          { topic: 'a.t', partition: 0, offset: 0, metadata: 'm' },
        ]),
      )
      expect(await inTarget('done')).toBe(700)
    }),
)

test.each([
  ['at least once', {}],
  [
    'exactly once',
    {
      'b.exactly.once.source.support': 'enabled',
      'a.consumer.isolation.level': 'read_committed',
      'exactly.once.support': 'requested',
    },
  ],
])('%s: a killed node and an outage of the source lose no record', (mode, given) =>
  twoClusters(async ({ world, a, b, source, start, eventually }) => {
    await a.admin.createTopic({ name: 't', partitions: 2 })
    const settings = { ...given, 'tasks.max': '2', 'replication.policy.class': 'IdentityReplicationPolicy' }
    const writeBoth = (from: number) =>
      Promise.all([0, 1].map((partition) => write(a, 't', from, from + 100, partition)))
    await Promise.all([start('one', settings), start('two', settings), writeBoth(0)])
    await eventually(async () => expect(await numbersIn(b, 't')).toHaveLength(100))
    await writeBoth(100)
    world.node('one').kill()
    await source.stop()
    await world.sleep(15_000)
    await source.start()
    await writeBoth(200)
    for (const partition of [0, 1]) {
      await eventually(async () => {
        const numbers = await numbersIn(b, 't', { partition })
        expect(mode === 'exactly once' ? numbers : [...new Set(numbers)]).toEqual(range(0, 300))
      })
    }
  }),
)

test('a deleted source topic blocks no other topic, and is copied from the start when recreated', () =>
  twoClusters(async ({ world, a, b, start, eventually }) => {
    for (const name of ['gone', 't']) await a.admin.createTopic({ name })
    await write(a, 'gone', 0, 5)
    const mirror = await start('one', { 'refresh.topics.enabled': 'false' })
    await eventually(async () => expect(await numbersIn(b, 'a.gone')).toEqual(range(0, 5)))
    await a.admin.deleteTopics(['gone'])
    await world.sleep(10_000)
    await write(a, 't', 0, 2)
    await eventually(async () => expect(await numbersIn(b, 'a.t')).toEqual([0, 1]))
    await a.admin.createTopic({ name: 'gone' })
    await write(a, 'gone', 5, 7)
    await eventually(async () => expect(await numbersIn(b, 'a.gone')).toEqual(range(0, 7)))
    await mirror.stop()
    await a.admin.deleteTopics(['gone'])
    await a.admin.createTopic({ name: 'gone' })
    await write(a, 'gone', 7, 12)
    await start('one')
    await eventually(async () => expect(await numbersIn(b, 'a.gone')).toEqual(range(0, 12)))
  }))

const withAuthorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

test('replicates ACLs except write permissions', () =>
  twoClusters(async ({ a, b, start, eventually }) => {
    const rule = (
      principal: string,
      permission: 'allow' | 'deny',
      operation: 'all' | 'read' | 'write',
      resourceName = 't',
    ) => ({ resourceType: 'topic', resourceName, principal: `User:${principal}`, permission, operation }) as const
    succeeded(
      await a.admin.acls.create([
        rule('1', 'allow', 'all'),
        rule('2', 'allow', 'write'),
        rule('3', 'deny', 'all'),
        rule('4', 'allow', 'read', '__t'),
      ]),
    )
    await start('one')
    await eventually(async () =>
      expect(await b.admin.acls.list()).toMatchObject([
        rule('1', 'allow', 'read', 'a.t'),
        rule('3', 'deny', 'all', 'a.t'),
      ]),
    )
  }, withAuthorizer))

test('allows nothing on a topic until the target enforces the address range that its ACLs deny', () =>
  twoClusters(
    async ({ a, b, start, eventually }) => {
      const rule = { resourceType: 'topic', principal: 'User:ann', operation: 'read', permission: 'allow' } as const
      succeeded(
        await a.admin.acls.create([
          { ...rule, resourceName: 'open' },
          { ...rule, resourceName: 'limited' },
          { ...rule, resourceName: 'limited', permission: 'deny', host: '10.0.0.0/8' },
        ]),
      )
      const copied = async () => (await b.admin.acls.list()).map(({ resourceName }) => resourceName)
      await start('one')
      await eventually(async () => expect(await copied()).toContain('a.open'))
      expect(await copied()).toEqual(['a.open'])
      await b.send(updateFeaturesApi, {
        featureUpdates: [{ feature: 'metadata.version', maxVersionLevel: 32, upgradeType: 1 }],
      })
      await eventually(async () => expect(await copied()).toHaveLength(3))
    },
    withAuthorizer,
    { features: new Map([['metadata.version', 31]]) },
  ))

test('a topic that the target rejects blocks no other topic, and the status explains why none is copied', () =>
  twoClusters(async ({ a, b, start, eventually }) => {
    for (const name of ['t', 'x'.repeat(249)]) {
      await a.admin.createTopic({ name })
      await write(a, name, 0, 2)
    }
    const mirror = await start('one', { 'replication.factor': '2' })
    await eventually(() =>
      expect(mirror.flows[0]!.statuses()[0]?.connector.trace).toContain(
        'its copy cannot be created with replication.factor=2',
      ),
    )
    await mirror.stop()
    await start('one')
    await eventually(async () => expect(await numbersIn(b, 'a.t')).toEqual([0, 1]))
  }))

test('fails to start with invalid connector settings', () =>
  twoClusters(async ({ start }) => {
    await expect(start('one', { topics: '(' })).rejects.toThrow(/^a->b: topics is .*not a valid pattern/)
    await expect(start('one', { 'replication.policy.class': 'com.example.Own' })).rejects.toThrow(
      'IdentityReplicationPolicy',
    )
    await expect(
      start('one', { 'sync.group.offsets.enabled': 'true', 'emit.offset-syncs.enabled': 'false' }),
    ).rejects.toThrow('needs emit.offset-syncs.enabled=true')
  }))

test('KAFKA-9914: a topic that has passed the source before is replicated only if its copy exists', () =>
  twoClusters(async ({ world, a, b, eventually }) => {
    // Another MirrorMaker, which calls the target `backup`, has copied `a.orders` back.
    for (const name of ['orders', 'backup.a.orders', 'a.local']) await a.admin.createTopic({ name })
    await b.admin.createTopic({ name: 'a.a.local' })
    await write(a, 'a.local', 0, 1)
    const warnings: unknown[] = []
    const logger = defineLogger({
      isEnabled: (level) => level === 'warn',
      write: (level, fields) => void warnings.push({ level, ...fields }),
    })
    await startMirrorMaker({ platform: { ...world.node('one').platform, logger }, properties: file })
    await eventually(async () => expect(await numbersIn(b, 'a.a.local')).toEqual([0]))
    expect((await topicsOf(b)).filter((name) => name.endsWith('orders'))).toEqual(['a.orders'])
    const copy = 'a.backup.a.orders'
    expect(warnings).toContainEqual(expect.objectContaining({ level: 'warn', topic: 'backup.a.orders', copy }))
    await write(a, 'backup.a.orders', 0, 1)
    await b.admin.createTopic({ name: copy })
    await eventually(async () => expect(await numbersIn(b, copy)).toEqual([0]))
  }))

test.each([
  ['whole', 0],
  ['compacted', -1],
])('continues its checkpoints from %s internal topics', (_kind, first) =>
  twoClusters(async ({ world, a, b, start, eventually }) => {
    const [syncs, checkpoints] = ['mm2-offset-syncs.b.internal', 'a.checkpoints.internal']
    const at = (topic: string, upstreamOffset: number) => ({
      topic,
      partition: 0,
      upstreamOffset,
      downstreamOffset: upstreamOffset + 1000,
    })
    const commit = (offset: number) => a.admin.groups.setOffsets('billing', [{ topic: 'orders', partition: 0, offset }])
    for (const name of ['orders', syncs]) await a.admin.createTopic({ name })
    for (const name of ['a.orders', checkpoints]) await b.admin.createTopic({ name })
    await write(b, 'a.orders', 0, 1201)
    await a.produce(
      syncs,
      [0, 100, 200].slice(first).map((offset) => encodeOffsetSync(at('orders', offset))),
    )
    // The group was rewound once, so its last checkpoint is not its largest.
    const earlier = [50, 250, 150].slice(first)
    await b.produce(
      checkpoints,
      earlier.map((offset) => encodeCheckpoint({ ...at('a.orders', offset), groupId: 'billing', metadata: '' })),
    )
    await commit(160)
    await start('one', { 'sync.group.offsets.enabled': 'true' })
    const expectSynced = (offset: number) =>
      eventually(async () => expect(await b.admin.groups.committed('billing')).toMatchObject([{ offset }]))
    await expectSynced(1150)
    await world.sleep(2000)
    await commit(210)
    await expectSynced(1201)
    expect((await read(b, checkpoints, { from: earlier.length })).map(decodeCheckpoint)).toMatchObject([
      { upstreamOffset: 210, downstreamOffset: 1201 },
    ])
  }),
)

test('a group skips no record after its remote topic is deleted, as at the end of a drill', () =>
  twoClusters(async ({ world, a, b, start, eventually }) => {
    const inTarget = async () => (await b.admin.groups.committed('billing'))[0]?.offset
    await write(a, 't', 0, 50)
    await a.admin.groups.commit('billing', [{ topic: 't', partition: 0, offset: 50 }])
    await start('one', { 'sync.group.offsets.enabled': 'true' })
    await eventually(async () => expect(await inTarget()).toBe(50))
    await b.admin.deleteTopics(['a.t'])
    await world.sleep(6_000)
    expect.soft(await inTarget()).toBeUndefined()
    await write(a, 't', 50, 120)
    await eventually(async () => expect(await numbersIn(b, 'a.t')).toEqual(range(50, 120)))
    await world.sleep(3_000)
    expect(await inTarget()).toBe(0)
    expect(await translatedOffsets(b, { sourceAlias: 'a', groupId: 'billing' })).toMatchObject([{ offset: 0 }])
  }))

test.each([
  ['DefaultReplicationPolicy', 'hr-pay', 'literal a.hr-pay', 'literal a.hr-pay'],
  ['IdentityReplicationPolicy', '*', 'prefixed hr-', 'literal *'],
])('%s: a permission for %s keeps the prefixed and wildcard denials that limit it', (policy, resourceName, ann, bo) =>
  twoClusters(async ({ a, b, start, eventually }) => {
    const rule = { resourceType: 'topic', operation: 'all', permission: 'deny' } as const
    succeeded(
      await a.admin.acls.create([
        { ...rule, resourceName, principal: 'User:*', permission: 'allow' },
        { ...rule, resourceName: 'hr-', patternType: 'prefixed', principal: 'User:ann' },
        { ...rule, resourceName: 'hr-', patternType: 'prefixed', principal: 'User:*', operation: 'write' },
        { ...rule, resourceName: '*', principal: 'User:bo' },
      ]),
    )
    await start('one', { 'replication.policy.class': policy })
    await eventually(async () => expect(await b.admin.acls.list()).not.toEqual([]))
    const denials = await b.admin.acls.list({ permission: 'deny', operation: 'read' })
    expect(denials.map((acl) => `${acl.principal} ${acl.patternType} ${acl.resourceName}`).sort()).toEqual([
      `User:ann ${ann}`,
      `User:bo ${bo}`,
    ])
  }, withAuthorizer),
)

test('warns of a remote topic that keeps fewer records, and of a group without a checkpoint', () =>
  twoClusters(
    async ({ world, a, b }) => {
      await write(a, 't', 0, 5)
      await a.admin.groups.commit('billing', [{ topic: 't', partition: 0, offset: 1 }])
      await a.admin.topics.deleteRecords([{ topic: 't', partition: 0, offset: 2 }])
      await b.admin.createTopic({ name: 'a.t', configs: { 'retention.ms': '60000' } })
      const warnings: unknown[] = []
      const logger = defineLogger({
        isEnabled: (level) => level === 'warn',
        write: (_level, fields) => void warnings.push(fields),
      })
      await startMirrorMaker({ platform: { ...world.node('one').platform, logger }, properties: file })
      await world.sleep(10_000)
      for (const fields of [
        { config: 'retention.ms', source: '-1', target: '60000' },
        { groupId: 'billing', offset: 1 },
      ])
        expect.soft(warnings).toContainEqual(expect.objectContaining(fields))
    },
    { 'log.retention.ms': '-1' },
  ))

test.each([true, false])(
  'follows a revocation with sync.topic.acls.remove.revoked=%s, also across a restart',
  (removes) =>
    twoClusters(async ({ world, a, b, eventually }) => {
      const acl = {
        resourceType: 'topic',
        resourceName: 't',
        principal: 'User:ann',
        operation: 'read',
        permission: 'allow',
      } as const
      await a.admin.createTopic({ name: 't' })
      const everybody = { ...acl, principal: 'User:*', operation: 'all' } as const
      succeeded(await a.admin.acls.create([acl, everybody]))
      succeeded(
        await b.admin.acls.create([
          { ...acl, resourceName: 'a.t', principal: 'User:local' },
          { ...everybody, resourceName: 'a.t' },
        ]),
      )
      const codes: unknown[] = []
      const logger = defineLogger({
        isEnabled: (level) => level === 'error',
        write: (_level, { code }) => void codes.push(code),
      })
      const properties = {
        ...file,
        'sync.topic.acls.interval.seconds': '1',
        'sync.topic.acls.remove.revoked': String(removes),
      }
      const start = () => startMirrorMaker({ platform: { ...world.node('one').platform, logger }, properties })
      const principals = async () =>
        (await b.admin.acls.list({ operation: 'read' })).map(({ principal }) => principal).sort()
      const first = await start()
      await eventually(async () => expect(await principals()).toEqual(['User:*', 'User:ann', 'User:local']))
      await first.stop()
      await a.admin.acls.delete([acl])
      await start()
      await eventually(async () =>
        expect([await principals(), codes]).toEqual(
          removes ? [['User:*', 'User:local'], []] : [['User:*', 'User:ann', 'User:local'], ['ACL_REVOKED']],
        ),
      )
    }, withAuthorizer),
)

test('warns once of a copied permission that the source has revoked', () =>
  twoClusters(async ({ world, a, b, eventually }) => {
    const acl = {
      resourceType: 'topic',
      resourceName: 't',
      principal: 'User:*',
      operation: 'read',
      permission: 'allow',
    } as const
    await a.admin.createTopic({ name: 't' })
    succeeded(await a.admin.acls.create([acl]))
    const warnings: unknown[] = []
    const logger = defineLogger({
      isEnabled: (level) => level === 'warn',
      write: (_level, fields) => void ('principal' in fields && warnings.push(fields)),
    })
    const properties = { ...file, 'sync.topic.acls.interval.seconds': '1' }
    await startMirrorMaker({ platform: { ...world.node('one').platform, logger }, properties })
    await eventually(async () => expect(await b.admin.acls.list()).toHaveLength(1))
    await world.sleep(3_000)
    expect(warnings).toEqual([])
    await a.admin.acls.delete([acl])
    await world.sleep(4_000)
    expect(warnings).toMatchObject([{ ...acl, resourceName: 'a.t' }])
  }, withAuthorizer))

test.each([
  ['a.orders', { 'ssl.truststore.location': '', 'b.sasl.mechanism': '', 'a.consumer.sasl.jaas.config': '' }],
  ['east.orders', { 'source.cluster.alias': 'east' }],
  ['orders', { 'source.cluster.alias': '', 'target.cluster.alias': '', 'replication.policy.separator': '' }],
])('copies records and group offsets to %s with %j', (topic, settings) =>
  twoClusters(async ({ a, b, start, eventually }) => {
    await write(a, 'orders', 0, 3)
    await a.admin.groups.commit('billing', [{ topic: 'orders', partition: 0, offset: 3 }])
    await start('one', { ...settings, 'sync.group.offsets.enabled': 'true' })
    await eventually(async () =>
      expect(await b.admin.groups.committed('billing')).toMatchObject([{ topic, offset: 3 }]),
    )
    expect(await numbersIn(b, topic)).toEqual(range(0, 3))
  }),
)

test('keeps the topics of a flow that has run without its alias, until it is told to apply that', () =>
  twoClusters(async ({ a, b, start, eventually }) => {
    const runs = [{ 'alias.override.enabled': 'false' }, {}, {}, { 'alias.override.enabled': 'true' }, {}]
    for (const [run, settings] of runs.entries()) {
      await write(a, 'orders', run, run + 1)
      const node = await start(`node${run}`, { 'source.cluster.alias': 'east', ...settings })
      await eventually(async () =>
        expect(await numbersIn(b, run < 3 ? 'a.orders' : 'east.orders')).toEqual(range(0, run + 1)),
      )
      expect((await topicsOf(b)).includes('east.orders')).toBe(run >= 3)
      await node.stop()
    }
  }))
