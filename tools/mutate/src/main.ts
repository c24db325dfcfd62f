import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { SeededRandom } from '@ottla/platform/simulated'
import { compile, ToolError, workspaceFolder } from '@ottla/rig'
import { Command, InvalidArgumentError, Option } from 'commander'
import { detect } from './detection.ts'
import { type TestFile, TestRun } from './test-run.ts'
import { isTest, type Mutation, projectOf, TypedSources } from './typed-source.ts'

interface MutateOptions {
  readonly sample?: number
  readonly total?: number
  readonly seed: number
  readonly minutes: number
  readonly tests?: readonly string[]
  readonly survivors?: string
  readonly title?: string
  readonly steps?: number
  readonly coverage?: boolean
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
    .addOption(
      new Option(
        '--survivors <file>',
        'try only the mutations that the output of an earlier run lists as not detected',
      ).conflicts(['sample', 'total']),
    )
    .option('--minutes <n>', 'start no test file after this time', parseCount, 60)
    .option('--tests <path...>', "run these tests in this order, instead of those of the files' packages")
    .option('--title <pattern>', 'run only the tests whose full titles match this regular expression')
    .addOption(new Option('--steps <n>').argParser(parseCount).hideHelp())
    .option('--coverage', 'only print the mutations that no test reaches, which takes one run of the tests')
    .option('--verbose', 'also print the mutations that a test detected')
    .action((paths: string[], options: MutateOptions) => mutate([...new Set(paths.flatMap(sourcesAt))], options))
  await program.parseAsync(argv, { from: 'user' })
  return 0
}

async function mutate(paths: readonly string[], options: MutateOptions): Promise<void> {
  if (options.steps !== undefined) print('--steps is not needed: tests are chosen by the code that they run')
  const deadlineMs = performance.now() + options.minutes * 60_000
  const root = workspaceFolder()
  await compile()
  const mutations = draw(paths, options)
  const outcome = options.coverage ? 'reached' : 'detected'
  const alive = new Set(mutations)
  const reached = new Set<Mutation>()
  const run = await TestRun.open(root, mutations, { title: options.title ?? '' })
  const tryGroup = async (file: TestFile, group: readonly Mutation[]) => {
    const alone = group.filter((one) => !run.atImport.has(one) && (!reached.has(one) || isCheapAlone(file, one)))
    for (const mutation of options.coverage ? group : await detect(run, file, group, alone)) {
      alive.delete(mutation)
      if (options.verbose) print(`${outcome.padEnd(10)}  ${describe(mutation)}`)
    }
    process.stderr.write(`${relative(root, file.path)}: ${alive.size} left\n`)
  }
  const isOver = (fileCount: number) => {
    const isLate = alive.size > 0 && performance.now() > deadlineMs
    if (isLate) print(`${fileCount} test files were not run within the time limit`)
    return isLate || alive.size === 0
  }
  try {
    const testPaths = await listTests(run, paths, options.tests)
    const files: TestFile[] = []
    for (const [index, path] of testPaths.entries()) {
      if (isOver(testPaths.length - index)) break
      const file = await run.survey(path)
      files.push(file)
      const here = [...alive].filter(
        (one) => !run.atImport.has(one) && file.tests.some((test) => test.reached.has(one)),
      )
      await tryGroup(file, here)
      for (const mutation of [...here, ...run.atImport]) reached.add(mutation)
    }
    // Any test may depend on a value that an import has computed.
    for (const [index, file] of files.entries()) {
      const group = [...alive].filter((one) => run.atImport.has(one))
      if (group.length === 0 || isOver(files.length - index)) break
      await tryGroup({ ...file, tests: file.tests.map((test) => ({ ...test, reached: run.atImport })) }, group)
    }
  } finally {
    await run.close()
  }
  for (const mutation of alive) print(`${reached.has(mutation) ? 'undetected' : 'never run '}  ${describe(mutation)}`)
  print(`${mutations.length - alive.size} of ${mutations.length} mutations ${outcome}`)
}

/** In a group, one mutation can hide another from the only test that would detect it. */
function isCheapAlone({ tests }: TestFile, mutation: Mutation): boolean {
  const reaching = tests.filter(({ reached }) => reached.has(mutation))
  return reaching.length <= 2 && reaching.every(({ durationMs }) => durationMs < 50)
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
function draw(paths: readonly string[], { sample, total, seed, coverage, survivors }: MutateOptions): Mutation[] {
  const sources = new TypedSources(paths)
  try {
    const all = sources.mutationsByFile.flat()
    if (survivors !== undefined) return selectSurvivors(all, survivors)
    if (coverage && (total ?? sample) === undefined) return all
    const taken = new Set<Mutation>()
    for (const pool of total === undefined ? sources.mutationsByFile : [all]) {
      const wanted = taken.size + (total ?? sample ?? pool.length)
      const rest = new SeededRandom(`mutate ${seed}`).shuffled(pool)
      while (taken.size < wanted && rest.length > 0) {
        for (const mutation of sources.selectValid(rest.splice(0, wanted - taken.size))) taken.add(mutation)
      }
    }
    return all.filter((mutation) => taken.has(mutation))
  } finally {
    sources.close()
  }
}

function selectSurvivors(all: readonly Mutation[], file: string): Mutation[] {
  if (!existsSync(file)) throw new ToolError(`there is no ${file}`)
  const known = new Map(all.map((mutation) => [describe(mutation), mutation]))
  return Array.from(readFileSync(file, 'utf8').matchAll(/^(?:undetected|never run ) {2}(.*)/gm), ([, line]) => {
    const mutation = known.get(line!)
    if (mutation === undefined) throw new ToolError(`the given sources do not have this mutation: ${line}`)
    return mutation
  })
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
