import { type Client, type ConfigResource, connect, type DelegationToken, succeeded } from '@ottla/client'
import { until } from '../cluster/broker-cluster.ts'
import { viewProducers, viewTopicConfigs } from '../view/cluster-view.ts'
import { viewPartition } from '../view/partition-view.ts'
import { lineOf } from '../view/plain-record.ts'
import { BROKER_IDS, PLAIN_MODULE } from './old-cluster.ts'

/** The replicas of each partition, by topic. */
export const assignments: Readonly<Record<string, number[][]>> = {
  'shop.orders.v1': [
    [1, 2, 3],
    [2, 3, 1],
    [3, 1, 2],
  ],
  payments: [[3, 2, 1]],
  'old_format-2016': [[2, 1]],
  moving: [[1, 2]],
  'only-on-3': [[3]],
  doomed: [[1, 3]],
}

const SCRAM_USERS = ['ann', 'svc/etl@EXAMPLE.COM', 'zoe smith+1*%']
const GROUP = 'billing/eu'

export function logIn(bootstrap: string, mechanism: string, username: string, password: string, more = '') {
  const module =
    mechanism === 'PLAIN' ? PLAIN_MODULE : 'org.apache.kafka.common.security.scram.ScramLoginModule required'
  return connect({
    logger: false,
    retryTimeoutMs: 120_000,
    'bootstrap.servers': bootstrap,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': `${module} username="${username}" password="${password}" ${more};`,
  })
}

/** Creates topics, records, settings, users, ACLs and quotas, and returns a delegation token. */
export async function fill(client: Client): Promise<DelegationToken> {
  const { admin } = client
  const configs: Record<string, Record<string, string>> = {
    'shop.orders.v1': { 'retention.ms': '-1', 'min.insync.replicas': '2', 'compression.type': 'lz4' },
    payments: { 'cleanup.policy': 'compact,delete' },
    'old_format-2016': { 'message.format.version': '0.10.2', 'retention.ms': '-1' },
  }
  const topics = Object.entries(assignments).map(([name, assignment]) => ({
    name,
    assignment,
    configs: configs[name] ?? {},
  }))
  succeeded(await admin.topics.create(topics))
  for (const { name } of topics) await writeRecords(client, name, 'first')
  const producer = client.producer({ transactionalId: 'ledger' })
  for (const end of ['commit', 'abort', 'commit'] as const) {
    await producer.begin()
    await producer.send('payments', { key: end, value: '{"amount":"19.99"}' })
    await producer.sendOffsets([{ topic: 'shop.orders.v1', partition: 0, offset: end.length }], GROUP)
    await producer[end]()
  }
  await producer.close()

  const set = (name: string, settings: Record<string, string>) => ({
    resource: { type: 'broker', name } as const,
    changes: Object.entries(settings).map(([setting, value]) => ({ name: setting, operation: 'set' as const, value })),
  })
  // Kafka encrypts this setting in ZooKeeper, and applies it at the broker's next start.
  const jaas = `${PLAIN_MODULE} user_admin="admin-secret" user_late="late-secret";`
  const own = { 'listener.name.clients.plain.sasl.jaas.config': jaas, 'log.cleaner.backoff.ms': '20000' }
  succeeded(await admin.configs.alter([set('', { 'log.retention.ms': '1209600000' })]))
  for (const id of BROKER_IDS) succeeded(await admin.configs.alter([set(`${id}`, own)]))
  for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
    succeeded(await admin.scramUsers.set(SCRAM_USERS.map((user) => ({ user, mechanism, password: 'user-secret' }))))
  }
  const allow = { principal: 'User:ann', permission: 'allow' } as const
  succeeded(
    await admin.acls.create([
      { ...allow, resourceType: 'topic', resourceName: 'shop.', patternType: 'prefixed', operation: 'read' },
      { ...allow, resourceType: 'topic', resourceName: 'payments', operation: 'all' },
      { ...allow, resourceType: 'topic', resourceName: 'payments', operation: 'describe', permission: 'deny' },
      { ...allow, resourceType: 'group', resourceName: '*', operation: 'read', host: '10.0.0.7' },
      { ...allow, resourceType: 'cluster', resourceName: 'kafka-cluster', operation: 'idempotent-write' },
      {
        ...allow,
        resourceType: 'transactional-id',
        resourceName: 'ledger',
        operation: 'write',
        principal: 'User:CN=a b,O=c',
      },
    ]),
  )
  succeeded(
    await admin.quotas.alter([
      { entity: { user: null }, values: { producer_byte_rate: 50_000_000 } },
      { entity: { user: SCRAM_USERS[1]! }, values: { consumer_byte_rate: 2_000_000, request_percentage: 150.5 } },
      { entity: { user: 'ann', 'client-id': 'app/1 <default>' }, values: { producer_byte_rate: 1024 } },
      { entity: { user: 'ann', 'client-id': null }, values: { controller_mutation_rate: 5 } },
      { entity: { 'client-id': null }, values: { consumer_byte_rate: 90_000_000 } },
      { entity: { ip: '10.0.0.7' }, values: { connection_creation_rate: 10 } },
      { entity: { ip: null }, values: { connection_creation_rate: 1000 } },
    ]),
  )
  return admin.delegationTokens.create({ renewers: ['User:svc/etl@EXAMPLE.COM'] })
}

/** Writes to each partition of a topic. The records are older than the default retention if the topic keeps them. */
export async function writeRecords(client: Client, topic: string, round: string): Promise<void> {
  const isOldFormat = topic.startsWith('old')
  const producer = client.producer({ enableIdempotence: !isOldFormat })
  const age = isOldFormat || topic.startsWith('shop') ? { timestamp: Date.UTC(2016, 5, 1) } : {}
  const records = (assignments[topic] ?? [[]]).flatMap((_, partition) =>
    [1, 2, 3].map((index) => ({ partition, key: `${round}-${index}`, value: index === 2 ? null : 'größe', ...age })),
  )
  await producer.send(topic, records)
  await producer.close()
}

/** Describes the records, producers and settings of topics, by subject. */
export async function viewRecords(client: Client, topics: readonly string[]): Promise<Map<string, string[]>> {
  const view = new Map<string, string[]>()
  for (const topic of topics) {
    view.set(`${topic}: settings`, Object.entries(await viewTopicConfigs(client, topic)).map(String))
    for (const partition of (assignments[topic] ?? [[]]).keys()) {
      for (const isolation of ['read_uncommitted', 'read_committed'] as const) {
        const { start, end, records } = await viewPartition(client, topic, partition, isolation)
        view.set(`${topic}-${partition}: ${isolation}`, [`from ${start} to ${end}`, ...records.map(lineOf)])
      }
      if (topic !== 'payments') continue
      view.set(`${topic}-${partition}: producers`, asLines((await viewProducers(client, topic, partition)) ?? []))
    }
  }
  return view
}

/** Describes the state that belongs to the whole cluster, by subject. */
export async function viewCluster(client: Client): Promise<Map<string, string[]>> {
  const { admin } = client
  const sorted = (value: object) => Object.entries(value).sort()
  const resource: ConfigResource = { type: 'broker', name: '1' }
  const names = ['log.retention.ms', 'log.cleaner.backoff.ms']
  const [broker] = succeeded(await admin.configs.describe([resource], { names }))
  const users = succeeded(await admin.scramUsers.describe())
  const tokens = await admin.delegationTokens.list()
  const offsets = await admin.groups.committed(GROUP)
  return new Map([
    ['cluster id', [String((await admin.cluster.describe()).clusterId)]],
    ['ACLs', asLines(await admin.acls.list())],
    ['quotas', asLines((await admin.quotas.list()).map(({ entity, values }) => [sorted(entity), sorted(values)]))],
    ['users', asLines(users.flatMap(({ user, credentials }) => credentials.map((one) => [unescapeUser(user), one])))],
    ['tokens', asLines(tokens.map((token) => ({ ...token, hmac: [...token.hmac], requester: undefined })))],
    ['broker settings', asLines(broker!.settings.map(({ name, value, source }) => [name, value, source]))],
    ['group offsets', asLines(offsets.map(({ topic, partition, offset }) => [topic, partition, offset]))],
  ])
}

/** Logs in as each user and with the token, and checks that ann's ACLs are enforced. */
export async function findLoginProblems(bootstrap: string, token: DelegationToken): Promise<string[]> {
  const logins: [mechanism: string, user: string, password: string, more?: string][] = [
    ...SCRAM_USERS.map((user): [string, string, string] => ['SCRAM-SHA-256', user, 'user-secret']),
    ['SCRAM-SHA-512', 'ann', 'user-secret'],
    ['SCRAM-SHA-256', token.id, Buffer.from(token.hmac).toString('base64'), 'tokenauth=true'],
    ['PLAIN', 'late', 'late-secret'],
  ]
  const problems: string[] = []
  for (const login of logins) {
    try {
      await using client = await logIn(bootstrap, ...login)
      const visible = (await client.admin.topics.list()).map(({ name }) => name).join()
      if (login[1] === 'ann' && visible !== 'shop.orders.v1') problems.push(`ann sees the topics ${visible}`)
    } catch (error) {
      problems.push(`${login[1]} with ${login[0]}: ${error}`)
    }
  }
  return problems
}

/** Waits until three brokers serve, all replicas are in sync and no partition is being reassigned. */
export function settle({ admin }: Client): Promise<void> {
  const missing = async () => {
    if ((await admin.cluster.describe()).brokers.length < BROKER_IDS.length) return ['a broker is missing']
    const names = (await admin.topics.list()).map(({ name }) => name)
    const unsettled = succeeded(await admin.topics.describe(names)).filter(({ partitions }) =>
      partitions.some(({ leader, isr, replicas }) => leader < 0 || isr.length < replicas.length),
    )
    return [...unsettled, ...(await admin.partitions.moves())].map((one) => JSON.stringify(one))
  }
  return until('all replicas are in sync', missing, 90_000)
}

/** Kafka 2.8 lists users with the escaped names of their znodes. */
function unescapeUser(name: string): string {
  return SCRAM_USERS.includes(name) ? name : decodeURIComponent(name)
}

function asLines(values: readonly unknown[]): string[] {
  return values.map((value) => JSON.stringify(value))
}
