import { type Command, CommanderError } from 'commander'
import { isWrongUse } from '../../errors/report.ts'
import { respellFlags } from '../../flags/flag-spellings.ts'
import { print } from '../../output/print-text.ts'
import { failureText, warn } from './flag-tool.ts'
import type { ToolMain } from './tool-main.ts'

/** How a tool reports failures. Kafka's tools differ in this, and scripts rely on it. */
export interface FailureStyle {
  /** The exit code for a usage error. Defaults to 1. */
  readonly wrongUseCode?: number
  /** The exit code after printing help. Defaults to `wrongUseCode`. */
  readonly helpCode?: number
  /** The exit code for every error that does not come from the parser. */
  readonly failureCode?: number
  /** Adds a hint about `--help` to usage errors. */
  readonly suggestsHelp?: boolean
  readonly failuresTo?: 'stdout' | 'stderr'
}

/**
 * The tools that Kafka parses with argparse4j, which accepts any unambiguous prefix of a long flag. The others use
 * jopt-simple, which accepts no prefixes, but accepts a long flag with one dash.
 */
const ABBREVIATING_TOOLS =
  /^(kafka-(cluster|features|metadata-quorum|producer-perf-test|storage|transactions|verifiable-.*)|metadata-shell|connect-(mirror-maker|plugin-path))$/

function findAbbreviated(typed: string, longFlags: readonly string[]): string | undefined {
  const candidates = longFlags.filter((flag) => /^--./.test(typed) && flag.startsWith(typed))
  return candidates.length === 1 ? candidates[0] : undefined
}

function findWithOneDash(typed: string): string {
  return `-${typed}`
}

/** Creates a tool whose command line is parsed by Commander. */
export function commandTool(build: () => Command, style: FailureStyle = {}): ToolMain {
  const { wrongUseCode = 1, helpCode = wrongUseCode, failureCode, suggestsHelp, failuresTo } = style
  const throwing = (command: Command): Command => {
    for (const child of command.commands) throwing(child)
    return command.exitOverride()
  }
  return async (args) => {
    try {
      const tool = throwing(build())
      const findFlag = ABBREVIATING_TOOLS.test(tool.name()) ? findAbbreviated : findWithOneDash
      await respellFlags(tool, { findFlag, allowsEmptyValue: true }).parseAsync([...args], { from: 'user' })
    } catch (error) {
      if (error instanceof CommanderError) {
        const { code } = error
        process.exitCode =
          code === 'commander.version' ? 0 : code === 'commander.helpDisplayed' ? helpCode : wrongUseCode
        return
      }
      process.exitCode = failureCode ?? (isWrongUse(error) ? wrongUseCode : 1)
      const text = failureText(error)
      if (suggestsHelp && isWrongUse(error)) warn(`${text}\n(add --help for the options of this command)`)
      else if (failuresTo === 'stdout') print(`Error: ${text}`)
      else warn(text)
    }
  }
}

/**
 * Splits the arguments into the leading connection flags and the rest. Kafka's tools take connection flags before the
 * subcommand, whereas `ottla` commands take them after it.
 */
export function splitAccess(args: readonly string[]): [access: string[], rest: string[]] {
  let count = 0
  while (/^--(bootstrap-|command-config)/.test(args[count] ?? '')) count += args[count]!.includes('=') ? 1 : 2
  return [args.slice(0, count), args.slice(count)]
}
