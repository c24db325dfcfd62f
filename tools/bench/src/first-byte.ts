import { spawn } from 'node:child_process'
import { BrokerProcess, ottla, ottlaFile } from '@ottla/rig'
import { type CommonOptions, parentFolderOf, settingsOf } from './options.ts'
import type { Column, Round } from './report.ts'
import { median } from './statistics.ts'

const RUNS = 7

export const firstByteColumns: readonly Column[] = [
  { measure: 'firstByteMs', title: 'first byte ms', digits: 0, better: 'less' },
  { measure: 'overNodeMs', title: 'ms over node -e 0', digits: 0, better: 'less' },
  { measure: 'timesNode', title: 'times node -e 0', digits: 2, better: 'less' },
]

/** Measures the milliseconds from exec to a command's first byte of output, with `node -e 0` as the baseline. */
export async function benchFirstByte(options: CommonOptions, onRound: (round: Round) => void): Promise<void> {
  const broker = await BrokerProcess.launch(ottla(), { settings: settingsOf(options), ...parentFolderOf(options) })
  const commands = ['--help', 'consume --help', 'topics list', 'groups list', 'cluster describe']
  try {
    for (let round = 0; round < options.rounds; round++) {
      for (const row of commands) {
        const args = [ottlaFile(), ...row.split(' '), ...(row.endsWith('--help') ? [] : ['-b', broker.bootstrap])]
        const [bare, ours]: [number[], number[]] = [[], []]
        for (let run = 0; run < RUNS; run++) {
          bare.push(await firstByteOf(['-e', '0']))
          ours.push(await firstByteOf(args))
        }
        const [nodeMs, firstByteMs] = [median(bare), median(ours)]
        const measures = { firstByteMs, overNodeMs: firstByteMs - nodeMs, timesNode: firstByteMs / nodeMs }
        onRound({ row: `ottla ${row}`, broker: broker.name, measures })
      }
    }
  } finally {
    await broker.dispose()
  }
}

/** Returns the time until the first byte of output, or until exit if there is no output. */
export function firstByteOf(args: readonly string[]): Promise<number> {
  const startMs = performance.now()
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  let firstMs: number | undefined
  child.stdout.on('data', () => {
    firstMs ??= performance.now()
  })
  return new Promise((resolve, reject) => {
    child.on('error', reject).on('close', (code) => {
      if (code === 0) resolve((firstMs ?? performance.now()) - startMs)
      else reject(new Error(`node ${args.join(' ')} exited with ${code}`))
    })
  })
}
