import { ToolError } from '@ottla/rig'
import type { Test, TestFile, TestRun } from './test-run.ts'
import type { Mutation } from './typed-source.ts'

/**
 * Returns the mutations that a file's tests detect. A run costs seconds, so mutations that will probably survive are
 * applied together, and a group is split only if a test fails. A mutation counts only if it makes a test fail alone.
 */
export async function detect(
  run: Pick<TestRun, 'findFailed'>,
  file: TestFile,
  groups: readonly (readonly Mutation[])[],
): Promise<Mutation[]> {
  const detected = new Map<Mutation, readonly Test[]>()
  const search = async (candidates: readonly Mutation[], among: readonly Test[]): Promise<void> => {
    const group = candidates.filter((one) => !detected.has(one) && among.some(({ reached }) => reached.has(one)))
    const [first] = group
    if (first === undefined) return
    const tests = among.filter(({ reached }) => group.some((one) => reached.has(one)))
    const failed = hasOverlap(group) ? tests : await run.findFailed(file, tests, group)
    if (failed.length === 0) return
    if (group.length === 1) return void detected.set(first, failed)
    const suspects = group.filter((one) => failed.some(({ reached }) => reached.has(one)))
    await search(suspects.slice(0, suspects.length / 2), failed)
    await search(suspects.slice(suspects.length / 2), failed)
    await search(group, tests.slice(tests.findLastIndex((test) => failed.includes(test)) + 1))
  }
  for (const group of groups) await search(group, file.tests)

  // A test that needs an earlier test also fails without a mutation. Then only runs of the whole file are evidence.
  const witnesses = [...new Set([...detected.values()].flat())]
  if (witnesses.length === 0 || (await run.findFailed(file, witnesses, [])).length === 0) return [...detected.keys()]
  for (const mutation of detected.keys()) {
    if ((await run.findFailed(file, file.tests, [mutation])).length === 0) detected.delete(mutation)
  }
  if ((await run.findFailed(file, file.tests, [])).length > 0)
    throw new ToolError(`${file.path} now fails without any mutation`)
  return [...detected.keys()]
}

function hasOverlap(group: readonly Mutation[]): boolean {
  return group.some((one, index) =>
    group.slice(0, index).some(({ path, start, end }) => path === one.path && start < one.end && one.start < end),
  )
}
