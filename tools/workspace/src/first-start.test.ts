// @module-tag packaging
// @module-tag long
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AppProcess, freePorts, runProgram, workspaceFolder } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'

const WITHIN_MS = 600_000

function createClone(): string {
  const root = workspaceFolder()
  const clone = mkdtempSync(join(tmpdir(), 'ottla-first-start-'))
  onTestFinished(() => rmSync(clone, { recursive: true, force: true }))
  const files = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  })
  for (const file of files.split('\0')) {
    if (file !== '' && existsSync(join(root, file))) cpSync(join(root, file), join(clone, file))
  }
  return clone
}

test('a plain first npm start builds only the broker, and the first command builds the rest', {
  timeout: 2 * WITHIN_MS,
}, async () => {
  const clone = createClone()
  const [port, controllerPort] = await freePorts(2)
  const listeners = `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`
  const start = () => new AppProcess('npm start', 'npm', ['--prefix', clone, 'start', '--', '--override', listeners])
  let broker = start()
  onTestFinished(() => broker.stop())
  await broker.printed(/ready in/, WITHIN_MS)
  await broker.stop()
  broker = start()
  await broker.printed(/ready in/, WITHIN_MS)
  expect(broker.output).not.toContain('Building')
  expect(existsSync(join(clone, 'apps/cli/dist/ottla.js'))).toBe(false)

  const ottla = (...args: string[]) =>
    runProgram(
      process.execPath,
      [join(clone, 'apps/cli/bin/ottla.js'), ...args, '--bootstrap-server', `127.0.0.1:${port}`],
      { timeoutMs: WITHIN_MS },
    )
  const created = await ottla('topics', 'create', 'events')
  expect(created).toMatchObject({ code: 0, stderr: expect.stringContaining('Building ottla') })
  const consumed = await ottla('consume', 'events', '--exit-at-end')
  expect(consumed).toMatchObject({ code: 0, stderr: expect.not.stringContaining('Building') })
})

test('the first npm start installs only what the CLI needs, and npm run setup adds the rest', {
  timeout: 2 * WITHIN_MS,
}, async () => {
  const clone = createClone()
  const [port, controllerPort, consolePort] = await freePorts(3)
  const listeners = `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`
  const flags = ['--override', listeners, '--with', `console=127.0.0.1:${consolePort}`]

  const broker = new AppProcess('npm start', 'npm', ['--prefix', clone, 'start', '--', ...flags])
  onTestFinished(() => broker.stop())
  await broker.printed(/ready in/, WITHIN_MS)
  expect(broker.output).toMatch(/Installing the packages of the ottla command .* s\nBuilding ottla /)
  expect(await (await fetch(`http://127.0.0.1:${consolePort}/`)).text()).toContain('<title>')
  for (const unneeded of ['node_modules/.bin/tsc', 'packages/client/dist'])
    expect(existsSync(join(clone, unneeded)), unneeded).toBe(false)

  const setup = await runProgram('npm', ['--prefix', clone, 'run', 'setup'], { timeoutMs: WITHIN_MS })
  expect(setup.code, `${setup.stdout}${setup.stderr}`).toBe(0)
  const example = await runProgram(
    process.execPath,
    [join(clone, 'examples/first-minute/first-minute.mjs'), `127.0.0.1:${port}`],
    { timeoutMs: WITHIN_MS },
  )
  expect(example.stdout.toString(), example.stderr).toContain('grace')

  const typo = await runProgram('npm', ['--prefix', clone, 'run', 'test:all', '--', 'simm'], { timeoutMs: WITHIN_MS })
  expect(typo).toMatchObject({ code: 2, stderr: expect.stringContaining('There is no suite named simm.') })
  expect(existsSync(join(clone, 'tools/sim/dist')), 'compiled before the arguments were checked').toBe(false)
})
