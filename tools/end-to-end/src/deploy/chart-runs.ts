/** Runs the pods of the rendered chart, in the order in which Kubernetes would start and replace them. */
import assert from 'node:assert/strict'
import { connect } from '@ottla/client'
import { Connection } from '@ottla/client/connection'
import { NodeClock, NodeNetwork } from '@ottla/platform/node'
import { metadataApi } from '@ottla/protocol/messages'
import { problemsOf, reportLines } from '../cluster/report.ts'
import { until } from '../cluster/topic.ts'
import { Workload } from '../cluster/workload.ts'
import { type Manifest, renderChart } from './chart.ts'
import { issueCertificate, serveNodeApi } from './cluster-services.ts'
import { useCompanions } from './companions.ts'
import { Pod, type PodEnvironment } from './pod.ts'
import type { Run, RunContext } from './run.ts'

const DOMAIN = 'kafka.svc.cluster.local'
/** A password with characters that are special in JAAS and properties files, and the newline that `echo` adds. */
const PASSWORD = 'pa"ss\\w;o=r d,%{pod}'
const USERS = Object.fromEntries(
  ['node', 'admin', 'shop', 'schema-registry', 'connect'].map((user) => [user, `${user}-${PASSWORD}\n`]),
)

export const chartRuns: Readonly<Record<string, Run>> = {
  async combined(context) {
    await withPods(context, await renderChart('combined'), {}, (pods) =>
      underLoad(context, pods, async () => {
        await roll(context, pods, assertInSync)
        context.say('killing all pods')
        await Promise.all(pods.map((pod) => pod.stop('kill')))
        context.say('starting two of three')
        await startPods(pods.slice(0, 2))
        context.say('both are ready; starting the third')
        await startPods(pods.slice(2))
      }),
    )
  },

  async separate(context) {
    await withPods(context, await renderChart('separate'), {}, async (pods) => {
      const brokers = selectPods(pods, 'broker')
      assert.deepEqual(
        await describeBrokers(brokers[0]!.address, 9095),
        brokers.map(({ address }, id) => `${id} at ${address}:${31090 + id} in zone-${id}`),
      )
      context.say('each broker has its rack and advertises its node port')
      // Kubernetes updates both StatefulSets at the same time.
      await underLoad(context, brokers, async () => {
        await Promise.all([roll(context, brokers, assertInSync), roll(context, selectPods(pods, 'controller'))])
      })
    })
  },

  async secured(context) {
    const manifests = await renderChart('secured')
    const certificate = await issueNodeCertificate()
    await withPods(context, manifests, { certificate, users: USERS }, async (pods) => {
      const tls = { 'security.protocol': 'SASL_SSL', ...trust(certificate['ca.crt']!) }
      await checkLogins({ ...tls, 'sasl.mechanism': 'SCRAM-SHA-512', bootstrapServers: 'kafka-3.example.com:9095' })
      context.say('logins and ACLs hold on the external listener')
      const addressOf = (component: string) => selectPods(pods, component)[0]!.address
      const hosts = {
        'schema-registry': addressOf('schema-registry'),
        connect: addressOf('connect'),
        'rest-proxy': addressOf('rest-proxy'),
        console: addressOf('console'),
      }
      await useCompanions(hosts, `admin:admin-${PASSWORD}`)
      context.say('the companions work')
      await roll(context, selectPods(pods, 'broker'))
    })
  },

  async plain(context) {
    const sasl = ['sasl.secretName=users', 'sasl.mechanism=PLAIN', 'sasl.superUsers={admin}']
    const manifests = await renderChart('separate', 'brokers.replicas=1', 'controllers.replicas=1', ...sasl)
    await withPods(context, manifests, { users: USERS }, async () => {
      const bootstrapServers = `ottla-bootstrap.${DOMAIN}:9092`
      await checkLogins({ 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN', bootstrapServers })
      context.say('logins and ACLs hold')
    })
  },

  async 'mutual-tls'(context) {
    const tls = ['tls.secretName=certificate', 'tls.combinedKey=both.pem', 'tls.clientAuth=required']
    const issued = await issueNodeCertificate()
    const certificate = { ...issued, 'both.pem': `${issued['tls.key']}${issued['tls.crt']}` }
    await withPods(context, await renderChart('combined', ...tls), { certificate }, async () => {
      const bootstrapServers = `ottla-bootstrap.${DOMAIN}:9092`
      const anonymous = { 'security.protocol': 'SSL', ...trust(issued['ca.crt']!), bootstrapServers }
      await writeRecord({
        ...anonymous,
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.key': issued['tls.key']!,
        'ssl.keystore.certificate.chain': issued['tls.crt']!,
      })
      await assert.rejects(writeRecord(anonymous), /certificate/i)
      context.say('only a client with a certificate can write')
    })
  },
}

let nodeApi: Promise<PodEnvironment['api']> | undefined

async function withPods(
  { images, hosts, say }: RunContext,
  manifests: readonly Manifest[],
  secrets: PodEnvironment['secrets'],
  use: (pods: Pod[]) => Promise<void>,
): Promise<void> {
  nodeApi ??= serveNodeApi()
  const pods = Pod.listAll({ manifests, images, hosts, secrets, api: await nodeApi })
  try {
    await startPods(pods)
    say(`ready: ${pods.map(({ name }) => name).join(', ')}`)
    await use(pods)
    // Stop the pods that are neither brokers nor controllers first, and the controllers last, so that no pod waits for
    // a stopped server.
    const nodes = [...selectPods(pods, 'broker'), ...selectPods(pods, 'controller')]
    await Promise.all(pods.filter((pod) => !nodes.includes(pod)).map((pod) => pod.stop()))
    await Promise.all(selectPods(pods, 'broker').map((pod) => pod.stop()))
    await Promise.all(selectPods(pods, 'controller').map((pod) => pod.stop()))
  } catch (cause) {
    throw new Error(['the pods printed last:', ...pods.map(({ output }) => output)].join('\n'), { cause })
  }
}

function selectPods(pods: readonly Pod[], component: string): Pod[] {
  return pods.filter(({ workload }) => workload.metadata.name === `ottla-${component}`)
}

async function startPods(pods: readonly Pod[]): Promise<void> {
  await Promise.all(pods.map((pod) => pod.start()))
  await Promise.all(pods.map((pod) => until(`${pod.name} is ready`, () => pod.isReady())))
}

/** Performs a rolling update without `minReadySeconds`, so only the readiness probe delays the next restart. */
async function roll({ say }: RunContext, pods: readonly Pod[], check?: typeof assertInSync): Promise<void> {
  for (const [ordinal, pod] of [...pods.entries()].reverse()) {
    await pod.stop()
    await startPods([pod])
    await check?.(pod, ordinal)
    say(`replaced ${pod.name}`)
  }
}

async function assertInSync(pod: Pod, brokerId: number): Promise<void> {
  const { topics } = await fetchMetadata(pod.address, 9092)
  const lagging = topics
    .flatMap(({ partitions }) => partitions)
    .filter(({ replicaNodes, isrNodes }) => replicaNodes.includes(brokerId) && !isrNodes.includes(brokerId))
  assert.deepEqual(lagging, [], `${pod.name} is ready, but not in sync`)
}

async function underLoad({ say }: RunContext, brokers: readonly Pod[], trouble: () => Promise<void>): Promise<void> {
  const all = brokers.map(({ dnsName, claims }) => ({ host: dnsName, port: 9092, folder: claims.get('data')! }))
  const bootstrap = all.map(({ host, port }) => `${host}:${port}`).join()
  const workload = new Workload({ ids: [...all.keys()], all, bootstrap, node: (id) => all[id]! })
  try {
    await workload.start(brokers.length)
    await trouble()
    await workload.untilWhole()
    const report = await workload.finish()
    for (const line of reportLines(report)) say(line)
    assert.deepEqual(problemsOf(report), [])
  } finally {
    await workload.dispose()
  }
}

async function fetchMetadata(host: string, port: number) {
  const platform = { network: new NodeNetwork(), clock: new NodeClock() }
  const connection = await Connection.open({ ...platform, host, port, clientId: 'deploy' })
  try {
    return await connection.send(metadataApi, { topics: null })
  } finally {
    connection.close()
  }
}

async function describeBrokers(host: string, port: number): Promise<string[]> {
  const { brokers } = await fetchMetadata(host, port)
  return brokers.map(({ nodeId, host, port, rack }) => `${nodeId} at ${host}:${port} in ${rack}`).sort()
}

/** Issues a certificate with the names that the manual requires. */
function issueNodeCertificate() {
  const names = [`*.ottla-broker.${DOMAIN}`, `ottla-bootstrap.${DOMAIN}`, '*.example.com']
  return issueCertificate(names.map((name) => `DNS:${name}`))
}

function trust(authority: string) {
  return { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': authority }
}

async function checkLogins(settings: Record<string, string>): Promise<void> {
  const loginModule = settings['sasl.mechanism'] === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule'
  const as = (user: string, password = `${user}-${PASSWORD}`) => ({
    ...settings,
    'sasl.jaas.config': `org.apache.kafka.common.security.${loginModule} required username="${user}" password=${JSON.stringify(password)};`,
  })
  await writeRecord(as('admin'))
  await assert.rejects(writeRecord(as('admin', 'wrong')), /authentication/i)
  await assert.rejects(writeRecord(as('shop')), { errorName: 'TOPIC_AUTHORIZATION_FAILED' })
}

async function writeRecord(settings: Record<string, string>): Promise<void> {
  const client = await connect({ logger: false, retryTimeoutMs: 20_000, ...settings })
  try {
    await client.producer().send('greetings', { value: 'hello' })
  } finally {
    await client.close()
  }
}
