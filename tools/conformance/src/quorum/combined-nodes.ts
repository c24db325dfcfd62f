import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, connect, succeeded } from '@ottla/client'
import { BrokerProcess, freePorts, kafkaNode, ottlaNode } from '@ottla/rig'
import { until } from '../cluster/broker-cluster.ts'
import { viewPartition } from '../view/partition-view.ts'

const IDS = [1, 2, 3]
const KAFKA_ID = 1
const TAKEOVER_ATTEMPTS = 8
const FETCH_TIMEOUT = 'controller.quorum.fetch.timeout.ms'

const settings = {
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'min.insync.replicas': '2',
  'group.initial.rebalance.delay.ms': '0',
  'log.cleaner.dedupe.buffer.size': '2097152',
  'initial.broker.registration.timeout.ms': '240000',
  'controller.quorum.election.timeout.ms': '3000',
  'controller.quorum.request.timeout.ms': '5000',
  [FETCH_TIMEOUT]: '6000',
}

/**
 * A short check of a mixed cluster that needs only one JVM: a Kafka node and two Ottla nodes, each with both roles. Each
 * implementation leads the quorum in turn, while all three lead partitions and coordinate transactions and groups.
 */
export async function judgeCombinedNodes(
  kafkaVersion: string,
  note: (step: string, problems: readonly string[]) => void,
): Promise<void> {
  const ports = await freePorts(2 * IDS.length)
  const controllerPorts = new Map(IDS.map((id) => [id, ports[2 * id - 1]!]))
  const nodes = new Map<number, BrokerProcess>()
  const launch = async (id: number) => {
    const release = kafkaVersion.split('.', 2).join('.')
    const options = {
      id,
      role: 'broker,controller',
      clusterId: 'Y29tYmluZWQtbm9kZXMtMQ',
      controllerPorts,
      release,
    } as const
    const program = id === KAFKA_ID ? await kafkaNode(kafkaVersion, options) : ottlaNode(options)
    nodes.set(
      id,
      await BrokerProcess.launch(program, { ports: ports.slice(2 * id - 2, 2 * id), settings, readyWithinMs: 240_000 }),
    )
  }
  try {
    for (const result of await Promise.allSettled(IDS.map(launch)))
      if (result.status === 'rejected') throw result.reason
    const bootstrapServers = [...nodes.values()].map(({ bootstrap }) => bootstrap).join()
    await using client = await connect({ logger: false, bootstrapServers, retryTimeoutMs: 120_000 })
    const findLeader = async () => (await client.admin.quorum.describe()).leaderId
    note(`node ${await findLeader()} leads the quorum`, await exercise(client, 'first'))

    // If Kafka is to take over, the Ottla nodes return with timeouts so long that they vote but do not campaign.
    let leader = await findLeader()
    const wasKafka = leader === KAFKA_ID
    const stopped = wasKafka ? [KAFKA_ID] : [2, 3]
    const patience = `${FETCH_TIMEOUT}=60000\ncontroller.quorum.election.timeout.ms=60000\n`
    for (const id of wasKafka ? [] : stopped) appendFileSync(join(nodes.get(id)!.folder, 'server.properties'), patience)
    // A restarted leader resigns, which makes its followers campaign at once, so the same implementation can win again.
    for (let attempt = 0; attempt < TAKEOVER_ATTEMPTS && (leader === KAFKA_ID) === wasKafka; attempt += 1) {
      for (const id of stopped) await nodes.get(id)!.kill()
      await Promise.all(stopped.map((id) => nodes.get(id)!.start()))
      leader = await findLeader()
    }
    note('the other implementation takes over', (leader === KAFKA_ID) === wasKafka ? [`node ${leader} leads`] : [])
    await waitForReplicas(client, 'first')
    note(`node ${leader} leads the quorum`, await exercise(client, 'second'))
  } catch (error) {
    note('broke off', [
      String(error),
      ...[...nodes.values()].map(({ name, output }) => `${name}: ${output.slice(-550)}`),
    ])
  } finally {
    await Promise.allSettled([...nodes.values()].map((node) => node.dispose()))
  }
}

/** Creates a topic that each broker leads a partition of, and writes transactions with offsets through each coordinator. */
async function exercise(client: Client, topic: string): Promise<string[]> {
  const { admin } = client
  await until('three brokers serve', async () =>
    (await admin.cluster.describe()).brokers.length < IDS.length ? ['one'] : [],
  )
  const assignment = IDS.map((_, index) => [...IDS.slice(index), ...IDS.slice(0, index)])
  succeeded(await admin.topics.create([{ name: topic, assignment, configs: { 'min.insync.replicas': '3' } }]))
  // These names hash to the three partitions of the internal topics.
  const names = ['a', 'b', 'c']
  for (const name of names) {
    const producer = client.producer({ transactionalId: name })
    for (const end of ['abort', 'commit'] as const) {
      await producer.begin()
      await producer.send(
        topic,
        assignment.map((_, partition) => ({ partition, value: `${end} ${name}` })),
      )
      await producer.sendOffsets([{ topic, partition: 0, offset: end.length }], name)
      await producer[end]()
    }
    await producer.close()
  }
  const findProblems = async () => {
    const problems: string[] = []
    for (const partition of assignment.keys()) {
      const values = (await viewPartition(client, topic, partition, 'read_committed')).records
        .map(({ value }) => value)
        .join()
      if (values !== 'commit a,commit b,commit c') problems.push(`${topic}-${partition} has ${values}`)
    }
    for (const name of names) {
      const committed = (await admin.groups.committed(name)).find((one) => one.topic === topic)?.offset
      if (committed !== 'commit'.length) problems.push(`group ${name} is at ${committed}`)
    }
    return problems
  }
  await until('all transaction markers are written', findProblems, 60_000)
  return findProblems()
}

function waitForReplicas({ admin }: Client, topic: string): Promise<void> {
  return until(`all replicas of ${topic} are in sync`, async () => {
    const [{ partitions } = { partitions: [] }] = succeeded(await admin.topics.describe([topic]))
    return partitions.filter(({ isr }) => isr.length < IDS.length).map((one) => JSON.stringify(one))
  })
}
