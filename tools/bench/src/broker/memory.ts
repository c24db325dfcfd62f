import { setTimeout as delay } from 'node:timers/promises'
import { memoryOf } from '@ottla/rig'
import { makeTopic, withContestants } from '../contest.ts'
import { runProduceLoad } from '../load/produce-load.ts'
import { buildBatches, workloads } from '../load/workload.ts'
import { brokersOf, programsOf, type ThroughputOptions } from '../options.ts'
import type { Column, Round } from '../report.ts'
import { drain, produceLoadOf } from './throughput.ts'

export const memoryColumns: readonly Column[] = [{ measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' }]

const idleMs = 3_000

/** Measures a broker's memory when idle, at peak load and after the load. Each round uses a new process. */
export async function benchMemory(options: ThroughputOptions, onRound: (round: Round) => void): Promise<void> {
  // Reject an external broker, because this benchmark needs a new process for each round.
  programsOf(await brokersOf(options))
  const [workload] = workloads
  const batches = await buildBatches(workload!, options.batchBytes, 8)
  for (let round = 0; round < options.rounds; round++) {
    await withContestants(options, async (contestants) => {
      for (const contestant of contestants) {
        const report = (row: string, bytes: number) =>
          onRound({ row, broker: contestant.name, measures: { residentMb: bytes / 1024 / 1024 } })
        await delay(idleMs)
        report('idle', (await memoryOf(contestant.pid!)).residentBytes)
        const topic = await makeTopic(contestant, options.partitions)
        await runProduceLoad(contestant.target, produceLoadOf(options, workload!, batches, topic, options.bytes))
        await drain(contestant, options, topic, workload!)
        report('under load, at most', (await memoryOf(contestant.pid!)).peakBytes)
        await delay(idleMs)
        report('idle again', (await memoryOf(contestant.pid!)).residentBytes)
      }
    })
  }
}
