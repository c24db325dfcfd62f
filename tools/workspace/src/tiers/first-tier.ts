import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { hashFiles } from './file-hashes.ts'
import type { Outcome } from './results.ts'
import { findChangedFiles, type LastRun, selectMembers } from './selection.ts'
import { OUTSIDE_TESTS, runTests } from './test-runner.ts'
import type { Workspace } from './workspace.ts'

/** Runs the checks, and the first tier of the packages that have changed since the last run, or of all packages. */
export async function runFirstTier(
  workspace: Workspace,
  options: { isFull: boolean; rejectsSkips: boolean },
): Promise<Outcome[]> {
  const { root, members, bin } = workspace
  const stateFile = join(workspace.stateFolder, 'first-tier.json')
  const files = hashFiles(root)
  const last = options.isFull || files === undefined ? undefined : readLastRun(stateFile)
  const changed = last && files ? findChangedFiles(last.files, files) : []
  const selection = last
    ? selectMembers(members, last, changed, (some) => findAffected(workspace, some))
    : { members, postponed: [] }
  // The rules of biome.json look at one file at a time. A change to that file selects all packages.
  const linted = selection.members.length === members.length ? ['.'] : changed.filter((file) => file in files!)

  const step = async (name: string, command: string, args: readonly string[]) => {
    const code = await workspace.runQuietly(command, args)
    console.log(`${code === 0 ? 'ok' : 'FAILED'}  ${name}`)
    if (code !== 0) workspace.failedSteps.push(name)
  }
  const [results] = await Promise.all([
    runTests({
      root,
      members: selection.members,
      rejectsSkips: options.rejectsSkips,
      rejectsOutput: options.rejectsSkips,
      print: console.log,
    }),
    linted.length > 0 &&
      step('lint', bin('biome'), ['check', '--diagnostic-level=warn', '--no-errors-on-unmatched', ...linted]),
    step('layers', bin('turbo'), ['boundaries', '--no-color']),
    step('tidy', process.execPath, [join('tools', 'tidy', 'bin', 'tidy.js')]),
  ])

  const outcomes = { ...last?.outcomes, ...Object.fromEntries(results) }
  const current = members.filter((member) => !selection.postponed.includes(member))
  const strayFailures = results.get(OUTSIDE_TESTS)
  // A failed check or a stray error has no package to repeat, so the next run starts from the same state as this one.
  if (files !== undefined && strayFailures === undefined && workspace.failedSteps.length === 0) {
    const state: LastRun = { nodeVersion: process.version, files, outcomes, postponed: selection.postponed }
    writeFileSync(stateFile, JSON.stringify(state))
  }
  const unchangedCount = current.length - selection.members.length
  if (unchangedCount > 0) console.log(`ok  ${unchangedCount} packages are unaffected since they last passed`)
  if (selection.postponed.length > 0) {
    console.log(`not tested yet, but affected: ${selection.postponed.join(', ')}. Run npm test again to test them.`)
  }
  return [...current.map((member) => outcomes[member]!), ...(strayFailures ? [strayFailures] : [])]
}

function readLastRun(file: string): LastRun | undefined {
  const last = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as LastRun) : undefined
  return last?.nodeVersion === process.version ? last : undefined
}

function findAffected({ root, members, bin }: Workspace, files: readonly string[]): string[] {
  const args = ['show', 'projects', '--affected', '--json', '--stdin']
  const names: string[] = JSON.parse(
    execFileSync(bin('nx'), args, { cwd: root, encoding: 'utf8', input: files.join('\n') }),
  )
  const nameOf = (member: string) => JSON.parse(readFileSync(join(root, member, 'package.json'), 'utf8')).name
  return members.filter((member) => names.includes(nameOf(member)))
}
