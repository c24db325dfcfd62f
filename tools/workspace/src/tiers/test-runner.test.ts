// @module-tag tools
import { expect, it, onTestFinished, vi } from 'vitest'
import type { TestRun } from './test-runner.ts'
import { TemporaryClone } from './testing/temporary-clone.ts'

/** Runs the given test files in a temporary workspace, and returns the closing lines. */
async function summarize(files: Record<string, string>, run: Partial<TestRun>): Promise<string[]> {
  using clone = new TemporaryClone(files)
  return await clone.runTests(run)
}

/** Written in two parts, because vitest would apply a whole tag to this file. */
const fileTag = (name: string) => `// @module${'-tag'} ${name}\n`
const members = ['packages/a']
const oneFile = (text: string) => ({ 'packages/a/src/a.test.ts': text })

it('runs every test in exactly one tier and suite, wherever its file is', async () => {
  const fails = (title: string, options = '{}') => `it('${title}', ${options}, () => { throw new Error('ran') })\n`
  const files = {
    ...oneFile(fails('plain') + fails('costly', "{ tags: 'slow' }") + fails('server', "{ tags: 'databases' }")),
    'tools/sim/src/b.test.ts': fileTag('slow') + fails('file'),
    'packages/a/src/c.test.ts': fileTag('sim') + fails('seed', "{ tags: 'slow' }"),
    'tools/sim/src/d.test.ts': fails('untagged'),
  }
  const titles = async (run: Partial<TestRun>) =>
    (await summarize(files, { rejectsSkips: true, ...run }))
      .slice(0, -1)
      .map((line) => / > (\w+).*: ran$/.exec(line)?.[1])
  expect((await titles({ members: [...members, 'tools/sim'] })).sort()).toEqual(['plain', 'untagged'])
  expect((await titles({ suites: ['slow'] })).sort()).toEqual(['costly', 'file'])
  expect((await titles({ suites: ['databases', 'sim'] })).sort()).toEqual(['seed', 'server'])
})

it('fails on a skip only if skips are rejected', async () => {
  const files = oneFile("it('needs a server', ({ skip }) => skip('not installed'))")
  expect(await summarize(files, { members })).toEqual(['0 passed, 0 failed, 1 skipped'])
  expect(await summarize(files, { members, rejectsSkips: true })).toEqual([
    'failed: packages/a/src/a.test.ts > needs a server: skipped in CI (not installed)',
    '0 passed, 1 failed, 0 skipped',
  ])
})

it('neither runs nor counts a long test in a short run', async () => {
  const files = {
    ...oneFile(`${fileTag('sim')}let count = 0
      describe('seeds', () => { it('1 to 9', () => { count++ }); it('10 to 99', { tags: 'long' }, () => { count++ }) })
      it('counts', () => expect(count).toBe(1))`),
    'packages/a/src/b.test.ts': `${fileTag('sim')}${fileTag('long')}throw new Error('imported')`,
  }
  const run = { suites: ['sim'], omitsLong: true, rejectsSkips: true }
  expect(await summarize(files, run)).toEqual(['2 passed, 0 failed, 0 skipped'])
  expect((await summarize(files, { suites: ['sim'] })).at(-1)).toBe('2 passed, 2 failed, 0 skipped')
})

it('shares passes between short and whole runs, unless a long test has not run', async () => {
  using clone = new TemporaryClone({
    ...oneFile(`${fileTag('sim')}it('quick', () => {})`),
    'packages/a/src/b.test.ts': `${fileTag('sim')}it('quick', () => {}); describe('seeds', { tags: 'long' }, () => it('all', () => {}))`,
  })
  const run = async (omitsLong: boolean) => (await clone.runTests({ suites: ['sim'], omitsLong })).at(-1)
  expect([await run(true), await run(false)]).toEqual(Array(2).fill('2 passed, 0 failed, 0 skipped'))
  clone.write({ 'pnpm-lock.yaml': 'new' })
  expect([await run(false), await run(true)]).toEqual([
    '3 passed, 0 failed, 0 skipped',
    '0 passed, 0 failed, 0 skipped',
  ])
  expect((await clone.runTests({ suites: ['sim'], omitsLong: true }))[0]).toMatch(/^2 reused/)
})

it('fails on a log line or a warning, unless Node announces a deprecation', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  const files = oneFile(`import { writeSync } from 'node:fs'
    it('prints', () => {
      writeSync(2, '{"level":"error"}\\n')
      process.emitWarning('old', 'DeprecationWarning')
      process.emitWarning('stray')
      return new Promise(setImmediate)
    })`)
  expect(await summarize(files, { members, rejectsOutput: true })).toEqual([
    'failed: a test printed: {"level":"error"}',
    expect.stringMatching(/^failed: a test printed: .* Warning: stray$/),
    '1 passed, 2 failed, 0 skipped',
  ])
})

it('prints a failure once, with its file, while that file still runs', async () => {
  // Vitest throttles a file's results, and can hold the last one until the next update. An annotation sends those that wait.
  using clone = new TemporaryClone(
    oneFile(`import { existsSync } from 'node:fs'
      it('fails', () => { throw new Error('broken') })
      it('waits', async ({ annotate }) => {
        await annotate('waiting')
        await expect.poll(() => existsSync(import.meta.dirname + '/seen'), { timeout: 60_000 }).toBe(true)
      }, 90_000)`),
  )
  const failures: string[] = []
  const print = (line: string) => {
    if (line.includes('broken')) failures.push(line)
    clone.write({ 'packages/a/src/seen': '' })
  }
  expect((await clone.runTests({ members, print })).at(-1)).toBe('1 passed, 1 failed, 0 skipped')
  expect(failures).toEqual(['FAILED  packages/a/src/a.test.ts > fails (line 2): broken'])
})

it('lists retries', async () => {
  const files = oneFile("it('replays', ({ annotate }) => annotate('timed out', 'retry'))")
  expect(await summarize(files, { members })).toEqual([
    'retried: packages/a/src/a.test.ts > replays: timed out',
    '1 passed, 0 failed, 0 skipped',
  ])
})

it.each([
  ['an import', "throw new Error('broken')", 'broken'],
  ['a hook', "describe('a', () => { afterAll(() => { throw new Error('broken') }); it('b', () => {}) })", 'broken'],
  [
    'an unhandled rejection',
    "it('a', () => { Promise.reject(new Error('broken')); return new Promise(setImmediate) })",
    'broken',
  ],
  ['a tag that it cannot find', "const tags = ['slow']; it('a', { tags }, () => {})", 'no tier runs its tests'],
])('fails because of %s', async (_cause, text, message) => {
  const lines = await summarize(oneFile(text), { members })
  expect(lines).toEqual([expect.stringContaining(message), expect.stringContaining(' 1 failed')])
})
