import type { Outcome } from './results.ts'

/** The state that `npm test` saves after a run of the first tier. */
export interface LastRun {
  readonly nodeVersion: string
  /** A hash of each file that git does not ignore. */
  readonly files: Readonly<Record<string, string>>
  /** The latest outcome of each package. */
  readonly outcomes: Readonly<Record<string, Outcome>>
  /** The packages whose outcome predates a change to one of their dependencies. */
  readonly postponed: readonly string[]
}

export interface Selection {
  readonly members: readonly string[]
  readonly postponed: readonly string[]
}

/** After a change, packages that depend on it are added while the tests are expected to take less than this, over all workers. */
const BUDGET_SECONDS = 45
/** Files outside the packages that no test of the first tier reads. The checks of tidy cover them on every run. */
const PROSE = /^(docs|deploy|\.changeset|\.ci|\.github)\/|^[^/]+\.md$/
/** The files that decide how tests run. */
const RUNNER = /^tools\/workspace\/([^/]+\.mjs|src\/(tiers\/|compare-bytes|allow-thread-listeners))/

export function findChangedFiles(before: LastRun['files'], after: LastRun['files']): string[] {
  return Object.keys({ ...before, ...after }).filter((file) => before[file] !== after[file])
}

/**
 * Chooses the packages to test after the last run. Changed and failed packages always run. Their dependents run, cheapest
 * first, as far as the budget allows; the rest is postponed to the next run in which nothing has changed.
 *
 * `findAffected` returns the packages that have the given files, and those that depend on them.
 */
export function selectMembers(
  members: readonly string[],
  last: Pick<LastRun, 'outcomes' | 'postponed'>,
  changedFiles: readonly string[],
  findAffected: (files: readonly string[]) => readonly string[],
): Selection {
  const memberOf = (file: string) => members.find((member) => file.startsWith(`${member}/`))
  const files = changedFiles.filter((file) => !PROSE.test(file))
  if (files.some((file) => memberOf(file) === undefined || RUNNER.test(file))) return { members, postponed: [] }

  const hasPassed = (member: string) => last.outcomes[member]?.failures.length === 0
  const selected = new Set(members.filter((one) => !hasPassed(one) || files.some((file) => memberOf(file) === one)))
  const imported = files.filter((file) => !/\.(test\.ts|md)$/.test(file))
  const affected = new Set([...last.postponed, ...(imported.length > 0 ? findAffected(imported) : [])])
  const waiting = members.filter((member) => affected.has(member) && !selected.has(member))

  const secondsOf = (member: string) => last.outcomes[member]?.seconds ?? 0
  let seconds = [...selected].reduce((sum, member) => sum + secondsOf(member), 0)
  for (const member of waiting.toSorted((one, other) => secondsOf(one) - secondsOf(other))) {
    seconds += secondsOf(member)
    if (changedFiles.length === 0 || seconds <= BUDGET_SECONDS) selected.add(member)
  }
  return {
    members: members.filter((member) => selected.has(member)),
    postponed: waiting.filter((member) => !selected.has(member)),
  }
}
