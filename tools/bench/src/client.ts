import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { succeeded } from '@ottla/client'
import { cacheFolder, lastLines, runProgram, workspaceFolder } from '@ottla/rig'
import { type Contestant, makeTopic, measured, withContestants } from './contest.ts'
import { type CommonOptions, inTurn } from './options.ts'
import type { Column, Round } from './report.ts'

export interface ClientOptions extends CommonOptions {
  readonly seconds: number
  readonly records: number
  readonly only?: readonly string[]
}

export const clientColumns: readonly Column[] = [
  { measure: 'recordsPerSecond', title: 'records/s', digits: 0, better: 'more' },
  { measure: 'cpuPerMillion', title: 'client CPU s per million', digits: 2, better: 'less' },
  { measure: 'residentMb', title: 'client MB', digits: 0, better: 'less' },
  { measure: 'grownMb', title: 'MB grown', digits: 1, better: 'less' },
  { measure: 'brokerCpuPerMillion', title: 'broker CPU s per million', digits: 2, better: 'less' },
  { measure: 'ofBestOther', title: 'times the best other', digits: 2, better: 'more' },
  { measure: 'cpuOfBestOther', title: 'by client CPU', digits: 2, better: 'more' },
  { measure: 'ofSocket', title: 'of a bare socket', digits: 2, better: 'more' },
]

/**
 * The name of the baseline that uses a plain socket instead of a Kafka client. Its throughput is an upper limit for any
 * client.
 */
const SOCKET = 'socket'

/** The npm package of each third-party client that Ottla's client is compared with, by client name. */
const peers: Readonly<Record<string, string>> = {
  kafkajs: 'kafkajs@2.2.4',
  platformatic: '@platformatic/kafka',
  // A package with a prebuilt librdkafka.
  'kafka-crab-js': 'kafka-crab-js',
}

interface Row {
  readonly name: string
  readonly work: 'produce' | 'awaited' | 'consume' | 'both'
  readonly recordBytes: number
  readonly perSend: number
}

const rows: readonly Row[] = [
  { name: 'in: 100 B, 1,000 a send', work: 'produce', recordBytes: 100, perSend: 1_000 },
  { name: 'in: 1 KB, 1,000 a send', work: 'produce', recordBytes: 1_000, perSend: 1_000 },
  { name: 'in: one awaited send at a time', work: 'awaited', recordBytes: 100, perSend: 1 },
  { name: 'out: 100 B, by batch', work: 'consume', recordBytes: 100, perSend: 1_000 },
  { name: 'out: 1 KB, by batch', work: 'consume', recordBytes: 1_000, perSend: 1_000 },
  { name: 'in and out at once', work: 'both', recordBytes: 100, perSend: 1_000 },
]

/** Compares Node clients against each broker. Each client runs in its own process. */
export async function benchClient(options: ClientOptions, onRound: (round: Round) => void): Promise<void> {
  const { folder, names } = await bringPeers()
  process.stderr.write(
    'no rows with @confluentinc/kafka-javascript and node-rdkafka: their packages do not have librdkafka built\n',
  )
  await withContestants(options, async (contestants) => {
    for (const contestant of contestants) {
      for (const row of rows) {
        if (options.only !== undefined && !options.only.some((part) => row.name.includes(part))) continue
        const topic = await makeTopic(contestant, 3)
        // Skip the plain socket in the memory test, because it has no state that could grow.
        const clients = ['ottla', ...names, ...(row.work === 'both' ? [] : [SOCKET])]
        if (row.work === 'consume') await fill(contestant, topic, row, options.records)
        for (let round = 0; round < options.rounds; round += 1) {
          const all = new Map<string, Round['measures']>()
          for (const client of inTurn(clients, round)) {
            all.set(client, await runOne(client, { folder, contestant, topic, row, options }))
          }
          for (const [client, measures] of compared(all)) {
            onRound({ row: `${row.name}, ${contestant.name}`, broker: client, measures })
          }
        }
        succeeded(await contestant.client.admin.topics.delete([topic]))
      }
    }
  })
}

/**
 * Adds ratios between Ottla's client and the other clients in the same benchmark round, which ran under the same
 * machine load.
 */
export function compared(all: ReadonlyMap<string, Round['measures']>): [string, Round['measures']][] {
  const others = [...all].filter(([client]) => client !== 'ottla' && client !== SOCKET).map(([, measures]) => measures)
  return [...all].map(([client, measures]) => {
    if (client !== 'ottla') return [client, measures]
    const { recordsPerSecond, cpuPerMillion } = measures
    const ofBest = {
      ofBestOther: recordsPerSecond! / Math.max(...others.map((other) => other.recordsPerSecond!)),
      cpuOfBestOther: Math.min(...others.map((other) => other.cpuPerMillion!)) / cpuPerMillion!,
    }
    const socket = all.get(SOCKET)
    const ofSocket = socket && { ofSocket: recordsPerSecond! / socket.recordsPerSecond! }
    return [client, { ...measures, ...(others.length > 0 && ofBest), ...ofSocket }]
  })
}

/**
 * Installs the peer clients in the cache, once per Node version because some have native code. A client that fails to
 * install or load is reported and skipped.
 */
async function bringPeers(): Promise<{ folder: string; names: readonly string[] }> {
  const folder = cacheFolder('clients', process.version)
  const names: string[] = []
  const manifest = join(folder, 'package.json')
  if (!existsSync(manifest)) writeFileSync(manifest, '{ "private": true }\n')
  for (const [name, source] of Object.entries(peers)) {
    const packageName = source.replace(/(?<=.)@.*$/, '')
    const options = { cwd: folder, timeoutMs: 300_000 }
    if (!existsSync(join(folder, 'node_modules', packageName))) {
      await runProgram('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error', source], options)
    }
    const loading = ['--input-type=module', '--eval', `await import('${packageName}')`]
    const { code, stderr } = await runProgram(process.execPath, loading, options)
    if (code === 0) names.push(name)
    else
      process.stderr.write(
        `no rows with ${name}, which does not load on Node ${process.version}: ${reasonIn(stderr)}\n`,
      )
  }
  return { folder, names }
}

/** Extracts the error message from stderr, without the source line and stack trace. */
function reasonIn(stderr: string): string {
  return /^\w*Error.*$/m.exec(stderr)?.[0] ?? lastLines(stderr, 1)
}

async function fill({ client }: Contestant, topic: string, row: Row, records: number): Promise<void> {
  const producer = client.producer({ lingerMs: 0 })
  const batch = Array.from({ length: row.perSend }, () => ({ value: Buffer.alloc(row.recordBytes, 'v') }))
  for (let count = 0; count < records; count += 20 * row.perSend) {
    await Promise.all(Array.from({ length: 20 }, () => producer.send(topic, batch)))
  }
  await producer.close()
}

async function runOne(
  client: string,
  place: {
    readonly folder: string
    readonly contestant: Contestant
    readonly topic: string
    readonly row: Row
    readonly options: ClientOptions
  },
): Promise<Round['measures']> {
  const { folder, contestant, topic, row, options } = place
  const { work, recordBytes, perSend } = row
  const load = { work, recordBytes, perSend, topic, bootstrap: contestant.target.bootstrap }
  const driver = join(workspaceFolder(), 'tools/bench/drivers/clients/load.mjs')
  const args = [driver, client, JSON.stringify({ ...load, seconds: options.seconds, records: options.records })]
  const run = () => runProgram(process.execPath, args, { cwd: folder, timeoutMs: 300_000 })
  const { result, use } = await measured(contestant, run)
  if (result.code !== 0) throw new Error(`${client}: ${lastLines(result.stderr, 5)}`)
  const { count, warmUpCount, seconds, cpuSeconds, residentMb, grownMb } = JSON.parse(
    lastLines(result.stdout.toString(), 1),
  ) as {
    readonly count: number
    readonly warmUpCount: number
    readonly seconds: number
    readonly cpuSeconds: number
    readonly residentMb: number
    readonly grownMb?: number
  }
  return {
    recordsPerSecond: count / seconds,
    cpuPerMillion: (cpuSeconds / count) * 1e6,
    residentMb,
    grownMb,
    brokerCpuPerMillion: use.cpuSeconds === undefined ? undefined : (use.cpuSeconds / (warmUpCount + count)) * 1e6,
  }
}
