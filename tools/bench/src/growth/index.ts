import { BrokerProcess } from '@ottla/rig'
import {
  brokersOf,
  type CommonOptions,
  chooseRows,
  inTurn,
  parentFolderOf,
  programsOf,
  settingsOf,
} from '../options.ts'
import type { Round } from '../report.ts'
import { Meter } from './meter.ts'
import { manyConnections, manyGroups, manyPartitions, messagesOf } from './subjects.ts'

export interface GrowthOptions extends CommonOptions {
  readonly only?: readonly string[]
}

interface Subject {
  readonly name: string
  run(meter: Meter): Promise<void>
}

const counted = (unit: string, counts: readonly number[], run: (meter: Meter, count: number) => Promise<void>) =>
  counts.map((count): Subject => ({ name: `${count.toLocaleString('en')} ${unit}`, run: (meter) => run(meter, count) }))

const subjects: readonly Subject[] = [
  ...counted('partitions', [1_000, 10_000, 50_000], manyPartitions),
  ...counted('connections', [1_000, 10_000], manyConnections),
  ...counted('groups', [1_000, 20_000], manyGroups),
  ...counted('B messages', [100, 10_000, 1_000_000, 50_000_000], messagesOf),
]

const READY_WITHIN_MS = 600_000

/**
 * Measures how a broker's costs scale with one dimension, using a new broker for each size. No cost should grow faster
 * than linearly.
 */
export async function benchGrowth(options: GrowthOptions, onRound: (round: Round) => void): Promise<void> {
  const programs = programsOf(await brokersOf(options))
  const wanted = chooseRows(subjects, options, (name, part) => ` ${name}`.includes(` ${part}`))
  const settings = { 'message.max.bytes': '60000000', ...settingsOf(options) }
  const launch = { settings, readyWithinMs: READY_WITHIN_MS, ...parentFolderOf(options) }
  for (const { name, run } of wanted) {
    for (let round = 0; round < options.rounds; round++) {
      for (const program of inTurn(programs, round)) {
        const broker = await BrokerProcess.launch(program, launch)
        try {
          await run(new Meter(broker, name, onRound))
        } finally {
          await broker.dispose()
        }
      }
    }
  }
}
