import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'

export function readLines<Line>(file: string): Line[] {
  return readFileSync(file, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((text) => JSON.parse(text) as Line)
}

export function differenceOf(ours: unknown, recorded: unknown): string | undefined {
  return isDeepStrictEqual(ours, recorded)
    ? undefined
    : `\n  ours     ${JSON.stringify(ours)}\n  recorded ${JSON.stringify(recorded)}`
}

/** Counts the matching and differing lines of a recording. */
export class Tally {
  readonly #tell: (line: string) => void
  readonly #excused = new Map<string, number>()
  #count = 0
  #agreeing = 0
  #hasFailed = false

  constructor(tell: (line: string) => void) {
    this.#tell = tell
  }

  add(name: string, difference: string | undefined): void {
    this.#count += 1
    if (difference === undefined) this.#agreeing += 1
    else this.#tell(`${name}: ${difference}`)
    this.#hasFailed ||= difference !== undefined
  }

  /** Counts a line that differs intentionally or cannot be compared. */
  excuse(reason: string): void {
    this.#count += 1
    this.#excused.set(reason, (this.#excused.get(reason) ?? 0) + 1)
  }

  /** Prints the totals. Returns true if some lines matched and none differed unexpectedly. */
  close(file: string): boolean {
    this.#tell(`${file}: ${this.#agreeing} of ${this.#count} lines agree`)
    for (const [reason, count] of this.#excused) this.#tell(`  ${count}: ${reason}`)
    return this.#agreeing > 0 && !this.#hasFailed
  }
}
