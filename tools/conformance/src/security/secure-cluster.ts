import { plainSettings, tlsSettings } from '@ottla/broker/testing'
import { connect, succeeded } from '@ottla/client'
import { TestAuthority } from '@ottla/platform/testing'
import { BrokerCluster, until } from '../cluster/broker-cluster.ts'
import { replicaProblems } from '../cluster/checks.ts'
import { Tally } from '../operating/recorded-lines.ts'
import { WITH_AUTHORIZER } from './secured-broker.ts'

/**
 * The cluster setups to test. Ottla and Kafka are each the controller once. SSL and SASL_SSL are each used once between
 * brokers and once from broker to controller.
 */
const MIXTURES = [
  { controller: 'kafka', toBrokers: 'SASL_SSL', toController: 'SSL' },
  { controller: 'ottla', toBrokers: 'SSL', toController: 'SASL_SSL' },
] as const

type Mixture = (typeof MIXTURES)[number]

const PARTITIONS = [0, 1]

/**
 * Tests an Ottla and a Kafka broker under one controller, with TLS, authentication and the authorizer on every
 * listener.
 */
export async function judgeSecureCluster(only = ''): Promise<boolean> {
  const tally = new Tally()
  for (const mixture of MIXTURES.filter(({ controller }) => controller.includes(only))) {
    const authority = new TestAuthority()
    const { certificate: cert, key } = authority.issue({ name: 'admin' })
    const cluster = await BrokerCluster.launch({
      kafkaVersion: '4.4.0',
      controller: mixture.controller,
      brokers: ['kafka', 'ottla'],
      tls: { ca: authority.certificate, cert, key },
      settings: nodeSettings(mixture, authority),
      clientSettings: loginOf('admin', mixture, authority),
    })
    const check = (step: string, problems: readonly string[]) =>
      tally.add(`controller of ${mixture.controller}: ${step}`, problems.join('; ') || undefined)
    try {
      await writeToBoth(cluster)
      check('markers reach both', await missingMarkers(cluster))
      check('replicas are equal', await replicaProblems(cluster))
      const ann = { ...loginOf('ann', mixture, authority), 'bootstrap.servers': cluster.bootstrap }
      check('both enforce a rule', await enforcementProblems(cluster, ann))
    } finally {
      await cluster.dispose()
    }
  }
  return tally.finish()
}

/**
 * Returns the security settings of every node. The test harness names the broker listener PLAINTEXT regardless of its
 * protocol.
 */
function nodeSettings({ toBrokers, toController }: Mixture, authority: TestAuthority): Record<string, string> {
  return {
    ...WITH_AUTHORIZER,
    ...tlsSettings(authority, 'admin'),
    ...plainSettings('PLAINTEXT', ['admin', 'ann']),
    ...plainSettings('CONTROLLER', ['admin']),
    'listener.security.protocol.map': `PLAINTEXT:${toBrokers},CONTROLLER:${toController}`,
    'inter.broker.listener.name': 'PLAINTEXT',
    'ssl.client.auth': 'required',
    'ssl.principal.mapping.rules': 'RULE:^CN=(.*)$/$1/',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'offsets.topic.replication.factor': '2',
    'transaction.state.log.replication.factor': '2',
  }
}

function loginOf(user: string, { toBrokers }: Mixture, authority: TestAuthority): Record<string, string> {
  const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="${user}-secret";`
  return {
    ...tlsSettings(authority, user),
    'security.protocol': toBrokers,
    ...(toBrokers === 'SASL_SSL' && { 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': login }),
  }
}

/**
 * Writes transactions to both brokers. With `min.insync.replicas=2`, a write is acknowledged only after the other
 * implementation has replicated it.
 */
async function writeToBoth(cluster: BrokerCluster): Promise<void> {
  const client = await cluster.client()
  await until('both brokers serve', async () =>
    (await client.admin.cluster.describe()).brokers.length < 2 ? ['one'] : [],
  )
  const assignment = PARTITIONS.map((partition) => [1 + partition, 2 - partition])
  succeeded(await client.admin.topics.create([{ name: 'orders', assignment }]))
  // These IDs hash to different coordinators, so each implementation sends verification requests and markers to the
  // other.
  for (const transactionalId of ['a', 'b', 'c']) {
    const producer = client.producer({ transactionalId })
    await producer.transaction(async (transaction) => {
      for (const partition of PARTITIONS) await transaction.send('orders', { partition, value: transactionalId })
    })
    await producer.close()
  }
}

async function missingMarkers(cluster: BrokerCluster): Promise<string[]> {
  const { admin } = await cluster.client()
  const missing = async () => {
    const ends = await Promise.all(
      PARTITIONS.map(async (partition) => (await admin.partitions.bounds({ topic: 'orders', partition })).latest),
    )
    return ends.flatMap((end, partition) => (end === 6 ? [] : [`partition ${partition} ends at ${end}, not at 6`]))
  }
  return until('three records and three markers', missing, 60_000).then(
    () => [],
    (error: Error) => [error.message],
  )
}

/** Checks that both brokers enforce an ACL that one of them forwarded to the controller. */
async function enforcementProblems(cluster: BrokerCluster, login: Record<string, string>): Promise<string[]> {
  const { admin } = await cluster.client()
  const rule = { resourceType: 'topic', resourceName: 'orders', principal: 'User:ann', permission: 'allow' } as const
  const outcomes = () =>
    Promise.all(
      PARTITIONS.map(async (partition) => {
        const client = await connect(login)
        const writing = client.produce('orders', [{ partition, value: 'ann' }]).finally(() => client.close())
        return writing.then(() => 'written', String)
      }),
    )
  succeeded(await admin.acls.create([{ ...rule, operation: 'describe' }]))
  const before = (await outcomes()).filter((outcome) => !/may not|authoriz/i.test(outcome))
  succeeded(await admin.acls.create([{ ...rule, operation: 'write' }]))
  await until('ann may write', async () => (await outcomes()).filter((outcome) => outcome !== 'written'), 60_000)
  return before.map((outcome) => `without the right: ${outcome}`)
}
