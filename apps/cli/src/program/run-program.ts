import { CommanderError } from 'commander'
import { loadYaml } from '../output/lazy-yaml.ts'
import { endWithReader } from '../output/print-text.ts'

/** Runs a command line with `run`, and turns a failure into a message and an exit code. */
export async function runProgram(args: readonly string[], run: () => Promise<unknown>): Promise<void> {
  // Once, however often a test calls this.
  process.stdout.off('error', endWithReader).on('error', endWithReader)
  try {
    if (args.some((word) => word.endsWith('yaml'))) await loadYaml()
    await run()
  } catch (error) {
    // Help and the version end by a throw too. They should not wait for the client, whose errors the report knows.
    if (error instanceof CommanderError && error.exitCode === 0) return
    const { reportAndExit } = await import('../errors/report.ts')
    reportAndExit(error)
  }
}
