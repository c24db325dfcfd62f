import type { BrokerProgram } from '@ottla/rig'
import { hasMinio } from '@ottla/tiered-storage/testing'
import { brokersOf, type CommonOptions, inTurn, programsOf } from '../options.ts'
import type { Column, Round } from '../report.ts'
import { measureStart } from './many-segments.ts'
import { directoryStore, withPlugIn, withS3, withTieredBroker } from './stores.ts'
import { measureTraffic, type TrafficOptions } from './traffic.ts'

export const tieredParts = ['directory', 's3', 's3-slow', 'start'] as const

export interface TieredOptions extends CommonOptions, TrafficOptions {
  readonly segments: readonly string[]
  readonly only: readonly (typeof tieredParts)[number][]
}

export const tieredColumns: readonly Column[] = [
  { measure: 'mbPerSecond', title: 'MB/s', digits: 0, better: 'more' },
  { measure: 'p50Ms', title: 'p50 ms', digits: 2, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 2, better: 'less' },
  { measure: 'readyMs', title: 'ready ms', digits: 0, better: 'less' },
  { measure: 'cpuSeconds', title: 'CPU s', digits: 2, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
  { measure: 'peakMb', title: 'peak MB', digits: 0, better: 'less' },
]

const S3_DELAYS_MS = { s3: 0, 's3-slow': 50 } as const

/** Measures tiered storage. Only the first broker runs on S3, because Aiven's S3 back end is not on Maven Central. */
export async function benchTiered(options: TieredOptions, onRound: (round: Round) => void): Promise<void> {
  const programs = await Promise.all(
    programsOf(await brokersOf(options)).map((each) => withPlugIn(each, options.kafkaVersion)),
  )
  const traffic = (program: BrokerProgram, label: string, store: Readonly<Record<string, string>>) =>
    withTieredBroker(program, store, options, (contestant) =>
      measureTraffic(contestant, options, (row, measures) =>
        onRound({ row: `${label}: ${row}`, broker: program.name, measures }),
      ),
    )
  const start = (program: BrokerProgram, count: number) =>
    withTieredBroker(program, directoryStore, options, async (contestant, broker) => {
      const row = `start with ${count.toLocaleString('en-US')} remote segments`
      onRound({ row, broker: program.name, measures: await measureStart(contestant, broker, count) })
    })

  for (const part of options.only) {
    if (part.startsWith('s3') && !hasMinio) {
      process.stderr.write(`skipping ${part}: put minio on the PATH, or set OTTLA_MINIO\n`)
      continue
    }
    for (let round = 0; round < options.rounds; round += 1) {
      if (part === 'directory') {
        for (const program of inTurn(programs, round)) await traffic(program, part, directoryStore)
      } else if (part === 'start') {
        for (const count of options.segments)
          for (const program of inTurn(programs, round)) await start(program, Number(count))
      } else {
        const delayMs = S3_DELAYS_MS[part]
        await withS3(delayMs, (store) => traffic(programs[0]!, delayMs === 0 ? 'S3' : `S3 + ${delayMs} ms`, store))
      }
    }
  }
}
