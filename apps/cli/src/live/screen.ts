import { printable } from '../output/printable.ts'
import { verbatim } from '../output/terminal-guard.ts'

/** Switches to the alternate screen, hides the cursor and disables line wrapping. */
const ENTER = '\x1b[?1049h\x1b[?25l\x1b[?7l'
const LEAVE = '\x1b[?7h\x1b[?25h\x1b[?1049l'

/** A full-screen terminal view. The title line stays fixed while the other lines scroll. */
export class Screen {
  readonly #closed = new AbortController()
  #title = ''
  #lines: readonly string[] = []
  #top = 0

  constructor() {
    process.stdout.write(verbatim(ENTER))
    process.stdout.on('resize', this.#draw)
    process.on('exit', this.close)
    if (process.stdin.isTTY) process.stdin.setRawMode(true).on('data', this.#onKeys).resume()
  }

  /** Aborted when the user quits. */
  get closed(): AbortSignal {
    return this.#closed.signal
  }

  /** How many lines fit below the title. */
  get height(): number {
    return Math.max((process.stdout.rows || 24) - 2, 1)
  }

  show(title: string, lines: readonly string[] = this.#lines): void {
    this.#title = title
    this.#lines = lines
    this.#draw()
  }

  readonly close = (): void => {
    if (this.closed.aborted) return
    this.#closed.abort()
    process.off('exit', this.close)
    process.stdout.off('resize', this.#draw).write(verbatim(LEAVE))
    if (process.stdin.isTTY) process.stdin.setRawMode(false).off('data', this.#onKeys).pause()
  }

  readonly #onKeys = (bytes: Buffer): void => {
    const page = this.height
    const moves: Record<string, number> = { j: 1, '[B': 1, k: -1, '[A': -1, ' ': page, '[6~': page, '[5~': -page }
    // In raw mode, Ctrl-C arrives as a byte instead of a signal.
    if (bytes.includes('q') || bytes.includes(3)) this.close()
    for (const [key] of String(bytes).matchAll(/\[[AB]|\[[56]~|[jk ]/g)) this.#top += moves[key]!
    this.#draw()
  }

  readonly #draw = (): void => {
    if (this.closed.aborted) return
    const { height } = this
    const { length } = this.#lines
    this.#top = Math.max(0, Math.min(this.#top, length - height))
    const shown = Array.from({ length: height }, (_, index) => this.#lines[this.#top + index] ?? '')
    const help =
      length > height
        ? `q quits, arrows scroll: lines ${this.#top + 1} to ${this.#top + height} of ${length}`
        : 'q quits'
    const cut = (line: string) => `\x1b[2K${printable(line).slice(0, process.stdout.columns || 80)}`
    process.stdout.write(verbatim(`\x1b[H${[this.#title, ...shown, help].map(cut).join('\r\n')}`))
  }
}
