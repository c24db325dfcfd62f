import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, succeeded } from '@ottla/client'
import { type BrokerProcess, findJava, kafkaJars, until } from '@ottla/rig'
import { MetadataChanges } from './metadata-changes.ts'
import { readMetadataFolder, storyDifferences } from './metadata-folder.ts'
import { type Make, MixedCluster, type MixedClusterOptions } from './mixed-cluster.ts'
import { askTools, shellDifferences } from './tools.ts'

/** One step of a scenario and the problems that it found. */
export interface QuorumStep {
  readonly scenario: string
  readonly step: string
  readonly problems: readonly string[]
}

interface QuorumScenario extends MixedClusterOptions {
  readonly name: string
}

const makes: readonly (readonly Make[])[] = [
  ['kafka', 'kafka', 'ottla'],
  ['kafka', 'ottla', 'ottla'],
  ['ottla', 'ottla', 'ottla'],
  ['kafka', 'kafka', 'kafka'],
]

export const quorumScenarios: readonly QuorumScenario[] = ['3.9.1', '4.4.0'].flatMap((kafkaVersion) =>
  [false, true].flatMap((isDynamic) =>
    makes.map((controllers) => {
      const countOf = (make: Make) => controllers.filter((each) => each === make).length
      const voters = isDynamic ? 'dynamic' : 'static'
      const name = `${countOf('kafka')} kafka ${kafkaVersion}, ${countOf('ottla')} ottla, ${voters} voters`
      return { name, kafkaVersion, controllers, isDynamic }
    }),
  ),
)

export interface QuorumOptions {
  /** Runs only the scenarios whose name contains this string. */
  readonly only?: string
  readonly onStep: (step: QuorumStep) => void
}

/**
 * Runs a quorum of Ottla and Apache Kafka controllers with one broker of each. The leader is killed until each
 * controller has led, while topics are created and snapshots are written. All nodes must end with the same metadata.
 * Throws a `ToolError` without Java.
 */
export async function judgeQuorum({ only = '', onStep }: QuorumOptions): Promise<readonly QuorumStep[]> {
  await findJava()
  const steps: QuorumStep[] = []
  for (const scenario of quorumScenarios.filter(({ name }) => name.includes(only))) {
    await kafkaJars(scenario.kafkaVersion)
    const note = (step: string, problems: readonly string[]) => {
      steps.push({ scenario: scenario.name, step, problems })
      onStep(steps.at(-1)!)
    }
    const cluster = await MixedCluster.launch(scenario).catch((error: Error) => {
      note('the cluster starts', [error.message])
    })
    if (cluster === undefined) continue
    try {
      await judge(cluster, scenario, note)
    } catch (error) {
      const words = cluster.nodes.map(({ name, output }) => `${name}: ${output}`)
      note('broke off', [String(error), ...words])
    } finally {
      await cluster.dispose()
    }
  }
  return steps
}

type Note = (step: string, problems: readonly string[]) => void

/** Enough kills for each of three controllers to lead once. */
const KILLS_MAX = 9

async function judge(cluster: MixedCluster, { kafkaVersion }: QuorumScenario, note: Note): Promise<void> {
  note('the cluster starts', [])
  for (const [id, broker] of cluster.brokers) note(`${broker.name} serves`, await serves(cluster, id, 'first'))

  const changes = new MetadataChanges(await cluster.client())
  changes.start()
  try {
    const waiting = new Set(cluster.controllers.keys())
    for (let kills = 1; waiting.size > 0 && kills <= KILLS_MAX; kills += 1) {
      const killed = await killLeader(cluster)
      waiting.delete(killed.id)
      note(`${killed.node.name} led epoch ${killed.epoch}, and was killed`, await missingAnywhere(cluster, changes))
    }
    const never = [...waiting].map((id) => `${cluster.controllers.get(id)!.name} never led`)
    note('each controller has led', never)
  } finally {
    await changes.stop()
  }
  for (const [id, broker] of cluster.brokers) note(`${broker.name} serves`, await serves(cluster, id, 'last'))
  note(`all ${changes.count} topics that were answered are there`, await missingAnywhere(cluster, changes))
  for (const { what, problems } of await askTools(cluster, kafkaVersion)) note(what, problems)
  const { highWatermark } = await cluster.quorum()
  await cluster.stop()
  const controllers = [...cluster.controllers.values()]
  const folders = await Promise.all(controllers.map(({ name, folder }) => readMetadataFolder(name, folder)))
  const [first, ...others] = folders
  const differences = others.flatMap((other) => storyDifferences(first!, other, highWatermark))
  note('all controllers report the same state', differences)
  const seen = await Promise.all(folders.map(({ newestSnapshot }) => shellDifferences(kafkaVersion, newestSnapshot)))
  for (const [index, { node }] of folders.entries()) {
    note(`kafka-metadata-shell sees in the snapshot of ${node} what ottla metadata-shell sees`, seen[index]!)
  }
}

async function killLeader(cluster: MixedCluster): Promise<{ id: number; epoch: number; node: BrokerProcess }> {
  const { leaderId: id, leaderEpoch: epoch } = await cluster.quorum()
  const node = cluster.controllers.get(id)
  if (node === undefined) throw new Error(`controller ${id} leads, but no controller has that id`)
  await node.kill()
  await waitUntil('another controller leads', async () => {
    const { leaderId, leaderEpoch } = await cluster.quorum()
    return leaderEpoch > epoch && leaderId !== id && leaderId >= 0
  })
  // Set the restarted controller's fetch timeout so that it wins the next election. With pre-vote, the follower that
  // times out last wins, because a follower rejects votes while it still trusts the old leader. Kafka before 4.0 has no
  // pre-vote, so the follower that times out first wins.
  const patienceMs = node.name.startsWith('kafka 3.') ? 12_000 : 2_500
  appendFileSync(join(node.folder, 'server.properties'), `controller.quorum.fetch.timeout.ms=${patienceMs}\n`)
  await node.start()
  await waitUntil(`${node.name} has caught up`, async () => {
    const { voters, highWatermark } = await cluster.quorum()
    return voters.every(({ logEndOffset }) => logEndOffset >= highWatermark - NEARLY)
  })
  return { id, epoch, node }
}

/** The allowed follower lag in offsets, for records that are appended during the DescribeQuorum request. */
const NEARLY = 5

/** Checks that a topic whose only replica is on this broker can be produced to and consumed. */
async function serves(cluster: MixedCluster, id: number, round: string): Promise<string[]> {
  const client = await cluster.client()
  const topic = `${round}-on-${id}`
  succeeded(await client.admin.topics.create([{ name: topic, assignment: [[id]] }]))
  const values = Array.from({ length: 100 }, (_, index) => `record ${index}`)
  await client.produce(
    topic,
    values.map((value) => ({ value })),
  )
  const found: string[] = []
  // Consume in a group, which also exercises the creation of the offsets topic.
  await using consumer = client.consumer({
    groupId: `readers of ${topic}`,
    topics: [topic],
    autoOffsetReset: 'earliest',
  })
  while (found.length < values.length) {
    const records = await consumer.poll({ timeoutMs: 60_000 })
    if (records.length === 0) break
    found.push(...records.map(({ value }) => Buffer.from(value ?? []).toString()))
  }
  return found.join() === values.join()
    ? []
    : [`${topic} has ${found.length} records, and not the ${values.length} of before`]
}

async function missingAnywhere(cluster: MixedCluster, changes: MetadataChanges): Promise<string[]> {
  const missing: string[] = []
  for (const broker of cluster.brokers.values()) {
    const client = await connect({ logger: false, bootstrapServers: broker.bootstrap, retryTimeoutMs: 60_000 })
    try {
      missing.push(...(await changes.missing(client)).map((what) => `${broker.name}: ${what}`))
    } finally {
      await client.close()
    }
  }
  return missing
}

const waitUntil = (condition: string, holds: () => Promise<boolean>) => until(condition, holds, { withinMs: 120_000 })
