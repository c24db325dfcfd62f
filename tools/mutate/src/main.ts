import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { SeededRandom } from '@ottla/platform/simulated'
import { ToolError, workspaceFolder } from '@ottla/rig'
import { Command, InvalidArgumentError, Option } from 'commander'
import { detect } from './detection.ts'
import { TestRun } from './test-run.ts'
import { isTest, type Mutation, projectOf, TypedSources } from './typed-source.ts'

interface MutateOptions {
  readonly sample?: number
  readonly total?: number
  readonly seed: number
  readonly minutes: number
  readonly tests?: readonly string[]
  readonly steps?: number
  readonly verbose?: boolean
}

/** Resolves to the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  const program = new Command('mutate')
    .description('Mutate source files and print the mutations that no test detects')
    .argument('<path...>', 'source files or folders; the files are not modified')
    .option('--sample <n>', 'try only this many mutations per file', parseCount)
    .addOption(
      new Option('--total <n>', 'try only this many mutations in all').argParser(parseCount).conflicts('sample'),
    )
    .option('--seed <n>', 'seed for --sample and --total', parseCount, 1)
    .option('--minutes <n>', 'start no test file after this time', parseCount, 60)
    .option('--tests <path...>', "run these tests in this order, instead of those of the files' packages")
    .addOption(new Option('--steps <n>').argParser(parseCount).hideHelp())
    .option('--verbose', 'also print the mutations that a test detected')
    .action((paths: string[], options: MutateOptions) => mutate([...new Set(paths.flatMap(sourcesAt))], options))
  await program.parseAsync(argv, { from: 'user' })
  return 0
}

async function mutate(paths: readonly string[], options: MutateOptions): Promise<void> {
  if (options.steps !== undefined) print('--steps is not needed: tests are chosen by the code that they run')
  const deadlineMs = performance.now() + options.minutes * 60_000
  const root = workspaceFolder()
  const compiled = spawnSync(join(root, 'node_modules/.bin/tsc'), ['-b'], { cwd: root, stdio: 'inherit' })
  if (compiled.status !== 0) throw new ToolError('the workspace does not compile')
  const mutations = draw(paths, options)
  const alive = new Set(mutations)
  const reached = new Set<Mutation>()
  const run = await TestRun.open(root)
  try {
    const files = await listTests(run, paths, options.tests)
    for (const [index, path] of files.entries()) {
      if (alive.size === 0) break
      if (performance.now() > deadlineMs) {
        print(`${files.length - index} test files were not run within the time limit`)
        break
      }
      const file = await run.survey(path, [...alive])
      const here = new Set(file.tests.flatMap((test) => [...test.reached]))
      // The first test that calls a piece of code is the most likely to detect its mutation.
      const likely = [...here].filter((one) => !reached.has(one) && !file.shared.has(one))
      const unlikely = [...here].filter((one) => !likely.includes(one))
      for (const mutation of here) reached.add(mutation)
      for (const mutation of await detect(run, file, [...likely.map((one) => [one]), unlikely])) {
        alive.delete(mutation)
        if (options.verbose) print(`detected    ${describe(mutation)}`)
      }
      process.stderr.write(`${index + 1}/${files.length} ${relative(root, path)}: ${alive.size} left\n`)
    }
  } finally {
    await run.close()
  }
  for (const mutation of alive) print(`${reached.has(mutation) ? 'undetected' : 'never run '}  ${describe(mutation)}`)
  print(`${mutations.length - alive.size} of ${mutations.length} mutations detected`)
}

/** By default, the tests beside the files come first, and then the other tests of their packages. */
async function listTests(run: TestRun, paths: readonly string[], filters?: readonly string[]): Promise<string[]> {
  const own = paths.map((path) => path.replace(/ts$/, 'test.ts')).filter(existsSync)
  const files = filters === undefined ? own : []
  for (const filter of filters ?? new Set(paths.map((path) => `${dirname(projectOf(path))}/`))) {
    const found = await run.findFiles([filter])
    if (found.length === 0) throw new ToolError(`no test file matches ${filter}; name others with --tests`)
    files.push(...found)
  }
  return [...new Set(files)]
}

/** Samples mutations that type-check. */
function draw(paths: readonly string[], { sample, total, seed }: MutateOptions): Mutation[] {
  const sources = new TypedSources(paths)
  try {
    const all = sources.mutationsByFile.flat()
    const taken = new Set<Mutation>()
    for (const pool of total === undefined ? sources.mutationsByFile : [all]) {
      const wanted = taken.size + (total ?? sample ?? pool.length)
      for (const mutation of new SeededRandom(`mutate ${seed}`).shuffled(pool)) {
        if (taken.size < wanted && sources.accepts(mutation)) taken.add(mutation)
      }
    }
    return all.filter((mutation) => taken.has(mutation))
  } finally {
    sources.close()
  }
}

function describe({ path, source, start, end, shown }: Mutation): string {
  const before = source.slice(0, start).split('\n')
  const old = source.slice(start, end).replaceAll(/\s+/g, ' ')
  const short = old.length > 80 ? `${old.slice(0, 77)}...` : old
  return `${relative(process.cwd(), path)}:${before.length}:${before.at(-1)!.length + 1}  ${short}  ->  ${shown.replaceAll(/\s+/g, ' ')}`
}

function sourcesAt(path: string): string[] {
  const full = resolve(path)
  if (!existsSync(full)) throw new ToolError(`there is no ${path}`)
  if (!statSync(full).isDirectory()) {
    if (!full.endsWith('.ts') || isTest(full)) throw new ToolError(`${path} is not a TypeScript source file`)
    return [full]
  }
  const names = readdirSync(full, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts') && !isTest(name) && !/(^|\/)(testing|dist|node_modules)\//.test(name))
    .sort()
  if (names.length === 0) throw new ToolError(`there is no source in ${path}`)
  return names.map((name) => join(full, name))
}

function parseCount(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('not an integer')
  return Number(text)
}

function print(text: string): void {
  process.stdout.write(`${text}\n`)
}
