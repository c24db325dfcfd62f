// @module-tag packaging
// @module-tag long
import { spawn } from 'node:child_process'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { adopt, BrokerProcess, ottla, runProgram, workspaceFolder } from '@ottla/rig'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { LocalRegistry } from './local-registry.ts'
import { npmInstall, RegistryUnreachable } from './published-package.ts'

interface Manifest {
  name: string
  version: string
  repository: { url: string; directory: string }
  bin?: Record<string, string>
  exports?: Record<string, unknown>
  dependencies?: Record<string, string>
}

const root = workspaceFolder()
const { version } = readManifest(root)
const timeout = 1_800_000
/** Only the user `maintainer` may publish this package, so that a run by another user fails halfway. */
const RESTRICTED = '@ottla/client'
const WORKFLOW = { GITHUB_SERVER_URL: 'https://git.example', GITHUB_REPOSITORY: 'team/ottla' }

let reasonToSkip: string | undefined
let folder: string
let registry: LocalRegistry
let broker: BrokerProcess | undefined
let interrupted: Awaited<ReturnType<typeof publishAs>>
let resumed: typeof interrupted
/** The manifests in the registry, in the order of publication. */
let published: Manifest[]

beforeAll(async () => {
  if (reasonToSkip !== undefined) return
  folder = mkdtempSync(join(tmpdir(), 'ottla-rehearsal-'))
  try {
    registry = await LocalRegistry.start(folder, { [RESTRICTED]: 'maintainer' })
  } catch (error) {
    if (!(error instanceof RegistryUnreachable)) throw error
    reasonToSkip = error.message
    return
  }
  const tarballs = process.env.OTTLA_TARBALLS ?? join(folder, 'tarballs')
  if (process.env.OTTLA_TARBALLS === undefined) await node(root, 'tools/workspace/release/pack.mjs', '--out', tarballs)
  interrupted = await publishAs('visitor', tarballs)
  resumed = await publishAs('maintainer', tarballs)
  expect(resumed.code, resumed.stderr).toBe(0)
  published = await Promise.all(
    [...interrupted.published, ...resumed.published].map(
      async (name) => (await fetch(`${registry.url}${name}/latest`)).json() as Promise<Manifest>,
    ),
  )
}, timeout)

beforeEach(({ skip }) => {
  if (reasonToSkip !== undefined) skip(reasonToSkip)
})

afterAll(async () => {
  await broker?.dispose()
  await registry?.stop()
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true })
})

/** Runs the publish command with npm settings of its own, and none of this machine's settings or logins. */
async function publishAs(user: string, tarballs: string) {
  const home = join(folder, user)
  mkdirSync(home)
  // These settings must lose against --registry. They name a path that the local registry does not serve.
  const wrong = `${registry.url}not/the/registry/`
  const settings = [`registry=${wrong}`, `@ottla:registry=${wrong}`, 'scope=@other', `@other:registry=${wrong}`]
  writeFileSync(join(home, '.npmrc'), [...settings, 'dry-run=true', await registry.addUser(user)].join('\n'))
  const env = {
    PATH: process.env.PATH,
    ...WORKFLOW,
    HOME: home,
    npm_config_userconfig: join(home, '.npmrc'),
    npm_config_globalconfig: join(home, 'no-global-settings'),
    npm_config_update_notifier: 'false',
  }
  const args = [
    'tools/workspace/release/publish.mjs',
    '--registry',
    registry.url,
    '--rehearsal',
    '--tarballs',
    tarballs,
  ]
  const { code, stdout, stderr } = await runProgram(process.execPath, args, { cwd: root, env, timeoutMs: timeout })
  const namesAfter = (outcome: string) =>
    [...stdout.toString().matchAll(new RegExp(`^${outcome} (.+)@`, 'gm'))].map(([, name]) => name!)
  return { code, stderr, published: namesAfter('published'), skipped: namesAfter('already published') }
}

function readManifest(path: string): Manifest {
  return JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'))
}

/** Installs into an empty project. Only the scope `@ottla` comes from the local registry. */
async function createProject(name: string, packages: readonly string[]): Promise<string> {
  const project = join(folder, name)
  mkdirSync(project)
  await npmInstall(project, [`--@ottla:registry=${registry.url}`, '--prefer-offline=false', ...packages])
  return project
}

async function run(cwd: string, program: string, args: readonly string[], input = ''): Promise<string> {
  const env = { ...process.env, ...WORKFLOW, NODE_OPTIONS: '', BOOTSTRAP_SERVER: broker?.bootstrap }
  const { code, stdout, stderr } = await runProgram(program, args, { cwd, env, input, timeoutMs: timeout })
  expect(code, `${stdout}${stderr}`).toBe(0)
  return stdout.toString()
}

function node(cwd: string, ...args: string[]): Promise<string> {
  return run(cwd, process.execPath, args)
}

/** Installs the CLI by name, and starts a broker from it. The tests share both. */
async function installedBroker(): Promise<string> {
  if (broker === undefined) {
    const project = await createProject('cli', ['@ottla/cli'])
    vi.stubEnv('OTTLA_PROGRAM', join(project, 'node_modules/@ottla/cli/bin/ottla.js'))
    try {
      broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
    } finally {
      vi.unstubAllEnvs()
    }
  }
  return broker.bootstrap
}

function firstExample(readme: string): string {
  return /^```ts\b[^\n]*\n(.*?)^```$/ms.exec(readFileSync(join(root, readme), 'utf8'))![1]!
}

test('a failed run stops at the failure, and the next run publishes the rest', () => {
  expect(interrupted.code).toBe(1)
  expect(interrupted.stderr).toContain(`${RESTRICTED}@${version} was not published`)
  expect(interrupted.published).toContain('@ottla/protocol')
  expect(resumed.skipped).toEqual(interrupted.published)
  expect(resumed.published[0]).toBe(RESTRICTED)
})

test('every package is published after its dependencies, with the version of the release', () => {
  const earlier = new Map<string, string>()
  for (const { name, version: own, dependencies = {} } of published) {
    expect(own, name).toEqual(name === '@ottla/kafkajs' ? expect.stringMatching(/^2\./) : version)
    for (const [dependency, range] of Object.entries(dependencies)) {
      if (dependency.startsWith('@ottla/')) expect(earlier.get(dependency), `${dependency} of ${name}`).toBe(range)
    }
    earlier.set(name, own)
  }
  expect([...earlier.keys()]).toEqual(expect.arrayContaining(['@ottla/cli', '@ottla/http', 'ottla-broker']))
})

test('every package names its repository, and the links of its README lead to files there', async () => {
  const links: string[] = []
  for (const { name, repository } of published) {
    expect(repository.url).toBe('git+https://git.example/team/ottla.git')
    expect(readManifest(join(root, repository.directory)).name).toBe(name)
    const { readme } = (await (await fetch(`${registry.url}${name}`)).json()) as { readme: string }
    expect(readme, name).not.toMatch(/path\/to\/clone|pnpm pack &&|not on npm/)
    links.push(...(readme.replace(/```.*?```/gs, '').match(/(?<=\]\()[^)#]+/g) ?? []))
  }
  expect(links.filter((link) => !URL.canParse(link))).toEqual([])
  const paths = links.flatMap((link) => link.split(/^https:\/\/git\.example\/team\/ottla\/\w+\/\w+\//)[1] ?? [])
  expect(paths).toContain('docs/client/README.md')
  expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([])
})

test('the ottla command writes and reads a record', { timeout }, async () => {
  const address = ['--bootstrap-server', await installedBroker()]
  const command = (args: string[], input?: string) =>
    run(folder, join(folder, 'cli/node_modules/.bin/ottla'), args, input)
  expect(await command(['--version'])).toContain(version)
  await command(['produce', 'notes', ...address], 'hello\n')
  expect(await command(['consume', 'notes', '--from', 'earliest', '--exit-at-end', ...address])).toBe('hello\n')
})

test.for(['README.md', 'packages/client/README.md'])(
  'the example of %s type-checks and runs',
  { timeout },
  async (readme) => {
    const name = readme === 'README.md' ? 'root-readme' : 'client-readme'
    const project = await createProject(name, ['@ottla/client', 'typescript@5.4.5', '@types/node@20'])
    // Each example gets a topic and a group of its own, because they share the broker.
    const example = firstExample(readme)
      .replace('localhost:9092', await installedBroker())
      .replace(/'(orders|billing)'/g, `'$1-${name}'`)
    writeFileSync(join(project, 'example.mts'), example)
    const strict = ['--strict', '--target', 'es2022', '--lib', 'es2022', '--module', 'nodenext']
    await node(project, 'node_modules/typescript/bin/tsc', ...strict, 'example.mts')

    const child = spawn(process.execPath, ['example.mjs'], { cwd: project, env: {} })
    adopt(child)
    onTestFinished(() => void child.kill('SIGKILL'))
    let output = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk))
    const [, expected] = /\/\/ prints: (.*)/.exec(example)!
    await vi.waitFor(() => expect(output).toBe(`${expected}\n`), { timeout: 120_000 })
  },
)

test('the alias in the docs replaces KafkaJS', { timeout }, async () => {
  await installedBroker()
  const [, alias] = /"kafkajs": "(npm:.+)"/.exec(readFileSync(join(root, 'docs/migrate/kafkajs.md'), 'utf8'))!
  const project = await createProject('kafkajs', [`kafkajs@${alias}`])
  copyFileSync(join(root, 'tools/workspace/testdata/published-library/use-kafkajs.cjs'), join(project, 'main.cjs'))
  expect(await node(project, 'main.cjs')).toBe('hello true\n')
  expect(readManifest(join(project, 'node_modules/kafkajs')).name).toBe('@ottla/kafkajs')
})

test('every library loads with import and require', { timeout }, async () => {
  const libraries = published.filter(({ bin }) => bin === undefined).map(({ name }) => name)
  const project = await createProject('libraries', libraries)
  // A library without a main entry point is loaded through each of its subpaths.
  const entries = libraries.flatMap((name) => {
    const { exports = {} } = readManifest(join(project, 'node_modules', name))
    return ('.' in exports ? ['.'] : Object.keys(exports)).map((entry) => `${name}${entry.slice(1)}`)
  })
  const program = `(async () => {
    for (const name of process.argv.slice(1)) {
      if (Object.keys(require(name)).length > 0 && Object.keys(await import(name)).length > 0) console.log(name)
    }
  })()`
  expect(await node(project, '--eval', program, ...entries)).toBe(`${entries.join('\n')}\n`)
})

test('every app installs and reports its version', { timeout }, async () => {
  const apps = published.filter(({ name }) => !name.startsWith('@')).map(({ name }) => name)
  // npm selects a registry by scope, and the apps have none. They are therefore downloaded by name before the install.
  const downloads = join(folder, 'downloads')
  mkdirSync(downloads)
  await run(downloads, 'npm', ['pack', `--registry=${registry.url}`, '--scope=', '--prefer-online', ...apps])
  const project = await createProject(
    'apps',
    readdirSync(downloads).map((name) => join(downloads, name)),
  )
  for (const app of apps)
    expect(await run(project, join(project, 'node_modules/.bin', app), ['--version'])).toContain(version)
})

test('add.mjs installs libraries from the clone, and a second run keeps them', { timeout }, async () => {
  const project = join(folder, 'from-clone')
  mkdirSync(project)
  const add = (...args: string[]) => node(project, join(root, 'tools/workspace/add.mjs'), ...args)
  // Many developers turn off install scripts, and a package's build is a script too.
  vi.stubEnv('npm_config_ignore_scripts', 'true')
  onTestFinished(() => void vi.stubEnv('npm_config_ignore_scripts', undefined))
  await add('@ottla/protocol')
  await add('--save-dev', 'kafkajs')
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'))
  expect(Object.keys(dependencies)).toEqual(['@ottla/protocol'])
  expect(Object.keys(devDependencies)).toEqual(expect.arrayContaining(['@ottla/client', 'kafkajs']))
  expect(
    readdirSync(join(project, 'vendor/ottla'))
      .map((name) => `file:vendor/ottla/${name}`)
      .sort(),
  ).toEqual(Object.values({ ...dependencies, ...devDependencies }).sort())
  expect(await node(project, '--print', "typeof require('kafkajs').Kafka")).toBe('function\n')
})
