import type { LogLevel } from '../logger.ts'

const methods = { error: 'error', warn: 'warn', info: 'info', debug: 'log', trace: 'log' } as const

/** Writes a line to the console. Errors and warnings go to stderr. */
export function printLine(level: LogLevel, line: string): void {
  console[methods[level]](line)
}
