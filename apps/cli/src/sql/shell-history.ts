import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { pushAll, spliceAll } from '@ottla/platform'
import { tell } from './statement-output.ts'

export const HISTORY_SIZE = 1000
const MAY_HOLD_SECRET = /passw|secret|token|jaas|credential|\bCREATE\s+\w+\s+CONNECTOR\b/i

/** The statements of this and earlier shells. If its file cannot be used, the shell warns once and continues. */
export class ShellHistory {
  /** The entries, with the newest first. */
  readonly entries: string[] = []
  readonly #file = join(process.env.XDG_STATE_HOME || join(homedir(), '.local', 'state'), 'ottla', 'sql-history')
  #isBroken = false

  constructor() {
    this.#useFile(() => {
      mkdirSync(dirname(this.#file), { recursive: true })
      const lines = existsSync(this.#file) ? readFileSync(this.#file, 'utf8').split('\n').filter(Boolean) : []
      const kept = lines.slice(-HISTORY_SIZE)
      if (lines.length > 2 * HISTORY_SIZE) writeFileSync(this.#file, `${kept.join('\n')}\n`)
      pushAll(this.entries, kept.reverse())
    })
  }

  /** Adds a statement as one entry, unless joining its lines would change a comment or a string. */
  add(lines: readonly string[]): void {
    const canJoin = lines.every((line) => !/--|['`"]/.test(line.replace(/'[^']*'|`[^`]*`|"[^"]*"/g, '')))
    const added = canJoin ? [lines.map((line) => line.trim()).join(' ')] : lines
    if (added.length === 1 && added[0] === this.entries[0]) return
    spliceAll(this.entries, 0, 0, [...added].reverse())
    this.entries.splice(HISTORY_SIZE)
    if (!MAY_HOLD_SECRET.test(lines.join('\n')))
      this.#useFile(() => appendFileSync(this.#file, `${added.join('\n')}\n`, { mode: 0o600 }))
  }

  #useFile(work: () => void): void {
    try {
      if (!this.#isBroken) work()
    } catch (error) {
      this.#isBroken = true
      tell(`The history is not saved: ${(error as Error).message}`)
    }
  }
}
