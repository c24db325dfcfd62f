import { join } from 'node:path'
import { lastLines, runProgram, ToolError, workspaceFolder } from '@ottla/rig'
import { installPeers } from './client-peers.ts'
import { type Contestant, makeTopic, measured, removeTopic, withContestants } from './contest.ts'
import { type CommonOptions, chooseRows, inTurn, settingsOf } from './options.ts'
import type { Column, Round } from './report.ts'

export interface ClientOptions extends CommonOptions {
  readonly seconds: number
  readonly records: number
  readonly only?: readonly string[]
  /** The third-party clients to run. All of them run by default. */
  readonly clients?: readonly string[]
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
  { measure: 'ofBatches', title: 'of batches()', digits: 2, better: 'more' },
  { measure: 'ofReleased', title: 'of batches() with release()', digits: 2, better: 'more' },
]

/**
 * The name of the baseline that uses a plain socket instead of a Kafka client. Its throughput is an upper limit for any
 * client.
 */
const SOCKET = 'socket'

/** The driver that reads with `run` and `eachRecords`. It is compared with Ottla's own `batches()`. */
const RUN = 'ottla-run'
/** Like a handler of `run`, this reader of `batches()` may keep the bytes of its records. */
const NO_RELEASE = 'ottla-no-release'

const PARTITION_COUNT = 3
/** The size limit of a topic that is read, so that it stays in the page cache. */
const READ_BYTES_MAX = 500_000_000

interface Row {
  readonly name: string
  readonly work: 'produce' | 'awaited' | 'consume' | 'both' | 'fill'
  readonly recordBytes: number
  readonly perSend: number
  /** Replaces the other clients. */
  readonly against?: readonly string[]
}

const rows: readonly Row[] = [
  { name: 'in: 100 B, 1,000 a send', work: 'produce', recordBytes: 100, perSend: 1_000 },
  { name: 'in: 1 KB, 1,000 a send', work: 'produce', recordBytes: 1_000, perSend: 1_000 },
  { name: 'in: one awaited send at a time', work: 'awaited', recordBytes: 100, perSend: 1 },
  { name: 'out: 100 B, by batch', work: 'consume', recordBytes: 100, perSend: 1_000 },
  { name: 'out: 1 KB, by batch', work: 'consume', recordBytes: 1_000, perSend: 1_000 },
  { name: 'out: 100 B, by run', work: 'consume', recordBytes: 100, perSend: 1_000, against: [NO_RELEASE, RUN] },
  { name: 'in and out at once', work: 'both', recordBytes: 100, perSend: 1_000 },
]

/** Compares Node clients against each broker. Each client runs in its own process. */
export async function benchClient(options: ClientOptions, onRound: (round: Round) => void): Promise<void> {
  const chosen = chooseRows(rows, options)
  const peers = await installPeers(
    (name) => chosen.some(({ against }) => against === undefined) && (options.clients?.includes(name) ?? true),
  )
  // Each consumer is alone in a new group, so the broker need not wait for more members.
  const settings = { 'group.initial.rebalance.delay.ms': '0', ...settingsOf(options) }
  await withContestants(
    options,
    async (contestants) => {
      for (const contestant of contestants) {
        for (const row of chosen) {
          // Skip the plain socket in the memory test, because it has no state that could grow.
          const others = [...peers.keys(), ...(row.work === 'both' ? [] : [SOCKET])]
          const clients = ['ottla', ...(row.against ?? others)]
          const filled = row.work === 'consume' ? await makeTopic(contestant, PARTITION_COUNT) : undefined
          if (filled !== undefined) {
            await runOne('ottla', {
              folder: undefined,
              contestant,
              topic: filled,
              row: { ...row, work: 'fill' },
              options,
            })
          }
          for (let round = 0; round < options.rounds; round += 1) {
            const all = new Map<string, Round['measures']>()
            for (const client of inTurn(clients, round)) {
              // A client that writes gets an empty topic, so that it neither reads nor waits for the data of other clients.
              const topic = filled ?? (await makeTopic(contestant, PARTITION_COUNT))
              all.set(client, await runOne(client, { folder: peers.get(client), contestant, topic, row, options }))
              if (filled === undefined) await removeTopic(contestant, topic)
            }
            for (const [client, measures] of compared(all)) {
              onRound({ row: `${row.name}, ${contestant.name}`, broker: client, measures })
            }
          }
          if (filled !== undefined) await removeTopic(contestant, filled)
        }
      }
    },
    settings,
  )
}

/**
 * Adds ratios between Ottla's client and the other clients in the same benchmark round, which ran under the same
 * machine load.
 */
export function compared(all: ReadonlyMap<string, Round['measures']>): [string, Round['measures']][] {
  const others = [...all]
    .filter(([client]) => !['ottla', RUN, NO_RELEASE, SOCKET].includes(client))
    .map(([, measures]) => measures)
  return [...all].map(([client, measures]) => {
    const ratioTo = (other: string) => measures.recordsPerSecond! / all.get(other)!.recordsPerSecond!
    if (client === RUN) return [client, { ...measures, ofBatches: ratioTo(NO_RELEASE), ofReleased: ratioTo('ottla') }]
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

async function runOne(
  client: string,
  place: {
    /** The directory in which a third-party client is installed. */
    readonly folder: string | undefined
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
  const records = Math.min(options.records, Math.floor(READ_BYTES_MAX / recordBytes))
  const args = [driver, client, JSON.stringify({ ...load, seconds: options.seconds, records })]
  const run = () => runProgram(process.execPath, args, { cwd: folder ?? workspaceFolder(), timeoutMs: 300_000 })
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
  if (count === 0) throw new ToolError(`${client} had no records left after its warm-up; raise --records or --seconds`)
  return {
    recordsPerSecond: count / seconds,
    cpuPerMillion: (cpuSeconds / count) * 1e6,
    residentMb,
    grownMb,
    brokerCpuPerMillion: use.cpuSeconds === undefined ? undefined : (use.cpuSeconds / (warmUpCount + count)) * 1e6,
  }
}
