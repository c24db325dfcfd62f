import { connect } from '@ottla/client'
import { apacheKafka, BrokerProcess, ottla } from '@ottla/rig'
import { groupsLoaded } from '../handover/groups.ts'
import { lineCount, viewDifferences, viewWhole, type WholeView } from '../handover/whole-view.ts'
import { checkFolder } from './check.ts'
import { endOpenTransactions } from './end-transactions.ts'
import { newestCreateTime, readExpectation } from './expectation.ts'
import type { Finding } from './finding.ts'
import { FolderCopy } from './folder-copy.ts'
import { silentMetadata } from './folder-files.ts'
import { goOn } from './go-on.ts'
import { programAtTime } from './program-at-time.ts'

export interface FolderOptions {
  /** An Apache Kafka version that opens the data directory instead of Ottla. */
  readonly kafka?: string
  /** An Apache Kafka version that opens the directory at the end, and must serve the same. */
  readonly reopen?: string
  /** Uses the real clock, instead of shifting it to the time of the newest record. */
  readonly clockNow?: boolean
}

/** The findings after one way of opening the data directory. */
export interface FolderRound {
  readonly name: string
  readonly findings: readonly Finding[]
}

const INT32_MAX = 2 ** 31 - 1

/**
 * The largest expiry settings. Producer state lasts at most 24.8 days, so an old directory's producers may still expire.
 */
const largestExpiry = {
  'producer.id.expiration.ms': String(INT32_MAX),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': String(INT32_MAX),
  'transactional.id.expiration.ms': String(INT32_MAX),
  'offsets.retention.minutes': String(INT32_MAX),
}

/**
 * Starts a broker on a copy of a data directory and checks that it serves the expected contents: initially, after a
 * clean restart and after a kill -9. Then continues writing as each idempotent producer in the directory. The broker's
 * clock is set to the latest record's time, so that recent state has not expired.
 */
export async function judgeFolder(
  source: string,
  expectationFile: string,
  options: FolderOptions = {},
): Promise<FolderRound[]> {
  const expectation = readExpectation(expectationFile)
  const [original, copy] = [await FolderCopy.of(source), await FolderCopy.of(source)]
  const isNow = options.clockNow === true || (options.kafka ?? options.reopen) !== undefined
  const atMs = isNow ? Date.now() : newestCreateTime(expectation)
  const real = options.kafka === undefined ? ottla() : await apacheKafka(options.kafka)
  const program = isNow ? real : programAtTime(real, atMs)
  const forgottenBeforeMs = atMs - INT32_MAX
  const check = { expectation, original: original.data, forgottenBeforeMs }
  const rounds: FolderRound[] = []
  try {
    const broker = await BrokerProcess.launch(program, { folder: copy.folder, settings: largestExpiry })
    try {
      const look = async (name: string) => {
        const findings = await withClient(broker.bootstrap, (client) => checkFolder(client, check))
        rounds.push({ name, findings })
      }
      await look('opened')
      await broker.stop()
      await broker.start()
      await look('stopped and opened again')
      await broker.kill()
      await broker.start()
      await look('killed and opened again')

      const findings: Finding[] = []
      await withClient(broker.bootstrap, async (client) => {
        for (const { topic, partition, isolation } of expectation.partitions) {
          if (isolation === 'read_committed') continue
          findings.push(await goOn(client, { topic, partition, forgottenBeforeMs, timestampMs: atMs }))
        }
        findings.push(...(await endOpenTransactions(client)))
      })
      const view = options.reopen && (await withClient(broker.bootstrap, (client) => viewWhole(client, {})))
      await broker.stop()
      const [before, after] = [await silentMetadata(original.data), await silentMetadata(copy.data)]
      const differences = before.filter((line) => !after.includes(line)).map((line) => `${line} is gone`)
      findings.push({ subject: 'the cluster', aspect: 'kept', count: before.length, differences })
      rounds.push({ name: 'written to and stopped', findings })
      if (view) rounds.push(await reopen(copy.folder, options.reopen!, view))
      return rounds
    } finally {
      await broker.dispose()
    }
  } finally {
    original.remove()
    copy.remove()
  }
}

async function reopen(folder: string, version: string, before: WholeView): Promise<FolderRound> {
  const kafka = await BrokerProcess.launch(await apacheKafka(version), {
    folder,
    settings: largestExpiry,
    readyWithinMs: 180_000,
  })
  try {
    await withClient(kafka.bootstrap, (client) => groupsLoaded(client, before))
    const differences = viewDifferences(before, await withClient(kafka.bootstrap, (client) => viewWhole(client, {})))
    return {
      name: `opened by Kafka ${version}`,
      findings: [{ subject: 'the cluster', aspect: 'kept', count: lineCount(before), differences }],
    }
  } finally {
    await kafka.dispose()
  }
}

async function withClient<T>(
  bootstrap: string,
  job: (client: Awaited<ReturnType<typeof connect>>) => Promise<T>,
): Promise<T> {
  const client = await connect({ bootstrapServers: bootstrap, retryTimeoutMs: 20_000 })
  try {
    return await job(client)
  } finally {
    await client.close()
  }
}
