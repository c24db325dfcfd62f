import { fstatSync } from 'node:fs'
import { verbatim } from './terminal-guard.ts'

const REDRAW_MS = 250
const ERASE = verbatim('\r\x1b[K')

let isDrawn = false

/** Removes the status line, so that other output can take its place. The next redraw brings it back. */
export function eraseStatus(): void {
  if (isDrawn) process.stderr.write(ERASE)
  isDrawn = false
}

/** Writes a line to standard error, above the status line if there is one. */
export function printNotice(text: string): void {
  eraseStatus()
  process.stderr.write(`${text}\n`)
}

/** Whether standard error is a terminal and standard output is not piped to another program that may write to it. */
export function canShowStatus(): boolean {
  if (!process.stderr.isTTY || process.env.TERM === 'dumb') return false
  const output = fstatSync(1)
  return !output.isFIFO() && !output.isSocket()
}

/** Keeps a status line updated while `work` runs. `text` returns `undefined` when no line should be shown. */
export async function withStatus<T>(text: (() => string | undefined) | undefined, work: () => Promise<T>): Promise<T> {
  if (text === undefined || !canShowStatus()) return work()
  const timer = setInterval(() => {
    const line = text()
    if (line === undefined) return
    process.stderr.write(ERASE)
    process.stderr.write(line.slice(0, (process.stderr.columns || 80) - 1))
    isDrawn = true
  }, REDRAW_MS)
  try {
    return await work()
  } finally {
    clearInterval(timer)
    eraseStatus()
  }
}
