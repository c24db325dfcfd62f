import { createHash } from 'node:crypto'
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { hashFiles } from './file-hashes.ts'
import type { ReleaseSuite } from './release-suites.ts'
import type { Workspace } from './workspace.ts'

export interface ReleaseRun {
  readonly suites: readonly ReleaseSuite[]
  /** Whether to leave out the steps that have already passed with the same files. */
  readonly continue?: boolean
  readonly outside?: string | undefined
  readonly 'base-image'?: string
}

/** This only catches a hang, so it allows for a busy machine. */
const STEP_TIMEOUT = '90m'

/** Runs every step of the suites, also after a failure, and returns the exit code. */
export async function runReleaseTier(
  run: ReleaseRun,
  workspace: Pick<Workspace, 'root' | 'stateFolder' | 'failedSteps' | 'run' | 'isInterrupted'>,
  print: (line: string) => void,
): Promise<number> {
  const files = hashFiles(workspace.root)
  if (files === undefined) {
    print('The release tier needs a git clone, because it builds earlier releases from the history.')
    return 2
  }
  const state = createHash('sha1').update(process.version).update(JSON.stringify(files)).digest('hex')
  const journal = join(workspace.stateFolder, `release-${state}.jsonl`)
  mkdirSync(workspace.stateFolder, { recursive: true })
  const earlier = run.continue && existsSync(journal) ? readFileSync(journal, 'utf8').split('\n') : []

  const summary: string[] = []
  const failures = [...workspace.failedSteps]
  let [passed, skipped] = [0, 0]
  for (const { name, steps, needs } of run.suites) {
    const input = needs === undefined ? '' : run[needs]
    if (input === undefined) {
      summary.push(`not run  ${name}: no --${needs} was given`)
      skipped += steps.length
      continue
    }
    const [startedMs, failedBefore] = [performance.now(), failures.length]
    for (const step of steps) {
      const entry = (hasPassed: boolean) => JSON.stringify({ step, input, hasPassed })
      const isDone = earlier.lastIndexOf(entry(true)) > earlier.lastIndexOf(entry(false))
      print(`== ${name}: ${step}${isDone ? ' (passed earlier)' : ''}`)
      // `timeout` passes a signal on to all processes of the step. With CI set, a check that cannot run fails.
      const script = `. .ci/install && exec timeout --verbose --kill-after=1m ${STEP_TIMEOUT} env ${step} </dev/null`
      const env = { ...process.env, CI: 'true', INPUT: input, INIT_CWD: workspace.root, OTTLA_TEST_ALL: '' }
      const code = isDone ? 0 : await workspace.run('bash', ['-c', script], { cwd: workspace.root, env })
      if (workspace.isInterrupted(code)) {
        print('Interrupted. Add --continue to the same command to run the remaining steps.')
        return code
      }
      appendFileSync(journal, `${entry(code === 0)}\n`)
      if (code === 0) passed++
      else failures.push(`${name}: ${step} (exit code ${code})`)
    }
    const minutes = ((performance.now() - startedMs) / 60_000).toFixed(1)
    summary.push(`${failures.length > failedBefore ? 'FAILED' : 'ok'}  ${name} (${minutes} min)`)
  }
  for (const line of [...summary, ...failures.map((failure) => `failed: ${failure}`)]) print(line)
  print(`${passed} passed, ${failures.length} failed, ${skipped} skipped`)
  return failures.length > 0 ? 1 : 0
}
