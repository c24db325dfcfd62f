// @module-tag packaging
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BrokerProcess, freePort, ottla, runProgram, workspaceFolder } from '@ottla/rig'
import { afterEach, beforeEach, expect, type TestContext, test, vi } from 'vitest'
import { npmInstall, packMember, RegistryUnreachable } from './published-package.ts'

let folder: string

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-published-'))
})

afterEach(() => {
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true, force: true })
})

/** Installs the packages, or skips the test if the npm registry is unreachable. */
async function installOrSkip(packages: readonly string[], { skip, task }: TestContext): Promise<void> {
  try {
    await npmInstall(folder, packages)
  } catch (error) {
    if (!(error instanceof RegistryUnreachable)) throw error
    process.stderr.write(`${task.name}: not tried: ${error.message}\n`)
    skip(error.message)
  }
}

test('the CLI names ignore-scripts as the cause if it was installed from git without its build', async () => {
  const bin = join(folder, 'node_modules/ottla/apps/cli/bin')
  cpSync(join(workspaceFolder(), 'apps/cli/bin'), bin, { recursive: true })
  const result = await runProgram(process.execPath, [join(bin, 'ottla.js'), '--version'])
  expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('npm ran with ignore-scripts') })
})

test('the CLI installs from one tarball with npm, and runs a broker and commands', {
  timeout: 300_000,
}, async (context) => {
  await installOrSkip([await packMember('@ottla/cli', folder)], context)
  const installed = join(folder, 'node_modules/@ottla/cli')
  const { dependencies } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'))
  expect(Object.keys(dependencies).filter((name) => name.startsWith('@ottla/'))).toEqual([])
  const files = readdirSync(installed, { recursive: true, encoding: 'utf8' })
  expect(files).toEqual(expect.arrayContaining(['LICENSE', 'NOTICE']))
  expect(files.filter((name) => /\.(map|ts)$|\.test\.|^(src|codegen|testdata|\.turbo)/.test(name))).toEqual([])

  vi.stubEnv('OTTLA_PROGRAM', join(installed, 'bin/ottla.js'))
  const metricsAt = `127.0.0.1:${await freePort()}`
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'metrics.listen': metricsAt } })
  try {
    const run = async (args: readonly string[], input = '') => {
      const { code, stdout, stderr } = await runProgram(
        join(folder, 'node_modules/.bin/ottla'),
        [...args, '--bootstrap-server', broker.bootstrap],
        { input, cwd: folder },
      )
      if (code !== 0) throw new Error(`ottla ${args.join(' ')} ended with ${code}: ${stderr}`)
      return stdout.toString()
    }
    // The codecs are not bundled, so check that each resolves from npm's installation.
    const codecs = ['gzip', 'snappy', 'lz4', 'zstd']
    for (const codec of codecs) await run(['produce', 'greetings', '--compression', codec], `hello ${codec}\n`)
    expect(await run(['consume', 'greetings', '--from', 'earliest', '--exit-at-end'])).toBe(
      codecs.map((codec) => `hello ${codec}\n`).join(''),
    )
    // This command is loaded lazily from a separate file.
    expect(await run(['features', 'describe'])).toContain('metadata.version')
    const metrics = await fetch(`http://${metricsAt}/metrics`)
    expect(await metrics.text()).toMatch(/^kafka_controller_topics 1$/m)
  } finally {
    await broker.dispose()
  }
})
