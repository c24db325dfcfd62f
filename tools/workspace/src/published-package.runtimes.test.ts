// @module-tag release
import { spawn } from 'node:child_process'
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { useKafka } from '@ottla/testing/vitest'
import { build } from 'esbuild'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { addFromClone, npmInstall } from './published-package.ts'

const timeout = 1_200_000
const IN_JEST = JSON.stringify({ testMatch: ['**/in-jest.cjs'], moduleFileExtensions: ['js', 'cjs', 'json', 'node'] })
const folder = mkdtempSync(join(tmpdir(), 'ottla-runtimes-'))
const kafka = useKafka()
afterAll(() => rmSync(folder, { recursive: true, force: true }))

function createEnvironment() {
  const offline = { DO_NOT_TRACK: '1', NEXT_TELEMETRY_DISABLED: '1', DENO_NO_UPDATE_CHECK: '1' }
  return { ...process.env, ...offline, NODE_ENV: 'production', NODE_PATH: '', KAFKA_BROKERS: kafka.brokers.join() }
}

async function run(cwd: string, command: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram(command, args, {
    cwd,
    env: createEnvironment(),
    timeoutMs: timeout,
  })
  expect(code, `${stdout}${stderr}`).toBe(0)
  return String(stdout)
}

/** Installs a tool, and returns its node_modules. */
async function installTool(name: string): Promise<string> {
  const cache = join(homedir(), '.cache/ottla/runtimes', name.replace(/\W/g, '-'))
  mkdirSync(cache, { recursive: true })
  await npmInstall(cache, [name])
  return join(cache, 'node_modules')
}

describe('the client', { timeout }, () => {
  const project = join(folder, 'client')
  const app = join(project, 'app.mjs')
  const OUTPUT = 'run 200\nloop 200\n'
  beforeAll(async () => {
    cpSync(join(import.meta.dirname, '../testdata/runtimes-app.mjs'), app)
    await addFromClone(project, ['@ottla/client'])
  }, timeout)

  it.each([
    ['bun', 1, []],
    ['deno', 2, ['run', '--allow-all']],
  ])('runs on %s', async (name, major, args) => {
    const program = join(await installTool(`${name}@${major}`), '.bin', name)
    expect(await run(project, program, ...args, app, name)).toBe(OUTPUT)
  })

  it.each(['cjs', 'esm'] as const)('runs in a %s bundle of esbuild', async (format) => {
    const outfile = join(folder, format === 'cjs' ? 'app.cjs' : 'app.mjs')
    await build({
      entryPoints: [app],
      outfile,
      format,
      bundle: true,
      minify: true,
      platform: 'node',
      logLevel: 'error',
    })
    expect(await run(folder, process.execPath, outfile, format)).toBe(OUTPUT)
  })

  it('runs in a bundle of webpack', async () => {
    const webpack = JSON.stringify(join(await installTool('webpack@5'), 'webpack'))
    const config = JSON.stringify({ mode: 'production', target: 'node', entry: app, output: { path: folder } })
    const script = `require(${webpack})(${config}, (error, stats) => console.log(error ?? stats.compilation.errors))`
    expect(await run(project, process.execPath, '--eval', script)).toBe('[]\n')
    // The bundle remembers the paths of its sources, which a server does not have.
    renameSync(project, `${project}-away`)
    onTestFinished(() => renameSync(`${project}-away`, project))
    expect(await run(folder, process.execPath, 'main.js', 'webpack')).toBe(OUTPUT)
  })

  it("runs in the manual's route of Next.js", async () => {
    const page = readFileSync(join(workspaceFolder(), 'docs/client/runtimes.md'), 'utf8')
    mkdirSync(join(project, 'app/orders'), { recursive: true })
    writeFileSync(join(project, 'app/orders/route.js'), /```js\n(.*?)```/s.exec(page)![1]!)
    await npmInstall(project, ['next@16', 'react@19', 'react-dom@19'])
    const next = join(project, 'node_modules/.bin/next')
    await run(project, next, 'build')
    const server = spawn(next, ['start', '--hostname', '127.0.0.1', '--port', '0'], {
      cwd: project,
      env: createEnvironment(),
    })
    onTestFinished(() => void server.kill())
    let output = ''
    server.stdout.on('data', (chunk) => {
      output += chunk
    })
    await expect.poll(() => output, { timeout: 120_000 }).toContain('Ready')
    const response = await fetch(`${/http:\/\/127[\d.:]+/.exec(output)}/orders`, {
      method: 'POST',
      body: 'order '.repeat(2_000),
    })
    expect(await response.json()).toEqual({ offset: 0 })
  })
})

it('runs libraries that load KafkaJS through the alias', { timeout }, async () => {
  const project = mkdtempSync(join(folder, 'alias-'))
  await addFromClone(project, ['kafkajs'])
  await npmInstall(project, [
    'moleculer@0.14',
    '@moleculer/channels@0.1.8',
    '@opentelemetry/sdk-trace-node@2',
    '@opentelemetry/instrumentation-kafkajs@0.32.0',
  ])
  cpSync(join(import.meta.dirname, '../testdata/kafkajs-libraries.cjs'), join(project, 'test.cjs'))
  expect(await run(project, process.execPath, '--test', '--test-timeout=180000', 'test.cjs')).toContain('pass 2')
})

describe('the alias', { timeout }, () => {
  /** Returns a project with the alias as `kafkajs`, and one with KafkaJS itself. Both find the tools in their parent. */
  async function createProjects(tools: string[], manager = 'npm') {
    const parent = mkdtempSync(join(folder, 'alias-'))
    await npmInstall(parent, [...tools, 'kafkajs@2.2.4'])
    cpSync(join(import.meta.dirname, '../testdata/kafkajs-alias'), parent, { recursive: true })
    const project = join(parent, 'alias')
    cpSync(join(import.meta.dirname, '../testdata/kafkajs-alias'), project, { recursive: true })
    writeFileSync(join(project, 'package.json'), '{ "private": true }')
    const path = manager === 'npm' ? [] : [join(await installTool('pnpm@10'), '.bin')]
    if (manager === 'pnpm') writeFileSync(join(project, 'pnpm-workspace.yaml'), '')
    await addFromClone(project, ['kafkajs'], { PATH: [...path, process.env.PATH].join(delimiter) })
    return { project, parent }
  }

  it.each(['npm', 'pnpm'])('has the spans of KafkaJS in Datadog and Sentry, installed by %s', async (manager) => {
    const { project, parent } = await createProjects(['dd-trace@6.24.0', '@sentry/node@11.27.0'], manager)
    for (const tracer of ['datadog', 'sentry']) {
      const trace = async (cwd: string) => JSON.parse(await run(cwd, process.execPath, 'trace.cjs', tracer))
      const expected = await trace(parent)
      expect(expected.spans.length).toBeGreaterThanOrEqual(6)
      expect(await trace(project)).toEqual(expected)
    }
  })

  it("works in jest 26, and has all of KafkaJS's types in TypeScript 3.9", async () => {
    const { project, parent } = await createProjects(['jest@26', 'typescript@3.9', '@types/node@14.14.28'])
    const modules = join(parent, 'node_modules')
    await run(project, process.execPath, join(modules, 'jest/bin/jest.js'), '--env=node', '--config', IN_JEST)
    // A declaration file also exports the names that lack `export`.
    const declared = readFileSync(join(modules, 'kafkajs/types/index.d.ts'), 'utf8')
    const names = [...declared.matchAll(/^(?:export )?(?:type|interface|class|enum|const|var) (\w+)/gm)]
    const imports = `import { ${names.map(([, name]) => name).join(', ')} } from 'kafkajs'\n`
    writeFileSync(join(project, 'names.ts'), imports)
    const options = ['--noEmit', '--strict', '--target', 'es2017', '--moduleResolution', 'node', '--types', 'node']
    await run(project, process.execPath, join(modules, 'typescript/bin/tsc'), ...options, 'names.ts')
  })
})

describe('add.mjs', { timeout }, () => {
  it.each([
    ['pnpm@10', 'pnpm-workspace.yaml', 'node_modules/.pnpm'],
    ['yarn@1', 'yarn.lock', 'node_modules/.yarn-integrity'],
    ['@yarnpkg/cli-dist@4', 'yarn.lock', 'node_modules/.yarn-state.yml'],
    ['bun@1', 'package.json', 'bun.lock'],
  ])('installs with %s', async (tool, sign, trace) => {
    const project = mkdtempSync(join(folder, 'add-'))
    writeFileSync(join(project, sign), sign === 'package.json' ? '{ "packageManager": "bun@1.5.0" }' : '')
    // Yarn and Bun do not read all of npm's configuration.
    const registry = (await run(folder, 'npm', 'config', 'get', 'registry')).trim()
    await addFromClone(project, ['@ottla/testing', 'kafkajs'], {
      PATH: [join(await installTool(tool), '.bin'), process.env.PATH].join(delimiter),
      BUN_CONFIG_REGISTRY: registry,
      ...(tool === 'yarn@1' && { YARN_REGISTRY: registry, YARN_DISABLE_SELF_UPDATE_CHECK: 'true' }),
      YARN_NPM_REGISTRY_SERVER: registry,
      YARN_NODE_LINKER: 'node-modules',
      YARN_ENABLE_TELEMETRY: '0',
    })
    expect(existsSync(join(project, trace))).toBe(true)
    for (const name of ['in-node.mjs', 'place-order.cjs']) {
      cpSync(join(import.meta.dirname, '../testdata/published-testing', name), join(project, name))
    }
    await run(project, process.execPath, '--test', 'in-node.mjs')
  })

  it('installs the test broker with few packages', async () => {
    const project = mkdtempSync(join(folder, 'add-'))
    await addFromClone(project, ['@ottla/testing'])
    expect((await run(project, 'npm', 'ls', '--all', '--parseable')).split('\n').length).toBeLessThan(69)
    const modules = join(project, 'node_modules')
    const names = readdirSync(modules, { recursive: true, encoding: 'utf8' })
    const diskBytes = names.reduce((sum, name) => sum + 512 * lstatSync(join(modules, name)).blocks, 0)
    expect(diskBytes / 2 ** 20).toBeLessThanOrEqual(56)
  })
})
