import { readdirSync, readFileSync } from 'node:fs'
import { memoryOf } from '@ottla/rig'
import { type Contestant, makeTopic, removeTopic, warmMemory, withContestants } from '../contest.ts'
import { type FranzFlags, runFranz } from '../franz.ts'
import { type CommonOptions, chooseRows, inTurn, settingsOf } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'

export interface ThreadsOptions extends CommonOptions {
  readonly bytes: number
  readonly only?: readonly string[]
}

export const threadsColumns: readonly Column[] = [
  { measure: 'mbPerMainSecond', title: 'MB per main s', digits: 0, better: 'more' },
  { measure: 'mainMs', title: 'main CPU ms', digits: 0, better: 'less' },
  { measure: 'cpuMs', title: 'total CPU ms', digits: 0, better: 'less' },
  { measure: 'thread1', title: 'thread 1 %', digits: 0, better: 'more' },
  { measure: 'thread2', title: 'thread 2 %', digits: 0, better: 'more' },
  { measure: 'requestsPerSecond', title: 'requests/s', digits: 0, better: 'more' },
  { measure: 'p50Ms', title: 'p50 ms', digits: 3, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
]

interface Row {
  readonly name: string
  /** With `request`, each client sends one record, and waits for the response. */
  readonly command: 'produce' | 'consume' | 'request'
  readonly partitions: number
  readonly isTls: boolean
  readonly flags?: FranzFlags
}

const SMALL = { batchBytes: 16_384 }
const LZ4 = { batchBytes: 131_072, compression: 'lz4' }
const rows: readonly Row[] = [
  { name: 'TLS fetch', command: 'consume', partitions: 6, isTls: true },
  { name: 'TLS produce, 16 KB, six partitions', command: 'produce', partitions: 6, isTls: true, flags: SMALL },
  { name: 'plain produce, 16 KB, six partitions', command: 'produce', partitions: 6, isTls: false, flags: SMALL },
  { name: 'lz4 produce, 128 KB, one partition', command: 'produce', partitions: 1, isTls: false, flags: LZ4 },
  { name: 'lz4 produce, 128 KB, six partitions', command: 'produce', partitions: 6, isTls: false, flags: LZ4 },
  { name: 'one record, TLS, 1 client', command: 'request', partitions: 6, isTls: true, flags: { clients: 1 } },
  { name: 'one record, TLS, 100 clients', command: 'request', partitions: 6, isTls: true, flags: { clients: 100 } },
]
const RECORD_BYTES = 1_000
/** A row of one-record requests sends one request for this many of `--bytes`. */
const BYTES_PER_REQUEST = 40_000

/** Measures how much of a broker's work is left on its main thread, which limits it on a machine with many cores. */
export async function benchThreads(options: ThreadsOptions, onRound: (round: Round) => void): Promise<void> {
  const chosen = chooseRows(rows, options)
  const withBroker = (mode: string, work: (broker: Contestant) => Promise<void>) =>
    withContestants({ ...options, tls: true }, ([broker]) => work(broker!), {
      'network.threads.mode': mode,
      'num.network.threads': '2',
      ...settingsOf(options),
    })
  await withBroker('on', (on) =>
    withBroker('off', async (off) => {
      for (const row of chosen) {
        // Round 0 is a warm-up.
        for (let round = 0; round <= options.rounds; round++) {
          for (const broker of inTurn([off, on], round)) {
            const measures = await runRow(broker, row, options.bytes)
            if (round > 0) onRound({ row: row.name, broker: broker === on ? 'threads on' : 'threads off', measures })
          }
        }
      }
    }),
  )
}

async function runRow(broker: Contestant, row: Row, bytes: number): Promise<Measures> {
  const { command } = row
  const { bootstrap, authority }: { bootstrap: string; authority?: string } = row.isTls
    ? broker.target
    : broker.plainTarget!
  const topic = await makeTopic(broker, row.partitions)
  const size =
    command === 'request'
      ? { records: Math.ceil(bytes / BYTES_PER_REQUEST), recordBytes: 200 }
      : { records: Math.ceil(bytes / RECORD_BYTES), recordBytes: RECORD_BYTES }
  const flags = { bootstrap, authority, topic, acks: 'all', ...size, ...row.flags }
  if (command === 'consume') await runFranz('produce', { ...size, topic, bootstrap: broker.plainTarget!.bootstrap })
  if (command === 'produce') warmMemory(bytes)
  const measures = await measureThreads(broker.pid!, async () => {
    const { records, seconds, p50Ms } = await runFranz(command, flags)
    return command === 'request' ? { requestsPerSecond: records / seconds, p50Ms } : { bytes: records * RECORD_BYTES }
  })
  await removeTopic(broker, topic)
  return measures
}

async function measureThreads(pid: number, work: () => Promise<Measures>): Promise<Measures> {
  const before = new Map(readThreads(pid).map(({ id, cpuMs }) => [id, cpuMs]))
  const { bytes, ...measures } = await work()
  const threads = readThreads(pid)
  const used = (chosen: typeof threads) => chosen.reduce((sum, { id, cpuMs }) => sum + cpuMs - (before.get(id) ?? 0), 0)
  const cpuMs = used(threads)
  const [thread1, thread2] = threads
    .filter(({ name }) => name === 'ottla-network')
    .map((thread) => (100 * used([thread])) / cpuMs)
  const mainMs = used(threads.filter(({ id }) => id === pid))
  return {
    ...measures,
    mbPerMainSecond: bytes && bytes / 1_000 / mainMs,
    mainMs,
    cpuMs,
    thread1,
    thread2,
    residentMb: (await memoryOf(pid)).residentBytes / 2 ** 20,
  }
}

function readThreads(pid: number) {
  return readdirSync(`/proc/${pid}/task`).map((id) => {
    const read = (file: string) => readFileSync(`/proc/${pid}/task/${id}/${file}`, 'utf8')
    return { id: Number(id), name: read('comm').trim(), cpuMs: Number.parseInt(read('schedstat'), 10) / 1e6 }
  })
}
