import { join } from 'node:path'
import type { Results } from './results.ts'
import { runTests, type TestRun } from './test-runner.ts'
import type { Workspace } from './workspace.ts'

/** Runs the checks beside the tests of the first tier. */
export async function runFirstTier(workspace: Workspace, run: TestRun): Promise<Results[]> {
  const { members, bin } = workspace
  const check = async (name: string, command: string, args: readonly string[]) => {
    const code = await workspace.runQuietly(command, args)
    run.print(`${code === 0 ? 'ok' : 'FAILED'}  ${name}`)
    if (code !== 0) workspace.failedSteps.push(name)
  }
  const [results] = await Promise.all([
    runTests({ ...run, members, rejectsOutput: run.rejectsSkips }),
    check('lint', bin('biome'), ['check', '--diagnostic-level=warn', '.']),
    check('layers', bin('turbo'), ['boundaries', '--no-color']),
    check('tidy', process.execPath, [join('tools', 'tidy', 'bin', 'tidy.js')]),
  ])
  return [...results.values()]
}
