import { CommanderError } from 'commander'
import { loadYaml } from '../output/lazy-yaml.ts'
import { onStdoutError } from '../output/print-text.ts'
import { guardTerminal } from '../output/terminal-guard.ts'

/** Runs a command line with `run`, and converts a failure to a message and an exit code. */
export async function runProgram(args: readonly string[], run: () => Promise<unknown>): Promise<void> {
  // Removes the listener first, so that repeated calls in tests register it only once.
  process.stdout.off('error', onStdoutError).on('error', onStdoutError)
  guardTerminal(process.stdout)
  guardTerminal(process.stderr)
  try {
    if (args.some((word) => word.endsWith('yaml'))) await loadYaml()
    await run()
  } catch (error) {
    // `--help` and `--version` also end by throwing. They return early, because the error reporter imports the client,
    // which is slow to load.
    if (error instanceof CommanderError && error.exitCode === 0) return
    const { reportAndExit } = await import('../errors/report.ts')
    reportAndExit(error)
  }
}
