import { existsSync, readdirSync, statSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { SeededRandom } from '@ottla/platform/simulated'
import { ToolError, workspaceFolder } from '@ottla/rig'
import { Command, InvalidArgumentError } from 'commander'
import { type Change, changesOf } from './changes.ts'
import { TestRun } from './test-run.ts'
import { isTest, TypedSource } from './typed-source.ts'

interface MutateOptions {
  readonly sample?: number
  readonly seed: number
  readonly minutes: number
  readonly tests?: readonly string[]
  readonly steps: number
  readonly verbose?: boolean
}

/** Resolves to the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  const program = new Command('mutate')
    .description('Mutate source files one place at a time and print the mutations that no test detects')
    .argument('<path...>', 'source files or folders; the files are not modified')
    .option('--sample <n>', 'try only this many mutations per file, chosen by --seed', parseCount)
    .option('--seed <n>', 'seed for --sample', parseCount, 1)
    .option('--minutes <n>', 'time limit in minutes', parseCount, 60)
    .option('--tests <path...>', 'run these tests, instead of those that import the file')
    .option('--steps <n>', 'maximum number of imports between a test and the file', parseCount, 0)
    .option('--verbose', 'also print the mutations that a test detected')
    .action(async (paths: string[], options: MutateOptions) => {
      const deadlineMs = performance.now() + options.minutes * 60_000
      for (const path of paths.flatMap(sourcesAt)) await mutate(path, options, deadlineMs)
    })
  await program.parseAsync(argv, { from: 'user' })
  return 0
}

async function mutate(path: string, options: MutateOptions, deadlineMs: number): Promise<void> {
  const root = workspaceFolder()
  const name = relative(process.cwd(), path)
  const { text, tests, changes } = read(path, options)
  const run = tests.length === 0 ? undefined : await TestRun.open(root, path, tests)
  try {
    if (run === undefined || run.testCount === 0) {
      print(`${name}: there is no test to run; name some with --tests`)
      return
    }
    const failing = await run.rehearse()
    if (failing !== undefined) throw new ToolError(`${relative(root, failing)} fails without any change`)
    let [tried, noticed] = [0, 0]
    for (const change of changes) {
      if (performance.now() > deadlineMs) break
      tried += 1
      const isNoticed = await run.notices(textWith(text, change))
      if (isNoticed) noticed += 1
      if (options.verbose || !isNoticed) {
        print(`${options.verbose ? (isNoticed ? 'noticed    ' : 'unnoticed  ') : ''}${name}:${placeOf(text, change)}`)
      }
    }
    if (await run.notices(undefined)) throw new ToolError(`${name}: now the tests fail without any change too`)
    const left = changes.length - tried
    const rest = left > 0 ? `; ${left} more were not tried within the time limit` : ''
    print(`${name}: ${tried} changes tried with ${run.testCount} test files, ${noticed} noticed${rest}`)
  } finally {
    await run?.close()
  }
}

/** Makes all compiler queries for a file up front, because they block the event loop. */
function read(path: string, options: MutateOptions): { text: string; tests: readonly string[]; changes: Change[] } {
  const source = new TypedSource(path)
  try {
    const tests = options.tests ?? source.testsWithin(options.steps)
    return { text: source.text, tests, changes: drawn(source, options) }
  } finally {
    source.close()
  }
}

/** Samples mutations that type-check. */
function drawn(source: TypedSource, { sample = Number.POSITIVE_INFINITY, seed }: MutateOptions): Change[] {
  const changes = changesOf(source.tree, (node) => source.otherOf(node))
  const taken: Change[] = []
  const random = new SeededRandom(`mutate ${seed}`)
  const order = sample < changes.length ? random.shuffled(changes) : changes
  for (const change of order) {
    if (taken.length >= sample) break
    if (source.accepts(textWith(source.text, change))) taken.push(change)
  }
  return taken.sort((left, right) => left.start - right.start)
}

function textWith(text: string, change: Change): string {
  return text.slice(0, change.start) + change.text + text.slice(change.end)
}

function placeOf(text: string, { start, end, shown }: Change): string {
  const before = text.slice(0, start).split('\n')
  const old = text.slice(start, end).replaceAll(/\s+/g, ' ')
  const short = old.length > 80 ? `${old.slice(0, 77)}...` : old
  return `${before.length}:${before.at(-1)!.length + 1}  ${short}  ->  ${shown.replaceAll(/\s+/g, ' ')}`
}

function sourcesAt(path: string): string[] {
  const full = resolve(path)
  if (!existsSync(full)) throw new ToolError(`there is no ${path}`)
  if (!statSync(full).isDirectory()) {
    if (!full.endsWith('.ts') || isTest(full)) throw new ToolError(`${path} is not a TypeScript source file`)
    return [full]
  }
  const names = readdirSync(full).filter((name) => name.endsWith('.ts') && !isTest(name))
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
