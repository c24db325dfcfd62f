import { ToolError } from '@ottla/rig'
import type { Test, TestFile, TestRun } from './test-run.ts'
import type { Mutation } from './typed-source.ts'

/**
 * Returns the mutations that a file's tests detect. Mutations that will probably survive are
 * applied together, and a group is split only if a test fails. A mutation counts only if it makes a test fail alone.
 */
export async function detect(
  run: Pick<TestRun, 'findFailed' | 'hasHung'>,
  file: TestFile,
  mutations: readonly Mutation[],
  triedAlone: readonly Mutation[] = [],
): Promise<Mutation[]> {
  const detected = new Map<Mutation, readonly Test[]>()
  const search = async (candidates: readonly Mutation[], among: readonly Test[]): Promise<void> => {
    const group = candidates.filter((one) => !detected.has(one) && among.some(({ reached }) => reached.has(one)))
    const [first] = group
    if (first === undefined) return
    const tests = among.filter(({ reached }) => group.some((one) => reached.has(one)))
    const nested = group.filter((one, index) => group.slice(0, index).some((other) => overlaps(one, other)))
    if (nested.length > 0) {
      await search(
        group.filter((one) => !nested.includes(one)),
        tests,
      )
      return search(nested, tests)
    }
    const failed = await run.findFailed(file, tests, group)
    if (failed.length === 0) return
    if (group.length === 1) return void detected.set(first, failed)
    const suspects = group.filter((one) => failed.some(({ reached }) => reached.has(one)))
    // Bisection would wait for the same hang at every level.
    const size = run.hasHung ? 1 : Math.ceil(suspects.length / 2)
    for (let start = 0; start < suspects.length; start += size)
      await search(suspects.slice(start, start + size), failed)
    await search(group, tests.slice(tests.findLastIndex((test) => failed.includes(test)) + 1))
  }
  // The first tests that call a piece of code are the most likely to detect its mutation.
  for (const one of triedAlone) await search([one], file.tests.filter(({ reached }) => reached.has(one)).slice(0, 2))
  await search(mutations, file.tests)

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

function overlaps(one: Mutation, other: Mutation): boolean {
  return one.path === other.path && one.unit.start < other.unit.end && other.unit.start < one.unit.end
}
