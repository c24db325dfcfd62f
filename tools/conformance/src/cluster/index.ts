import { succeeded } from '@ottla/client'
import { findJava, kafkaJars } from '@ottla/rig'
import { clientColumns } from '../clients.ts'
import type { Make } from '../quorum/mixed-cluster.ts'
import { fillAndDrain } from './balance.ts'
import { BrokerCluster, type BrokerClusterOptions } from './broker-cluster.ts'
import { cutOff } from './cut-off.ts'
import { moveByReassignment, moveInPlace } from './move.ts'
import { type ClusterStage, type Note, stageOf } from './stage.ts'
import { PARTITIONS, topics, Worker } from './worker.ts'

/** One step of a scenario and the problems that it found. */
export interface ClusterStep {
  readonly scenario: string
  readonly step: string
  readonly problems: readonly string[]
}

interface ClusterScenario extends BrokerClusterOptions {
  readonly name: string
  play(stage: ClusterStage, brokerId: number | undefined): Promise<void>
}

const mixtures: readonly (readonly Make[])[] = [
  ['kafka', 'kafka', 'ottla'],
  ['kafka', 'ottla', 'ottla'],
]

const moves: readonly { way: string; controller: Make; play: ClusterScenario['play'] }[] = [
  { way: 'by reassignment', controller: 'kafka', play: moveByReassignment },
  { way: 'in place, disks stay', controller: 'kafka', play: moveInPlace('same') },
  { way: 'in place, with empty disks', controller: 'kafka', play: moveInPlace('empty') },
]

const makers: readonly Make[] = ['kafka', 'ottla']
const allKafka: readonly Make[] = ['kafka', 'kafka', 'kafka']

export const clusterScenarios: readonly ClusterScenario[] = ['4.4.0', '3.9.1'].flatMap((kafkaVersion) => [
  ...makers.flatMap((controller) =>
    mixtures.map((brokers) => {
      const kafkas = brokers.filter((make) => make === 'kafka').length
      const name = `${kafkas} kafka ${kafkaVersion}, ${brokers.length - kafkas} ottla, controller of ${controller}`
      return { name, kafkaVersion, controller, brokers, play: failOver }
    }),
  ),
  ...moves.map(({ way, controller, play }) => {
    return {
      name: `from kafka ${kafkaVersion} to ottla and back, ${way}`,
      kafkaVersion,
      controller,
      brokers: allKafka,
      play,
    }
  }),
  {
    name: `the balancer with kafka ${kafkaVersion}`,
    kafkaVersion,
    controller: 'ottla',
    brokers: ['ottla', 'ottla', 'ottla'],
    settings: { 'balancer.interval.ms': '2000' },
    play: fillAndDrain,
  },
])

export interface ClusterOptions {
  /** Runs only the scenarios whose name contains this string. */
  readonly only?: string
  /** Limits failover to this broker. Migration scenarios always use all brokers. */
  readonly brokerId?: number | undefined
  readonly onStep: (step: ClusterStep) => void
}

/**
 * Tests replication between Ottla and Apache Kafka brokers while three client libraries produce and consume. Throws a
 * `ToolError` without Java.
 */
export async function judgeCluster({ only = '', brokerId, onStep }: ClusterOptions): Promise<readonly ClusterStep[]> {
  await findJava()
  const steps: ClusterStep[] = []
  for (const scenario of clusterScenarios.filter(({ name }) => name.includes(only))) {
    await kafkaJars(scenario.kafkaVersion)
    const note = (step: string, problems: readonly string[]) => {
      steps.push({ scenario: scenario.name, step, problems })
      onStep(steps.at(-1)!)
    }
    await judge(scenario, note, brokerId)
  }
  return steps
}

async function judge(scenario: ClusterScenario, note: Note, brokerId: number | undefined): Promise<void> {
  const cluster = await BrokerCluster.launch(scenario).catch((error: Error) =>
    note('the cluster starts', [error.message]),
  )
  if (cluster === undefined) return
  const workers: Worker[] = []
  try {
    await createTopics(cluster)
    for (const name of ['ottla client', 'confluent-kafka', `java ${scenario.kafkaVersion}`]) {
      const client = await clientColumns.find((column) => column.name === name)!.start()
      workers.push(new Worker(client))
      await workers.at(-1)!.open(cluster.bootstrap)
    }
    const stage = stageOf(cluster, workers, note)
    await stage.step('the cluster serves', async () => {})
    await scenario.play(stage, brokerId)
  } catch (error) {
    const words = cluster.nodes.map(({ name, output }) => `${name}: ${output}`)
    note('broke off', [String(error), ...workers.flatMap((worker) => worker.takeComplaints()), ...words])
  } finally {
    await Promise.allSettled(workers.map((worker) => worker.end()))
    await cluster.dispose()
  }
}

async function createTopics(cluster: BrokerCluster): Promise<void> {
  const { admin } = await cluster.client()
  const ids = [...cluster.brokers.keys()]
  // Each broker leads one partition and follows the other two.
  const assignment = Array.from({ length: PARTITIONS }, (_, index) => [...ids.slice(index), ...ids.slice(0, index)])
  const compaction = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01', 'segment.ms': '3000' }
  succeeded(
    await admin.topics.create([
      { name: topics.plain, assignment },
      { name: topics.transactional, assignment },
      { name: topics.compacted, assignment, configs: compaction },
    ]),
  )
}

/** Stops, kills and restarts each broker in turn, so that it acts as both leader and follower. */
async function failOver(stage: ClusterStage, onlyId: number | undefined): Promise<void> {
  const { cluster } = stage
  for (const [id, broker] of cluster.brokers) {
    if (onlyId !== undefined && id !== onlyId) continue
    await cutOff(stage, id)
    for (const ending of ['stop', 'kill'] as const) {
      const what = ending === 'stop' ? 'stops' : 'is killed'
      await stage.step(`${broker.name} ${what}, and comes back`, async () => {
        await broker[ending]()
        await cluster.leadersWithout(broker)
        await broker.start()
      })
    }
  }
}
