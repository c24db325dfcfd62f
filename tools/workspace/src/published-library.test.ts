// @module-tag packaging
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { BrokerProcess, ottla, runProgram, SHORT_RUN_NODE_FLAGS, workspaceFolder } from '@ottla/rig'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { npmInstall, packWithDependencies, RegistryUnreachable } from './published-package.ts'

/** The oldest supported TypeScript and Node types, installed alongside the packed libraries. */
const beside = ['typescript@5.4.5', '@types/node@20']
let project: string
let broker: BrokerProcess
let unreachable: string | undefined

beforeAll(async () => {
  project = mkdtempSync(join(tmpdir(), 'ottla-published-library-'))
  cpSync(join(workspaceFolder(), 'tools/workspace/testdata/published-library'), project, { recursive: true })
  try {
    const tarballs = await packWithDependencies('@ottla/kafkajs', project)
    const named = tarballs.map((path) => (path.includes('kafkajs-') ? `kafkajs@file:${path}` : path))
    await npmInstall(project, [...named, ...beside])
  } catch (error) {
    if (!(error instanceof RegistryUnreachable)) throw error
    unreachable = error.message
    process.stderr.write(`the published client: not tried: ${unreachable}\n`)
    return
  }
  broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
}, 300_000)

beforeEach(({ skip }) => {
  if (unreachable !== undefined) skip(unreachable)
})

afterAll(async () => {
  await broker?.dispose()
  rmSync(project, { recursive: true, force: true })
})

function node(...args: string[]) {
  return run(process.execPath, args)
}

async function run(program: string, args: readonly string[]) {
  const env = { ...process.env, NODE_OPTIONS: '', BOOTSTRAP_SERVER: broker.bootstrap }
  const { code, stdout, stderr } = await runProgram(program, [...args], { cwd: project, env })
  return { code, stdout: stdout.toString(), stderr }
}

const everyCodec = { code: 0, stdout: 'none gzip snappy lz4 zstd\n', stderr: '' }

test('the packages contain only code and type declarations', () => {
  const expected =
    /^(package\.json|README\.md|LICENSE|NOTICE|dist\/(cjs|node_modules\/kafkajs)\/package\.json|dist\/(esm|cjs|node_modules\/kafkajs)\/.*\.(js|d\.ts))$/
  for (const name of published()) {
    const files = readdirSync(join(project, 'node_modules', name), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => relative(join(project, 'node_modules', name), join(entry.parentPath, entry.name)))
    expect(files).toEqual(expect.arrayContaining(['LICENSE', 'NOTICE']))
    expect(files.filter((file) => !expected.test(file) || file.includes('.test.'))).toEqual([])
  }
})

test.each([
  ['import, which gives the same classes as require', ['use.mjs']],
  ['require', ['use.cjs']],
  // This is also how jest and other CommonJS-only tools load the packages.
  ['require where ES modules cannot be required', ['--no-experimental-require-module', 'use.cjs']],
])('a program produces and consumes by %s', async (_way, args) => {
  expect(await node(...args)).toEqual(everyCodec)
})

test('jest can use the client without flags', { tags: 'long', timeout: 600_000 }, async () => {
  await npmInstall(project, ['jest@30'])
  const jest = ['node_modules/jest/bin/jest.js', '--rootDir', '.', '--testMatch', '**/in-jest.cjs']
  const { code, stdout, stderr } = await node(...jest)
  expect(stderr).toContain('1 passed')
  expect([code, stdout]).toEqual([0, expect.stringContaining(everyCodec.stdout.trim())])
})

test('Bun runs the same programs', { tags: 'long' }, async ({ skip }) => {
  await npmInstall(project, ['bun@1'])
  const bun = join(project, 'node_modules/.bin/bun')
  const version = await run(bun, ['--version']).catch((error: Error) => ({ code: 1, stderr: error.message }))
  if (version.code !== 0) {
    process.stderr.write(`the published client with Bun: not tried: it does not run here: ${version.stderr}\n`)
    skip('Bun does not run here')
  }
  expect(await run(bun, ['use.mjs'])).toEqual(everyCodec)
  expect(await run(bun, ['use.cjs'])).toEqual(everyCodec)
  expect(await run(bun, ['use-kafkajs.cjs'])).toMatchObject({ code: 0, stdout: 'hello true\n' })
})

test('the KafkaJS-compatible package replaces KafkaJS', async () => {
  expect(await node('use-kafkajs.cjs')).toEqual({ code: 0, stdout: 'hello true\n', stderr: '' })
})

async function expectToCompile(options: readonly string[], files: readonly string[]): Promise<void> {
  const program = readFileSync(join(project, 'program.ts'), 'utf8')
  const imports = entries().map((name, index) => `import * as entry${index} from '${name}'\n`)
  for (const file of files) writeFileSync(join(project, file), imports.join('') + program)
  const strict = ['--noEmit', '--strict', '--target', 'es2022', '--lib', 'es2022', '--types', 'node']
  const result = await node(...SHORT_RUN_NODE_FLAGS, 'node_modules/typescript/bin/tsc', ...strict, ...options, ...files)
  expect(result).toEqual({ code: 0, stdout: '', stderr: '' })
}

test('a strict program compiles with the types of every entry: old module resolution', { tags: 'long' }, () =>
  expectToCompile(['--module', 'commonjs', '--moduleResolution', 'node10'], ['use.ts']),
)

test('a strict program compiles with the types of every entry: ES modules and CommonJS', () =>
  expectToCompile(['--module', 'nodenext'], ['use.mts', 'use.cts']))

test('the codecs fall back to WebAssembly without native libraries', async () => {
  const modules = join(project, 'node_modules')
  const native = readdirSync(modules, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.node'))
  expect(native.length).toBeGreaterThan(0)
  for (const name of native) rmSync(join(modules, name))
  expect(await node('use.cjs')).toEqual(everyCodec)
})

function entries(): string[] {
  return published().flatMap((name) => {
    const manifest = readFileSync(join(project, 'node_modules', name, 'package.json'), 'utf8')
    return Object.keys(JSON.parse(manifest).exports)
      .filter((entry) => entry !== './package.json')
      .map((entry) => `${name}${entry.slice(1)}`)
  })
}

function published(): string[] {
  return [...readdirSync(join(project, 'node_modules/@ottla')).map((name) => `@ottla/${name}`), 'kafkajs']
}
