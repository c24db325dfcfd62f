// @ts-nocheck
import { BALANCER_STATE, ConfigResourceType, configKey } from '@ottla/metadata'
import { expect, it } from 'vitest'
import { describeCluster } from './saved-metadata.ts'

const topicOf = (name) => [name, { name, id: name, partitions: [{ replicas: [1, 2, 3], removingReplicas: [3] }, {}] }]
const settingsAt = (type, name, settings) => [
  configKey(ConfigResourceType[type], name),
  new Map(Object.entries(settings)),
]
const PASSWORD = 'listener.name.a.ssl.key.password'
const cluster = {
  topicsByName: new Map(
    ['orders', '_schemas', 'connect-configs', '__consumer_offsets', '__remote_log_metadata'].map(topicOf),
  ),
  configs: new Map([
    settingsAt('TOPIC', 'orders', { 'retention.ms': '5', 'leader.replication.throttled.replicas': '*' }),
    settingsAt('BROKER', '', { 'log.retention.ms': '7', [PASSWORD]: 'secret' }),
    settingsAt('BROKER', '1', { 'num.io.threads': '2' }),
    settingsAt('GROUP', 'g', { a: '1' }),
    settingsAt('CLIENT_METRICS', 'm', { b: '2' }),
    [BALANCER_STATE.key, new Map([['c', '3']])],
  ]),
  scramCredentials: new Map([[1, { name: 'ann', salt: [1], storedKey: [2], serverKey: [3] }]]),
  delegationTokens: new Map([[1, {}]]),
  acls: new Map([[1, { principal: 'User:ann' }]]),
  clientQuotas: new Map([
    [1, { entity: [{ type: 'user', name: null }], quotas: new Map([['producer_byte_rate', 9]]) }],
  ]),
}

it.each([true, false])(
  'saves what a new cluster needs, and names what it omits (with secrets: %s)',
  (includesSecrets) => {
    const secrets = [
      'the secrets in connect-configs',
      `the setting ${PASSWORD} of all brokers`,
      'the password of the user ann',
    ]
    const { omitted, ...saved } = describeCluster(cluster, {
      clusterId: 'c',
      includesSecrets,
      config: { remoteLogSnapshotTopics: ['_schemas', 'connect-configs'] },
    })
    expect(new Set(omitted)).toEqual(
      new Set(['the setting num.io.threads of broker 1', 'the delegation tokens', ...(includesSecrets ? [] : secrets)]),
    )
    expect(saved).toEqual({
      clusterId: 'c',
      offsetsPartitions: 2,
      topics: [
        ['orders', false, { 'retention.ms': '5' }],
        ['_schemas', true, {}],
        ['connect-configs', includesSecrets, {}],
      ].map(([name, hasRecords, configs]) => ({
        name,
        id: name,
        partitions: 2,
        replicationFactor: 2,
        hasRecords,
        configs,
      })),
      settings: [
        {
          resource: { type: 'broker', name: '' },
          configs: { 'log.retention.ms': '7', ...(includesSecrets && { [PASSWORD]: 'secret' }) },
        },
        { resource: { type: 'group', name: 'g' }, configs: { a: '1' } },
        { resource: { type: 'client-metrics', name: 'm' }, configs: { b: '2' } },
      ],
      acls: [{ principal: 'User:ann' }],
      quotas: [{ entity: { user: null }, values: { producer_byte_rate: 9 } }],
      users: includesSecrets ? [{ name: 'ann', salt: 'AQ==', storedKey: 'Ag==', serverKey: 'Aw==' }] : [],
    })
  },
)

it.each([{ auditLogDir: '/var/log/ottla' }, { auditLogTopic: '__audit_log' }])('names the audit log in %o', (audit) => {
  const config = { remoteLogSnapshotTopics: [], ...audit }
  expect(describeCluster(cluster, { clusterId: 'c', includesSecrets: true, config }).omitted).toContain('the audit log')
})
