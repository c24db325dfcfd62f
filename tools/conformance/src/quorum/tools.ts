import { join } from 'node:path'
import { findJava, kafkaJars, kafkaShellJars, lastLines, ottlaFile, runProgram } from '@ottla/rig'
import { ConsoleTools } from '../console-tools.ts'
import type { MixedCluster } from './mixed-cluster.ts'

export interface ToolAnswer {
  readonly what: string
  readonly problems: readonly string[]
}

/** Runs kafka-metadata-quorum and kafka-features against each broker and controller. */
export async function askTools(cluster: MixedCluster, kafkaVersion: string): Promise<ToolAnswer[]> {
  const { java } = await findJava()
  const tools = new ConsoleTools(java, await kafkaJars(kafkaVersion), kafkaVersion)
  const { leaderId, leaderEpoch } = await cluster.quorum()
  const ask = async (what: string, expected: RegExp, run: () => Promise<string>): Promise<ToolAnswer> => {
    const text = await run().catch((error: Error) => error.message)
    return { what, problems: expected.test(text) ? [] : [`the response lacks ${expected}: ${text}`] }
  }
  const leads = new RegExp(`LeaderId:\\s+${leaderId}\\s+LeaderEpoch:\\s+${leaderEpoch}\\s`)
  const ways = [
    ...[...cluster.brokers.values()].map((node) => ({ node, flag: '--bootstrap-server' })),
    ...[...cluster.controllers.values()].map((node) => ({ node, flag: '--bootstrap-controller' })),
  ]
  const askQuorum = ways.map(({ node, flag }) =>
    ask(`kafka-metadata-quorum asks ${node.name}`, leads, () =>
      tools.run('quorum', [flag, node.bootstrap, 'describe', '--status']),
    ),
  )
  // Limit concurrency, because each tool starts a JVM.
  const answers = await Promise.all(askQuorum)
  const askFeatures = ways.map(({ node, flag }) =>
    ask(`kafka-features asks ${node.name}`, /Feature: metadata\.version\s.*FinalizedVersionLevel: [34]\./, () =>
      tools.run('features', [flag, node.bootstrap, 'describe']),
    ),
  )
  return [...answers, ...(await Promise.all(askFeatures))]
}

/** Lists the snapshot paths that only Kafka's or only Ottla's metadata shell shows. */
export async function shellDifferences(kafkaVersion: string, snapshot: string): Promise<string[]> {
  const { java } = await findJava()
  const jars = [await kafkaShellJars(kafkaVersion), await kafkaJars(kafkaVersion)]
  const kafkaShell = [
    '-Xmx256M',
    '-cp',
    jars.map((folder) => join(folder, '*')).join(':'),
    'org.apache.kafka.shell.MetadataShell',
  ]
  const [theirs, ours] = await Promise.all([
    pathsIn(java, [...kafkaShell, '--snapshot', snapshot]),
    pathsIn(process.execPath, [ottlaFile(), 'metadata-shell', '--snapshot', snapshot]),
  ])
  return [
    ...theirs.filter((path) => !ours.includes(path) && path !== ONLY_IN_3).map((path) => `only Kafka's: ${path}`),
    ...ours.filter((path) => !theirs.includes(path)).map((path) => `only ours: ${path}`),
  ]
}

/** A path that only the Kafka 3 shell shows. */
const ONLY_IN_3 = 'image/features/zkMigrationState'

/**
 * Lists a shell's paths through stdin, because Kafka's shell may run a command-line argument before loading the file.
 */
async function pathsIn(program: string, args: readonly string[]): Promise<string[]> {
  const { code, stdout, stderr } = await runProgram(program, args, { input: 'find image\nexit\n', timeoutMs: 120_000 })
  if (code !== 0) throw new Error(`${program} ended with ${code}: ${lastLines(stderr, 5)}`)
  const lines = stdout.toString().split('\n')
  return lines.map((line) => line.replace(/^(>> )+/, '')).filter((line) => line.startsWith('image/'))
}
