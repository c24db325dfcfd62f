import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export const SEEDS_FILE = join(import.meta.dirname, '..', 'seeds.txt')

/** One seed of `seeds.txt`. */
export interface FailedSeed {
  readonly workload: string
  readonly seed: number
  /** The name that the run must pass to `noteSituation`. */
  readonly situation: string
  /** The fault that once followed from the situation. */
  readonly remark: string
}

export function failedSeeds(path = SEEDS_FILE): FailedSeed[] {
  return parseFailedSeeds(readFileSync(path, 'utf8'))
}

/** Parses `seeds.txt`. Lines that start with `#` are comments. */
export function parseFailedSeeds(text: string): FailedSeed[] {
  const seeds: FailedSeed[] = []
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (line.trim() === '' || line.startsWith('#')) continue
    const match = /^([a-z-]+) (0|[1-9]\d*) ([a-z-]+): (.+)$/.exec(line)
    if (match === null) throw new Error(`seeds.txt, line ${index + 1}: not "WORKLOAD SEED SITUATION: FAULT": ${line}`)
    seeds.push({ workload: match[1]!, seed: Number(match[2]), situation: match[3]!, remark: match[4]! })
  }
  return seeds
}

export function formatFailedSeed({ workload, seed, situation, remark }: FailedSeed): string {
  return `${workload} ${seed} ${situation}: ${remark}`
}
