import { randomUUID } from 'node:crypto'
import { plainSettings, tlsSettings } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import { TestAuthority } from '@ottla/platform/testing'
import { BrokerProcess, type ClusterNodeOptions, freePorts, kafkaNode, ottlaNode } from '@ottla/rig'
import { untilKnown } from '../cluster/topic-metadata.ts'
import type { ReplayTarget } from '../load/replay-connection.ts'
import { type CommonOptions, parentFolderOf, programOf, settingsOf } from '../options.ts'
import { CLUSTER_ID } from '../quorum/bench-cluster.ts'
import { KERNEL_TUNED_BUFFERS } from '../same-network.ts'

const NODE_IDS = [1, 2, 3]
const LISTENERS = ['PLAINTEXT', 'CONTROLLER', 'SASL_SSL', 'SSL']
const PREFIX = 'bench-'
const READY_WITHIN_MS = 300_000
/** A controller rejects a request that needs more than 10,000 metadata records. */
const PARTITIONS_PER_STEP = 1_000
/** Each check that a new partition serves fetches the metadata of its whole topic. */
const CHECKED_PARTITIONS_MAX = 12

const SETTINGS = {
  ...KERNEL_TUNED_BUFFERS,
  'replica.socket.receive.buffer.bytes': '-1',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL,SSL:SSL',
  'inter.broker.listener.name': 'SASL_SSL',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  ...plainSettings('SASL_SSL', ['broker', 'shop']),
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:broker;User:ANONYMOUS',
  'offsets.topic.replication.factor': '3',
  'transaction.state.log.replication.factor': '3',
  'transaction.state.log.min.isr': '2',
  // The remaining settings only shorten the time between rounds.
  'group.initial.rebalance.delay.ms': '0',
  'log.segment.delete.delay.ms': '100',
  'log.initial.task.delay.ms': '100',
}

const permissions = [
  ['topic', 'read'],
  ['topic', 'write'],
  ['group', 'read'],
  ['transactional-id', 'write'],
] as const

type Connection = Readonly<Record<string, string>>

/**
 * Three nodes, each a broker and a controller. They replicate over SASL_SSL and check ACLs. The PLAINTEXT listener is for
 * the setup, and for rows without encryption.
 */
export class SecuredCluster {
  readonly name: string
  readonly nodes: readonly BrokerProcess[]
  readonly client: Client
  /** The settings of a Java client that connects over SASL_SSL, as a user who has only the necessary ACLs. */
  readonly secured: Connection
  /** The first node's listener with TLS and without a login. */
  readonly tls: ReplayTarget

  /** Starts this workspace's Ottla, or `peer`, which is `kafka` or the path of another build. */
  static async launch(peer: string | undefined, options: CommonOptions): Promise<SecuredCluster> {
    const authority = new TestAuthority()
    const ports = await freePorts(NODE_IDS.length * LISTENERS.length)
    const portsOf = (id: number) => ports.slice((id - 1) * LISTENERS.length, id * LISTENERS.length)
    const controllerPorts = new Map(NODE_IDS.map((id) => [id, portsOf(id)[1]!]))
    const launchNode = async (id: number) => {
      const node: ClusterNodeOptions = { id, role: 'broker,controller', clusterId: CLUSTER_ID, controllerPorts }
      const program =
        peer === 'kafka'
          ? await kafkaNode(options.kafkaVersion, { ...node, isForBenchmark: true })
          : ottlaNode(node, peer === undefined ? undefined : () => programOf(peer))
      const listeners = LISTENERS.map((name, index) => `${name}://127.0.0.1:${portsOf(id)[index]}`).join()
      const settings = { listeners, ...SETTINGS, ...tlsSettings(authority), ...settingsOf(options) }
      const launch = { settings, ports: portsOf(id), readyWithinMs: READY_WITHIN_MS, ...parentFolderOf(options) }
      return BrokerProcess.launch(program, launch)
    }
    const launches = NODE_IDS.map(launchNode)
    try {
      const nodes = await Promise.all(launches)
      const client = await connect({ bootstrapServers: nodes.map(({ bootstrap }) => bootstrap).join() })
      const name =
        peer === 'kafka' ? `kafka ${options.kafkaVersion}` : peer === undefined ? 'ottla' : `ottla of ${peer}`
      const port = portsOf(1)[3]!
      const tls = { name, host: '127.0.0.1', port, bootstrap: `127.0.0.1:${port}`, authority: authority.certificate }
      const cluster = new SecuredCluster(name, nodes, client, tls, {
        'bootstrap.servers': NODE_IDS.map((id) => `127.0.0.1:${portsOf(id)[2]}`).join(),
        'security.protocol': 'SASL_SSL',
        'sasl.mechanism': 'PLAIN',
        'sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required username="shop" password="shop-secret";',
        'ssl.truststore.type': 'PEM',
        'ssl.truststore.certificates': authority.certificate.replaceAll('\n', ' '),
      })
      await cluster.#createAcls()
      return cluster
    } catch (error) {
      await Promise.allSettled(launches.map(async (launch) => (await launch).dispose()))
      throw error
    }
  }

  private constructor(
    name: string,
    nodes: readonly BrokerProcess[],
    client: Client,
    tls: ReplayTarget,
    secured: Connection,
  ) {
    this.name = name
    this.nodes = nodes
    this.client = client
    this.tls = tls
    this.secured = secured
  }

  /** Creates a topic with a replica on every node and evenly spread leaders, or with one replica on the first node. */
  async createTopic(partitions: number, replicas: 1 | 3, { isSpread = true } = {}): Promise<string> {
    const name = `${PREFIX}${randomUUID()}`
    const assignment = Array.from({ length: partitions }, (_, partition) =>
      replicas === 1
        ? [NODE_IDS[0]!]
        : NODE_IDS.map((_, index) => NODE_IDS[((isSpread ? partition : 0) + index) % NODE_IDS.length]!),
    )
    const configs = { 'min.insync.replicas': String(Math.min(2, replicas)) }
    const { admin } = this.client
    for (let first = 0; first < partitions; first += PARTITIONS_PER_STEP) {
      const added = assignment.slice(first, first + PARTITIONS_PER_STEP)
      const count = first + added.length
      if (first === 0) succeeded(await admin.topics.create([{ name, assignment: added, configs }]))
      else succeeded(await admin.topics.createPartitions([{ topic: name, count, assignment: added }]))
      await untilKnown(this.nodes, name, count)
      const newest = added.map((_, index) => first + index).slice(-CHECKED_PARTITIONS_MAX)
      await Promise.all(newest.map((partition) => admin.partitions.bounds({ topic: name, partition })))
    }
    return name
  }

  async deleteTopic(name: string): Promise<void> {
    succeeded(await this.client.admin.topics.delete([name]))
  }

  async dispose(): Promise<void> {
    await this.client.close()
    await Promise.all(this.nodes.map((node) => node.dispose()))
  }

  async #createAcls(): Promise<void> {
    const allowed = {
      resourceName: PREFIX,
      patternType: 'prefixed',
      principal: 'User:shop',
      permission: 'allow',
    } as const
    const acls = permissions.map(([resourceType, operation]) => ({ ...allowed, resourceType, operation }))
    succeeded(await this.client.admin.acls.create(acls))
  }
}
