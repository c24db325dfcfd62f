import type { Admin } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { describe, expect, it } from 'vitest'
import { type AskedAdmin, describeMarkerRisk, obstaclesOf } from './obstacles.ts'

const levels = new Map([
  ['metadata.version', 30],
  ['share.version', 1],
])

/** Returns a fake admin client for a cluster with these properties. */
function cluster({
  features = [['metadata.version', 30]],
  tiered = [],
  isr = [1, 2],
  broker = { listeners: 'CLIENTS://:9092', 'listener.security.protocol.map': 'CLIENTS:PLAINTEXT' },
}: {
  features?: [name: string, level: number][]
  tiered?: string[]
  isr?: number[]
  broker?: Record<string, string>
}): AskedAdmin {
  const settings = (values: Record<string, string>) =>
    Object.entries(values).map(([name, value]) => ({ name, value }) as never)
  return {
    features: {
      describe: async () => ({
        epoch: 1,
        features: features.map(([name, finalized]) => ({ name, finalized, minSupported: 0, maxSupported: finalized })),
      }),
    },
    topics: {
      list: async () => ['orders', 'archive'].map((name) => ({ name }) as never),
      describe: async (topics) =>
        topics.map((topic) => {
          const partition = { partition: 0, replicas: [1, 2], isr: topic === 'orders' ? isr : [1, 2] }
          return { topic, error: undefined, partitions: [partition] } as never
        }),
    },
    configs: {
      resources: async () => [],
      describe: async (resources: Parameters<Admin['configs']['describe']>[0]) =>
        resources.map((resource) => ({
          resource,
          error: undefined,
          settings:
            resource.type === 'topic'
              ? settings({ 'remote.storage.enable': `${tiered.includes(resource.name)}` })
              : settings(broker),
        })),
    },
    acls: { list: () => Promise.reject(new KafkaError('SECURITY_DISABLED')) },
    quotas: { list: async () => [] },
    cluster: { describe: async () => ({ brokers: [{ id: 4 }] }) as never },
  }
}

const found = async (options: Parameters<typeof cluster>[0]) =>
  (await obstaclesOf(cluster(options), levels)).map(({ what, name }) => `${what} ${name}`)

describe('migration obstacles', () => {
  it('finds none if the cluster uses only supported features', async () => {
    expect(await found({ features: [['share.version', 1]], broker: { listeners: 'PLAINTEXT://:9092' } })).toEqual([])
  })

  it('reports the ACLs and quotas of a later Kafka', async () => {
    const acl = {
      principal: 'User:ann',
      host: '*',
      permission: 'deny',
      operation: 'read',
      resourceType: 'topic',
      resourceName: 'unknown',
      patternType: 'literal',
    } as const
    const admin: AskedAdmin = {
      ...cluster({}),
      acls: { list: async () => [acl, { ...acl, resourceName: 'a.*', patternType: 'unknown' }] },
      quotas: { list: async () => [{ entity: { user: 'ann' }, values: { producer_byte_rate: 1, warp_rate: 5 } }] },
    }
    expect(await obstaclesOf(admin, levels)).toMatchObject([
      { what: 'ACL', name: 'a.*' },
      { what: 'quota', name: 'warp_rate' },
    ])
  })

  it('names a resource whose settings it may not read', async () => {
    const admin = cluster({})
    const resource = { type: 'group', name: 'payroll' } as const
    const error = new KafkaError('GROUP_AUTHORIZATION_FAILED')
    const configs: AskedAdmin['configs'] = {
      resources: async () => [resource],
      describe: async (asked) => (asked[0] === resource ? [{ resource, error }] : admin.configs.describe(asked)),
    }
    expect(await obstaclesOf({ ...admin, configs }, levels)).toMatchObject([{ what: 'group', name: 'payroll' }])
  })

  it('points to the other command for a cluster with ZooKeeper', async () => {
    const broker = { 'zookeeper.connect': 'zk:2181' }
    const [obstacle] = await obstaclesOf(cluster({ broker }), levels)
    expect(obstacle?.why).toContain('ottla migrate from-zookeeper')
    expect(await found({ broker: { ...broker, 'process.roles': 'broker' } })).not.toContain('cluster with ZooKeeper')
  })

  it('accepts tiered topics only in a store that Ottla can read', async () => {
    const CLASS = 'remote.log.storage.manager.class.name'
    const aiven = { [CLASS]: 'io.aiven.kafka.tieredstorage.RemoteStorageManager' }
    const countWith = async (broker: Record<string, string>) => (await found({ tiered: ['archive'], broker })).length
    expect(await countWith({ ...aiven, 'rsm.config.storage.s3.bucket.name': '' })).toBe(0)
    expect(await countWith({ 'remote.log.storage.url': 's3://cold' })).toBe(0)
    expect(await countWith({ [CLASS]: 'com.example.Store' })).toBe(1)
    expect(await countWith({ ...aiven, 'rsm.config.iceberg.catalog.class': '' })).toBe(1)
    expect(await countWith({ ...aiven, 'rsm.config.storage.gcs.bucket.name': '' })).toBe(1)
    expect(await countWith({ ...aiven, 'remote.log.metadata.manager.class.name': 'com.example.Sql' })).toBe(1)
  })

  it('reports tiered topics, feature levels, and Java classes in security settings', async () => {
    expect(await found({ tiered: ['archive'] })).toEqual(['tiered topic archive'])
    expect(
      await found({
        features: [
          ['metadata.version', 31],
          ['new.version', 1],
        ],
      }),
    ).toEqual(['feature metadata.version', 'feature new.version'])
    expect(await found({ isr: [2] })).toEqual(['partition orders-0'])
    const broker = {
      listeners: 'INSIDE://:9092, SSL://:9093,PLAINTEXT://:9094',
      'listener.security.protocol.map': 'INSIDE:SASL_PLAINTEXT,SSL:SSL,PLAINTEXT:PLAINTEXT',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    }
    expect(await found({ broker })).toEqual([])
    const foreign = {
      'authorizer.class.name': 'a.Ranger',
      'listener.name.inside.plain.sasl.server.callback.handler.class': 'a.Ldap',
    }
    expect(await found({ broker: { ...broker, ...foreign } })).toEqual(
      Object.keys(foreign).map((name) => `setting ${name}`),
    )
  })
})

it('reports the settings and values of a later Kafka, but not its defaults or those of plug-ins', async () => {
  const stored: Record<string, [name: string, value: string | null, source: string][]> = {
    topic: [
      ['warp.factor', '9', 'topic'],
      ['compression.type', 'brotli', 'topic'],
      ['warp.core', '1', 'default'],
      ['remote.copy.lag.ms', '5', 'topic'],
    ],
    group: [['share.warp.enable', 'true', 'group']],
    broker: [
      ['log.warp.factor', '9', 'dynamic-default-broker'],
      ['reporter.url', null, 'static-broker'],
    ],
  }
  const configs: AskedAdmin['configs'] = {
    resources: async () => (['topic', 'group', 'broker'] as const).map((type) => ({ type, name: '4' })),
    describe: async (resources) =>
      resources.map((resource) => ({
        resource,
        error: undefined,
        settings: stored[resource.type]!.map(([name, value, source]) => ({ name, value, source }) as never),
      })),
  }
  const obstacles = await obstaclesOf({ ...cluster({}), configs }, levels)
  expect(obstacles.map(({ name }) => name)).toEqual([
    'warp.factor',
    'compression.type',
    'share.warp.enable',
    'log.warp.factor',
  ])
})

it('warns of lost markers only with transactions and a single replica', () => {
  const topicOf = (name: string, ...replicas: number[]) => ({ name, partitions: [{ replicas }] })
  const [orders, state] = [topicOf('orders', 1), topicOf('__transaction_state', 1, 2, 3)]
  expect([[orders], [state], [orders, state]].map(describeMarkerRisk)).toEqual([
    undefined,
    undefined,
    expect.stringMatching(/orders.*KAFKA-20734/),
  ])
})
