// @module-tag tools
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { type ReleaseRun, runReleaseTier } from './release-tier.ts'
import { TemporaryClone } from './testing/temporary-clone.ts'

/** `node tools/step.cjs NAME` logs its name, reads the file of that name, and does what the variable of that name says. */
const STEP = `const fs = require('node:fs')
const name = process.argv[2]
fs.appendFileSync('.git/ran', name)
fs.existsSync('tools/' + name)
if (process.env[name] === 'fail') process.exit(1)
if (process.env[name] === 'retry') console.log('retried: a scenario')
if (process.env[name] === 'hang') {
  const server = require('node:child_process').spawn('sleep', ['600'], { detached: true, stdio: 'ignore' })
  fs.writeFileSync('.git/server', String(server.pid))
}`
const step = (name: string) => `node tools/step.cjs ${name}`

function createClone() {
  const clone = new TemporaryClone({ 'tools/step.cjs': STEP })
  onTestFinished(() => {
    vi.unstubAllEnvs()
    clone[Symbol.dispose]()
  })
  const suites = [
    { name: 'one', steps: [step('a'), step('b')], lock: 'order', minutes: 2 },
    { name: 'two', steps: [step('c')], lock: 'order', minutes: 0 },
  ]
  const read = (name: string) => readFileSync(join(clone.root, '.git', name), 'utf8')
  const run = async (options: Partial<ReleaseRun> = {}, variables: Record<string, string> = {}) => {
    clone.write({ '.git/ran': '' })
    vi.unstubAllEnvs()
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
    const lines: string[] = []
    const print = (text: string) => void lines.push(...text.split('\n'))
    const base = { root: clone.root, suites, store: clone.openStore(), reuses: true, failedSteps: [], print }
    const code = await runReleaseTier({ ...base, ...options })
    return { code, ran: [...read('ran')].sort().join(''), order: read('ran'), lines, last: lines.at(-1) }
  }
  const isServerAlive = () => {
    const status = `/proc/${read('server')}/status`
    return existsSync(status) && !/^State:\s+Z/m.test(readFileSync(status, 'utf8'))
  }
  return { clone, run, read, isServerAlive }
}

it('runs only the steps whose inputs have changed, and counts the others apart', async () => {
  const { clone, run } = createClone()
  expect(await run()).toMatchObject({ code: 0, ran: 'abc', last: '3 passed, 0 failed, 0 skipped' })
  clone.write({ 'tools/b': '', 'docs/page.md': '' })
  const { ran, lines } = await run()
  expect([ran, ...lines.slice(-2)]).toEqual(['b', expect.stringMatching(/^2 reused/), '1 passed, 0 failed, 0 skipped'])
})

it('runs the steps after a failed one, and repeats a step that has failed or was retried since it passed', async () => {
  const { run } = createClone()
  await run()
  const second = await run({ reuses: false }, { a: 'fail', c: 'retry' })
  expect(second).toMatchObject({ code: 1, ran: 'abc', last: '2 passed, 1 failed, 0 skipped' })
  expect(await run()).toMatchObject({ code: 0, ran: 'ac' })
})

it('keeps the temporary files of a step only if it has failed', async () => {
  const { run, read } = createClone()
  const isKept = async (code: number) => {
    await run({ suites: [{ name: 'one', steps: [`printf $TMPDIR >.git/folder; touch $TMPDIR/log; exit ${code}`] }] })
    const folder = read('folder')
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    return existsSync(join(folder, 'log'))
  }
  expect([await isKept(0), await isKept(1)]).toEqual([false, true])
})

it('starts the longest suite first', async () => {
  const suites = ['a', 'b', 'c'].map((name, minutes) => ({ name, steps: [step(name)], lock: 'order', minutes }))
  expect(await createClone().run({ suites })).toMatchObject({ order: 'cba' })
})

it.runIf(process.platform === 'linux')(
  'runs a background suite at the lowest priority, beside the others',
  async () => {
    const { run, read } = createClone()
    const suites = [
      { name: 'first', steps: ['mkfifo .git/gate; touch .git/open; cat .git/gate'], cores: 1000 },
      {
        name: 'sweep',
        steps: ['nice >.git/priority; until test -e .git/open; do :; done; echo >.git/gate'],
        isBackground: true as const,
      },
    ]
    expect(await run({ suites })).toMatchObject({ code: 0 })
    expect(read('priority')).toBe('19\n')
  },
)

it('always runs a step that it cannot trace, and another run of the runner', async () => {
  const { run } = createClone()
  const suites = [
    { name: 'shell', steps: ['printf a >>.git/ran'] },
    { name: 'nested', steps: [step('b')], inputs: 'own' as const },
  ]
  await run({ suites })
  expect(await run({ suites })).toMatchObject({ ran: 'ab' })
})

it('names the seed of a reused step', async () => {
  const { run } = createClone()
  const suites = [{ name: 'one', steps: [step('"$SEED"')] }]
  const { order } = await run({ suites })
  expect((await run({ suites })).lines[0]).toBe(`reused  one: ${step('"$SEED"')} (SEED=${order})`)
})

it('repeats a failed step with its seed until it has passed with that seed', async () => {
  const { clone, run } = createClone()
  const suites = [{ name: 'one', steps: [`${step('"$SEED"')} && test -z "$BREAKS"`] }]
  const { order: seed } = await run({ suites }, { BREAKS: 'yes' })
  expect(await run({ suites }, { BREAKS: 'yes' })).toMatchObject({ code: 1, order: seed })
  expect((await run({ suites, reuses: false })).order).not.toBe(seed)
  expect(await run({ suites })).toMatchObject({ code: 0, order: seed })
  expect(await run({ suites })).toMatchObject({ code: 0, order: '' })
  clone.write({ [`tools/${seed}`]: '' })
  expect((await run({ suites })).order).not.toBe(seed)
})

it.runIf(process.platform === 'linux')('ends a detached server when its step times out', async () => {
  const { clone, run, isServerAlive } = createClone()
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const running = run({ suites: [{ name: 'one', steps: [step('a')] }], timeoutMs: 60 * 60_000 }, { a: 'hang' })
  await expect.poll(() => existsSync(join(clone.root, '.git/server')), { timeout: 60_000 }).toBe(true)
  vi.advanceTimersByTime(60 * 60_000)
  expect((await running).lines.at(-2)).toBe(`failed: one: ${step('a')} (not done after 60 minutes)`)
  await expect.poll(isServerAlive, { timeout: 60_000 }).toBe(false)
})

it('continues after an interruption', async () => {
  const { clone, run } = createClone()
  const listeners = process.listeners('SIGHUP')
  const running = run({}, { b: 'hang' })
  await expect.poll(() => existsSync(join(clone.root, '.git/server')), { timeout: 60_000 }).toBe(true)
  process.listeners('SIGHUP').find((listener) => !listeners.includes(listener))!('SIGHUP')
  const { code, ran, lines } = await running
  expect([code, ran, lines.at(-2)]).toEqual([129, 'ab', '1 passed, 0 failed, 0 skipped'])
  expect(await run()).toMatchObject({ code: 0, ran: 'bc' })
})

it("passes an option's value as text, and counts a suite without its option as skipped", async () => {
  const { run } = createClone()
  const suites = [{ name: 'outside', steps: [`x=1 ${step('"$INPUT"')}`], needs: 'outside' as const }]
  expect(await run({ suites })).toMatchObject({ code: 0, ran: '', last: '0 passed, 0 failed, 1 skipped' })
  expect(await run({ suites, outside: "ann's $HOME" })).toMatchObject({ order: "ann's $HOME" })
})
