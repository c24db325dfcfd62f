import { ToolError, workspaceFolder } from '@ottla/rig'
import { checkoutOf, inTurn } from './options.ts'
import type { Round } from './report.ts'
import { runBench } from './run-bench.ts'
import { median } from './statistics.ts'

export interface RegressOptions {
  readonly peer: string
  readonly rounds: number
  readonly only?: readonly string[]
}

interface Part {
  readonly args: readonly string[]
  /** The rows to run, if not all. */
  readonly only?: readonly string[]
  /** The cost that is compared. */
  readonly measure: string
  /** Whether the rounds are so short that it takes more of them. */
  readonly isShort?: true
  /** The contestant that counts, if each build runs its own benchmark. Otherwise this build's benchmark runs both builds. */
  readonly contestant?: string
}

const parts: Readonly<Record<string, Part>> = {
  startup: { args: ['startup', '--topics', '10'], measure: 'readyMs', isShort: true },
  broker: {
    args: ['duel', '--scale', '0.5', '--warm-up-seconds', '2', '--no-floor'],
    only: ['1kb-in', 'lz4-in', '1kb-out', '100-clients'],
    measure: 'cpuMs',
    isShort: true,
  },
  client: {
    args: ['client', '--seconds', '1', '--clients', 'none'],
    only: ['100 B'],
    measure: 'cpuPerMillion',
    contestant: 'ottla',
  },
  streams: {
    args: ['streams', '--records', '700000'],
    only: ['filter, exactly', 'windowed count'],
    measure: 'cpuPerMillion',
  },
  sql: {
    args: ['sql', '--records', '200000', '--no-hand-written'],
    only: ['projection', 'grouped', 'window', 'stream-stream'],
    measure: 'cpuMicros',
  },
}

export const regressParts = Object.keys(parts)

/** A few rounds can agree by chance, so the noise is taken to be at least this share. */
const NOISE_MIN = 0.1

/**
 * Compares two builds' costs of a row. The noise is half the range of the rounds' ratios. With five rounds or more, that
 * leaves out the highest and the lowest, because one disturbed round would otherwise hide any loss.
 */
export function judge(own: readonly number[], peer: readonly number[]) {
  const ratios = own.map((cost, round) => peer[round]! / cost)
  const ratio = median(ratios)
  const usual = ratios.length < 5 ? ratios : ratios.toSorted((a, b) => a - b).slice(1, -1)
  const noise = Math.max(NOISE_MIN, (Math.max(...usual) - Math.min(...usual)) / 2)
  return { ratio, noise, hasLost: !(ratio >= 1 - noise) }
}

/** Runs the headline rows on this build and on another. Returns whether no row has lost more than its noise. */
export async function benchRegress(options: RegressOptions, print: (line: string) => void): Promise<boolean> {
  const peer = checkoutOf(options.peer)
  if (!(options.rounds >= 2)) throw new ToolError('--rounds must be at least 2, to show the noise')
  print(`Speed as a multiple of that of ${peer}, ± the noise. Above 1, this build is faster.`)
  let isKept = true
  for (const name of options.only ?? regressParts) {
    const part = parts[name]!
    const builds = await runPart(part, peer, options.rounds)
    if (builds[0].length === 0) throw new ToolError(`the benchmark of the ${name} has reported no rows`)
    for (const row of new Set(builds[0].map(({ row }) => row))) {
      const costsOf = (rounds: Round[]) => rounds.flatMap((one) => (one.row === row ? one.measures[part.measure]! : []))
      const { ratio, noise, hasLost } = judge(costsOf(builds[0]), costsOf(builds[1]))
      print(`${hasLost ? 'LOST' : 'ok  '}  ${ratio.toFixed(2)}x ± ${noise.toFixed(2)}  ${name}: ${row}`)
      isKept &&= !hasLost
    }
  }
  return isKept
}

async function runPart(part: Part, peer: string, count: number): Promise<[own: Round[], peer: Round[]]> {
  const { only, isShort, contestant } = part
  const args = only === undefined ? part.args : [...part.args, '--only', ...only]
  if (contestant === undefined) {
    const withPeer = [...args, '--peer', peer]
    const all = await runRounds(workspaceFolder(), withPeer, isShort ? count + 2 : count)
    const rounds = all.filter(({ broker }) => broker !== 'node')
    const isOwn = ({ broker }: Round) => broker === rounds[0]!.broker
    return [rounds.filter(isOwn), rounds.filter((round) => !isOwn(round))]
  }
  const builds: [Round[], Round[]] = [[], []]
  for (let round = 0; round < count; round++) {
    for (const [index, folder] of inTurn([...[workspaceFolder(), peer].entries()], round))
      builds[index]!.push(...(await runRounds(folder, args, 1)).filter(({ broker }) => broker === contestant))
  }
  return builds
}

async function runRounds(cwd: string, args: readonly string[], count: number): Promise<Round[]> {
  return (await runBench(cwd, [...args, '--rounds', String(count)])).rounds
}
