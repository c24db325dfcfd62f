import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { relative, sep } from 'node:path'
import { BaseSequencer, createVitest, type TestModule, type TestSpecification } from 'vitest/node'
import { formatOutcome, Results } from './results.ts'
import { suiteOfFile, suites, suitesTaggedIn } from './suites.ts'

export interface TestRun {
  readonly root: string
  /** The packages whose first tier runs, as directories. */
  readonly members?: readonly string[]
  /** The suites of the second tier that run. */
  readonly suites?: readonly string[]
  /** The titles of the tests to leave out, by file. */
  readonly omitted?: Readonly<Record<string, RegExp>>
  readonly rejectsSkips: boolean
  /** The reporters that print the details of failures. */
  readonly reporters?: readonly string[]
  readonly print: (line: string) => void
}

/**
 * Runs tests in one vitest, whose workers load each module only once. Returns the results by package or suite, and prints
 * each when its last file has finished.
 */
export async function runTests(run: TestRun): Promise<Map<string, Results>> {
  const groups = [...(run.members ?? []), ...(run.suites ?? [])]
  const results = new Map(groups.map((group) => [group, new Results()]))
  /** The groups that have tests in each file that has not finished. */
  const unfinished = new Map<string, string[]>()

  const onTestModuleEnd = (module: TestModule) => {
    const file = module.relativeModuleId
    const ofFile = unfinished.get(file) ?? []
    unfinished.delete(file)
    const wanted = [...module.children.allTests()].filter(
      ({ fullName }) => !run.omitted?.[file]?.test(fullName.replaceAll(' > ', ' ')),
    )
    for (const group of ofFile) {
      const tests = wanted.filter(({ tags }) => findGroup(run, file, tags) === group)
      results.get(group)!.addFile(module, tests, run.rejectsSkips)
      if (![...unfinished.values()].flat().includes(group)) run.print(formatOutcome(group, results.get(group)!))
    }
  }
  const vitest = await createVitest('test', {
    root: run.root,
    watch: false,
    // One more than the cores, because tests also wait for sockets and other processes.
    maxWorkers: availableParallelism() + 1,
    reporters: [...(run.reporters ?? ['minimal']), { onTestModuleEnd }],
    sequence: { sequencer: InGivenOrder },
  })
  try {
    await vitest.standalone()
    const specifications: [order: number, TestSpecification][] = []
    for (const { moduleId, project } of await vitest.globTestSpecifications()) {
      const file = relative(run.root, moduleId).replaceAll(sep, '/')
      const tagged = suitesTaggedIn(readFileSync(moduleId, 'utf8'))
      const possible = [findGroup(run, file, []), ...tagged.map((tag) => findGroup(run, file, [tag]))]
      const ofFile = groups.filter((group) => possible.includes(group))
      if (ofFile.length === 0) continue
      unfinished.set(file, ofFile)
      const untagged = suites.map(({ name }) => `!${name}`).join(' && ')
      const filter = ofFile.map((group) => (tagged.includes(group) ? group : `(${untagged})`)).join(' || ')
      const omitted = run.omitted?.[file]
      const options = {
        ...(suiteOfFile(file) === undefined && { testTagsFilter: [filter] }),
        ...(omitted && { testNamePattern: new RegExp(`^(?!.*(?:${omitted.source}))`, 's') }),
      }
      specifications.push([
        file === SMOKE_TEST ? -1 : groups.indexOf(ofFile[0]!),
        project.createSpecification(moduleId, options),
      ])
    }
    specifications.sort(([one, a], [other, b]) => one - other || a.moduleId.localeCompare(b.moduleId))
    if (specifications.length === 0) return results

    const { testModules, unhandledErrors } = await vitest.runTestSpecifications(specifications.map(([, one]) => one))
    const others = new Results()
    for (const error of unhandledErrors) others.addFailure('an unhandled error', error as Error)
    for (const file of unfinished.keys()) others.failures.push(`${file}: did not finish`)
    for (const module of testModules) others.failures.push(...findLostTags(module))
    return others.failures.length > 0 ? results.set(OUTSIDE_TESTS, others) : results
  } finally {
    await vitest.close()
  }
}

/** This is the longest file of the first tier, so it starts first. */
const SMOKE_TEST = 'tools/workspace/src/apps.test.ts'

/** The key of the failures that belong to no package or suite. */
export const OUTSIDE_TESTS = 'outside of tests'

/** Returns the suite of a test, or its package if it is in the first tier. */
function findGroup(run: TestRun, file: string, tags: readonly string[]): string | undefined {
  return suiteOfFile(file) ?? tags[0] ?? run.members?.find((member) => file.startsWith(`${member}/`))
}

/** Reports the tags that `suitesTaggedIn` cannot see, because no tier would run their tests. */
function findLostTags(module: TestModule): string[] {
  const found = suitesTaggedIn(readFileSync(module.moduleId, 'utf8'))
  const used = new Set([...module.children.allTests()].flatMap(({ tags }) => tags))
  return [...used]
    .filter((tag) => !found.includes(tag))
    .map(
      (tag) =>
        `${module.relativeModuleId}: write the tag in this file as { tags: '${tag}' }, or no tier runs its tests`,
    )
}

class InGivenOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files
  }
}
