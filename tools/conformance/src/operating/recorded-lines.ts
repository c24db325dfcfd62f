import { readFileSync } from 'node:fs'

/** A recorded run of one of Kafka's tools. */
export interface ToolRun {
  readonly tool: string
  readonly name: string
  readonly setup: string
  readonly args: readonly string[]
  readonly files?: Readonly<Record<string, string>>
  readonly stdout: string
  readonly exit: number
}

export function readLines<Line>(file: string): Line[] {
  return readFileSync(file, 'utf8')
    .split('\n')
    .filter((text) => text.trim() !== '')
    .map((text) => JSON.parse(text) as Line)
}

/** Counts and prints the results of replaying a recording. */
export class Tally {
  readonly #counts = { agree: 0, known: 0, differ: 0 }

  /** Counts one result. `known` is the reason if the difference is intentional. */
  add(name: string, difference: string | undefined, known?: string): void {
    if (difference === undefined) this.#counts.agree += 1
    else this.#counts[known === undefined ? 'differ' : 'known'] += 1
    if (difference !== undefined)
      process.stdout.write(`${name}: ${known === undefined ? `DIFFERS: ${difference}` : `known: ${known}`}\n`)
  }

  /** Prints the totals and returns whether there were no unexpected differences. */
  finish(): boolean {
    const { agree, known, differ } = this.#counts
    process.stdout.write(`${agree} agree, ${known} known differences, ${differ} differ\n`)
    return agree > 0 && differ === 0
  }
}
