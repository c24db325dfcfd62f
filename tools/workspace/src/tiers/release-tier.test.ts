import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runProgram } from '@ottla/rig'
import { describe, expect, it, onTestFinished } from 'vitest'
import { type ReleaseRun, runReleaseTier } from './release-tier.ts'

/** A clone in which the step `sh step NAME` logs its name, and exits with the code that the test has chosen. */
function createClone() {
  const root = mkdtempSync(join(tmpdir(), 'ottla-release-tier-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  execFileSync('git', ['init', '--quiet', root])
  mkdirSync(join(root, '.ci'))
  const write = (file: string, text: string) => writeFileSync(join(root, file), text)
  write('.ci/install', '')
  write('step', 'printf %s "$1" >>.git/ran; exit "$(printenv "$1" || echo 0)"')
  const suites = [
    { name: 'one', steps: ['sh step a', 'sh step b'] },
    { name: 'two', steps: ['sh step c'] },
  ]
  const run = async (options: Partial<ReleaseRun>, exitCodes: Record<string, string> = {}) => {
    write('.git/ran', '')
    const lines: string[] = []
    const code = await runReleaseTier(
      { suites, ...options },
      {
        root,
        stateFolder: join(root, '.git/state'),
        failedSteps: [],
        isInterrupted: (exitCode) => exitCode === 130,
        run: async (file, args, { cwd, env }) =>
          (await runProgram(file, args, { cwd, env: { ...env, ...exitCodes } })).code,
      },
      (line) => lines.push(line),
    )
    return { code, ran: readFileSync(join(root, '.git/ran'), 'utf8'), last: lines.at(-1) }
  }
  return { run, write }
}

describe('the release tier', { tags: 'tools' }, () => {
  it('continues after an interruption', async () => {
    const { run } = createClone()
    expect(await run({}, { b: '130' })).toMatchObject({ code: 130, ran: 'ab' })
    expect(await run({ continue: true })).toEqual({ code: 0, ran: 'bc', last: '3 passed, 0 failed, 0 skipped' })
  })

  it('runs the steps after a failed one, and repeats a step that has failed since it passed', async () => {
    const { run } = createClone()
    await run({})
    expect(await run({}, { a: '1' })).toEqual({ code: 1, ran: 'abc', last: '2 passed, 1 failed, 0 skipped' })
    expect(await run({ continue: true })).toMatchObject({ code: 0, ran: 'a' })
  })

  it('runs a step that begins with a variable', async () => {
    const suites = [{ name: 'one', steps: ['a=0 sh step a'] }]
    expect(await createClone().run({ suites }, { a: '1' })).toMatchObject({ code: 0, ran: 'a' })
  })

  it('starts over if a file has changed', async () => {
    const { run, write } = createClone()
    await run({})
    write('broker.ts', '')
    expect(await run({ continue: true })).toMatchObject({ ran: 'abc' })
  })

  it("passes an option's value as text, and counts a suite without its option as skipped", async () => {
    const { run } = createClone()
    const suites = [{ name: 'outside', steps: ['sh step "$INPUT"'], needs: 'outside' as const }]
    expect(await run({ suites })).toEqual({ code: 0, ran: '', last: '0 passed, 0 failed, 1 skipped' })
    expect(await run({ suites, outside: "ann's $HOME" })).toMatchObject({ ran: "ann's $HOME" })
  })
})
