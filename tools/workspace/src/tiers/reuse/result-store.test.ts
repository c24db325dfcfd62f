// @module-tag tools
import { readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { TemporaryClone } from '../testing/temporary-clone.ts'
import type { ResultStore } from './result-store.ts'

const members = ['packages/a']
const HEAD = `import * as fs from 'node:fs'
import { execFile, execFileSync, execSync } from 'node:child_process'
import { Worker } from 'node:worker_threads'
import { once } from 'node:events'
import { promisify } from 'node:util'
const root = import.meta.dirname.replace(/.packages.a.src$/, '')
const options = { cwd: root }
`
/** A test that passes if the expression contains "good". */
const testOf = (expression: string) =>
  `${HEAD}it('is good', async () => expect(String(await (${expression}))).toContain('good'))`
const fileOf = (name: string) => `packages/a/src/${name}.test.ts`
const listFailed = (lines: string[]) =>
  lines.flatMap((line) => /^failed: .*\/(\w+)\.test\.ts/.exec(line)?.[1] ?? []).sort()

/** For each way to depend on a file: the file, its content, and an expression that uses it. */
const WAYS: Record<string, [file: string, content: string, expression: string]> = {
  imported: ['packages/b/dist/deep.js', "export default 'good'", "(await import('../../b/dist/index.js')).default"],
  computed: ['tools/c/c.js', "export default 'good'", "(await import(root + '/tools/c/' + 'c.js')).default"],
  fixture: ['packages/a/testdata/f.txt', 'good', "fs.promises.readFile(root + '/packages/a/testdata/f.txt')"],
  streamed: [
    'packages/a/testdata/s.txt',
    'good',
    "once(fs.createReadStream(root + '/packages/a/testdata/s.txt'), 'data')",
  ],
  page: ['docs/page.md', 'good', "fs.readFileSync(root + '/docs/page.md')"],
  thread: [
    'tools/t/deep.js',
    "export default 'good'",
    "once(new Worker(root + '/tools/t/main.js', { execArgv: [] }), 'message')",
  ],
  child: [
    'tools/n/deep.js',
    "export default 'good'",
    "execFileSync(process.execPath, [root + '/tools/n/main.js'], { env: {} })",
  ],
  driver: ['tools/d/data.txt', 'good', "(await promisify(execFile)('cat', ['tools/d/data.txt'], options)).stdout"],
  script: ['tools/s/data.txt', 'good', "execSync('cd tools; cat s/da*', options)"],
  shellPage: ['docs/other.md', 'good', "execSync('cat docs/other.md', options)"],
  bundled: [
    'apps/cli/src/one.js',
    "export default 'good'",
    "execFileSync('node', [root + '/apps/cli/dist/main.js', 'one'])",
  ],
  otherChunk: [
    'apps/cli/src/two.js',
    "export default 'good'",
    "execFileSync('node', [root + '/apps/cli/dist/main.js', 'two'])",
  ],
}
const SUPPORT = {
  'packages/b/src/index.ts': '',
  'packages/b/src/deep.ts': '',
  'packages/b/dist/index.js': "export { default } from './deep.js'",
  'tools/t/main.js':
    "import value from './deep.js'; (await import('node:worker_threads')).parentPort.postMessage(value)",
  'tools/n/main.js': "import value from './deep.js'; console.log(value)",
  'apps/cli/src/main.js':
    "console.log((await (process.argv[2] === 'one' ? import('./one.js') : import('./two.js'))).default)",
}

function createClone(ways: string[], storeFolder?: string) {
  const files = ways.flatMap((name) => [WAYS[name]!.slice(0, 2), [fileOf(name), testOf(WAYS[name]![2])]])
  const clone = new TemporaryClone({ ...SUPPORT, ...Object.fromEntries(files) }, storeFolder)
  onTestFinished(() => clone[Symbol.dispose]())
  const run = () => {
    if (ways.includes('bundled')) {
      const options = { bundle: true, splitting: true, format: 'esm', metafile: true, outdir: 'dist' } as const
      const { metafile } = buildSync({
        ...options,
        absWorkingDir: join(clone.root, 'apps/cli'),
        entryPoints: ['src/main.js'],
      })
      clone.write({ 'apps/cli/dist/metafiles.json': JSON.stringify([metafile]) })
    }
    return clone.runTests({ members })
  }
  return { clone, run }
}

describe('with a full store', () => {
  const all = Object.keys(WAYS)

  it('runs the test that catches each planted fault, and reuses all once the fault is gone', async () => {
    const { clone, run } = createClone(all)
    expect(await run()).toEqual([`${all.length} passed, 0 failed, 0 skipped`])
    for (const [name, [file, content]] of Object.entries(WAYS)) {
      clone.write({ [file]: content.replace('good', 'bad') })
      const lines = await run()
      expect(listFailed(lines), name).toEqual([name])
      expect(lines.at(-2), name).toMatch(/^\d+ reused/)
      clone.write({ [file]: content })
      expect((await run()).at(-1), name).toMatch(/ 0 failed/)
    }
    expect(await run()).toEqual([
      `${all.length} reused from earlier runs with the same inputs`,
      '0 passed, 0 failed, 0 skipped',
    ])
  })

  it('reuses results in another clone, and after a change of a page or of a chunk that was not loaded', async () => {
    const ways = ['bundled', 'otherChunk', 'child', 'driver', 'imported']
    const first = createClone(ways)
    await first.run()
    const { clone, run } = createClone(ways, first.clone.storeFolder)
    clone.write({ 'docs/page.md': 'new', 'notes.txt': 'new', 'apps/cli/src/two.js': "export default 'very good'" })
    expect(await run()).toEqual([expect.stringMatching(/^4 reused/), '1 passed, 0 failed, 0 skipped'])
  })

  it('reuses a test that compiles an example, until its source changes', async () => {
    const [source, output] = ['src/main.ts', 'dist/main.js'].map((path) => `root + '/examples/e/${path}'`)
    const compile = `fs.mkdirSync(root + '/examples/e/dist', { recursive: true }), fs.copyFileSync(${source}, ${output})`
    using clone = new TemporaryClone({
      'examples/e/src/main.ts': 'good',
      [fileOf('a')]: testOf(`${compile}, fs.readFileSync(${output})`),
    })
    await clone.runTests({ members })
    expect((await clone.runTests({ members })).at(-2)).toMatch(/^1 reused/)
    clone.write({ 'examples/e/src/main.ts': 'bad' })
    expect(listFailed(await clone.runTests({ members }))).toEqual(['a'])
  })

  it('runs every file that got a fixture from a module which read it only once', async () => {
    // There are more files than workers, so some share a process.
    const names = Array.from({ length: availableParallelism() + 3 }, (_, index) => `t${index}`)
    using clone = new TemporaryClone({
      ...Object.fromEntries(names.map((name) => [fileOf(name), testOf("(await import('../dist/once.js')).default")])),
      'packages/a/src/once.ts': '',
      'packages/a/dist/once.js': `import fs from 'node:fs'; export default fs.readFileSync(import.meta.dirname + '/../f')`,
      'packages/a/f': 'good',
    })
    await clone.runTests({ members })
    clone.write({ 'packages/a/f': 'bad' })
    expect(listFailed(await clone.runTests({ members }))).toEqual(names.sort())
  })

  it.each([
    ['a new file in a listed directory', "fs.readdirSync(root + '/tools').length === 1 && 'good'", 'tools/b'],
    ['a file that was absent', "!fs.existsSync(root + '/tools/b') && 'good'", 'tools/b'],
    ['a change of the lock file', "'good'", 'pnpm-lock.yaml'],
  ])('runs a test again after %s', async (_what, expression, file) => {
    using clone = new TemporaryClone({ [fileOf('a')]: testOf(expression), 'tools/a': '', 'pnpm-lock.yaml': '' })
    await clone.runTests({ members })
    expect((await clone.runTests({ members }))[0]).toMatch(/^1 reused/)
    clone.write({ [file]: 'new' })
    expect((await clone.runTests({ members })).join()).not.toContain('reused')
  })

  it('runs a test again after its server, a variable or an outside recording has changed', async () => {
    using outside = new TemporaryClone({ 'bin/mongod': '', 'data/a': '' })
    const server = join(outside.root, 'bin/mongod')
    const install = (version: string) => {
      rmSync(server)
      writeFileSync(server, `#!/bin/sh\necho good ${version}`, { mode: 0o755 })
    }
    install('8')
    using clone = new TemporaryClone({
      [fileOf('a')]: `// @module${'-tag'} outside\n${testOf(`execFileSync('${server}')`)}`,
    })
    const isReused = async () =>
      (await clone.runTests({ suites: ['outside'], outside: join(outside.root, 'data') })).join().includes('reused')
    onTestFinished(() => void vi.unstubAllEnvs())
    await isReused()
    for (const change of [
      () => install('8.1'),
      () => vi.stubEnv('SQL_FUZZ_SEEDS', '9'),
      () => outside.write({ 'data/a': 'b' }),
    ]) {
      expect(await isReused()).toBe(true)
      change()
      expect(await isReused()).toBe(false)
    }
    rmSync(join(outside.root, 'data'), { recursive: true })
    const elsewhere = await clone.runTests({ suites: ['outside'], outside: join(outside.root, 'bin') })
    expect(elsewhere.at(-1)).toBe('1 passed, 0 failed, 0 skipped')
  })

  it('forgets a pass when the same inputs fail, and ignores a damaged one', async () => {
    using clone = new TemporaryClone({ [fileOf('a')]: testOf("process.env.LUCK ?? 'good'") })
    onTestFinished(() => void vi.unstubAllEnvs())
    await clone.runTests({ members })
    vi.stubEnv('LUCK', 'bad')
    expect(listFailed(await clone.runTests({ members, reuses: false }))).toEqual(['a'])
    expect(listFailed(await clone.runTests({ members }))).toEqual(['a'])
    vi.unstubAllEnvs()
    await clone.runTests({ members })
    const passes = join(clone.storeFolder, 'passes')
    writeFileSync(join(passes, readdirSync(passes, { recursive: true, encoding: 'utf8' })[1]!), 'damaged')
    expect(await clone.runTests({ members })).toEqual(['1 passed, 0 failed, 0 skipped'])
  })
})

it.each([
  ['was retried', "it('a', ({ annotate }) => annotate('timed out', 'retry'))"],
  ['was skipped', "it('a', () => {}); it.skip('b', () => {})"],
  [
    'lets find start a program',
    `${HEAD}it('a', () => void execFileSync('find', ['/dev/null', '-exec', 'uname', ';']))`,
  ],
  ['starts an unknown program', `${HEAD}it('a', () => void execFileSync('uname'))`],
  ['left an unhandled error', "it('a', () => { Promise.reject(new Error('late')); return new Promise(setImmediate) })"],
  ['printed a log line', `${HEAD}it('a', () => void fs.writeSync(2, '{"level":"error"}\\n'))`],
  [
    'saw an input being edited',
    `${HEAD}it('a', () => fs.writeFileSync(root + '/tools/f', fs.readFileSync(root + '/tools/f')))`,
  ],
  ['ended its worker', "it('a', () => process.kill(process.pid, 'SIGKILL'))"],
])('does not store a test that %s', async (_what, text) => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  using clone = new TemporaryClone({ [fileOf('a')]: text, 'tools/f': '' })
  await clone.runTests({ members, rejectsOutput: true })
  expect(readdirSync(join(clone.storeFolder, 'passes'))).toEqual([])
})

it('keeps the passes of other workers when one dies', async () => {
  using clone = new TemporaryClone({
    [fileOf('a')]: testOf("'good'"),
    [fileOf('b')]: "it('dies', () => process.kill(process.pid, 'SIGKILL'))",
  })
  await clone.runTests({ members })
  const lines = await clone.runTests({ members })
  expect([listFailed(lines), lines.at(-2)]).toEqual([['b'], expect.stringMatching(/^1 reused/)])
})

it('stores a pass while other files still run', async () => {
  using clone = new TemporaryClone({ [fileOf('a')]: testOf("'good'") })
  const passes = JSON.stringify(join(clone.storeFolder, 'passes'))
  const poll = `expect.poll(() => fs.readdirSync(${passes}), { timeout: 200_000 }).toHaveLength(1)`
  clone.write({ [fileOf('b')]: `${HEAD}it('waits', () => ${poll}, 250_000)` })
  expect(await clone.runTests({ members })).toEqual(['2 passed, 0 failed, 0 skipped'])
})

it('reuses a pass after its program was installed again, unless the program has changed', () => {
  using clone = new TemporaryClone({})
  const program = join(clone.storeFolder, 'server')
  const step = { name: 'step', variant: '' }
  const store = clone.openStore()
  const install = (content: string, seconds: number) => {
    writeFileSync(program, content)
    utimesSync(program, seconds, seconds)
  }
  install('version 1', 1000)
  store.add(step, { inputs: [`program ${program}`], count: 1 })
  store.flush()
  install('version 1', 2000)
  expect(clone.openStore().find(step)).toBeDefined()
  install('version 2', 1000)
  expect(clone.openStore().find(step)).toBeUndefined()
})

it('repeats for another server only the steps that have started it, or a shell', () => {
  const clone = new TemporaryClone({})
  onTestFinished(() => {
    vi.unstubAllEnvs()
    clone[Symbol.dispose]()
  })
  const programs = ['/old/bin/mysqld', '/old/bin/initdb', '/bin/dash', '/bin/cat']
  const open = (mysqld: string) => {
    vi.stubEnv('OTTLA_MYSQLD', mysqld)
    return clone.openStore()
  }
  const listReused = (store: ResultStore) => programs.filter((name) => store.find({ name, variant: '' }))
  const store = open('/old/bin/mysqld')
  for (const name of programs) store.add({ name, variant: '' }, { inputs: [`program ${name}`], count: 1 })
  store.flush()
  expect(listReused(open('/old/bin/mysqld'))).toEqual(programs)
  expect(listReused(open('/new/bin/mysqld'))).toEqual(['/old/bin/initdb', '/bin/cat'])
  expect(listReused(open(''))).toEqual([])
})
