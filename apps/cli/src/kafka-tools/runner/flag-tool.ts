import { maxOf } from '@ottla/platform'
import { explain, UsageError } from '../../errors/report.ts'
import { print } from '../../output/print-text.ts'
import { Flags, type FlagTable, FlagValueError } from './flags.ts'
import { KAFKA_VERSION, type ToolMain } from './tool-main.ts'

export interface FlagTool {
  readonly about: string
  readonly flags: FlagTable
  /** Whether a call without arguments prints the help; true by default. */
  readonly needsFlags?: boolean
  readonly run: (flags: Flags) => Promise<void>
  /** Reports a failure and returns the exit code. By default, prints to standard error and returns 1. */
  readonly onFailure?: (text: string) => number
}

const COMMON = { help: 'print this help', version: 'print the Kafka version that this tool matches' }

/** Creates a tool that has flags but no subcommands. As in Kafka, help goes to standard error and exits with 1. */
export function flagTool({
  about,
  flags: own,
  run,
  needsFlags = true,
  onFailure = toStandardError,
}: FlagTool): ToolMain {
  const table = { ...own, ...COMMON }
  return async (args) => {
    try {
      const flags = new Flags(table, args)
      if ((args.length === 0 && needsFlags) || flags.has('help')) {
        process.stderr.write(helpText(about, table))
        process.exitCode = 1
      } else if (flags.has('version')) print(KAFKA_VERSION)
      else await run(flags)
    } catch (error) {
      if (error instanceof UsageError)
        process.exitCode = toStandardError(`${error.message}\n(add --help for the flags)`)
      else process.exitCode = onFailure(failureText(error))
    }
  }
}

export function failureText(error: unknown): string {
  return error instanceof FlagValueError ? error.message : (explain(error).text ?? String(error))
}

/** Returns a failure handler that prints to both stdout and stderr, because scripts look for the error on either. */
export function toBothStreams(prefix: string, code: number): (text: string) => number {
  return (text) => {
    print(`${prefix}${text}`)
    toStandardError(text)
    return code
  }
}

export function warn(text: string): void {
  process.stderr.write(`${text}\n`)
}

function toStandardError(text: string): number {
  warn(text)
  return 1
}

function helpText(about: string, table: FlagTable): string {
  const width = maxOf(Object.keys(table).map(({ length }) => length))
  const lines = Object.entries(table).map(([usage, text]) => `  --${usage.padEnd(width)}  ${text}\n`)
  return `${about}\n\n${lines.join('')}`
}
