import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { formatSummary } from '../results.ts'
import { ResultStore } from '../reuse/result-store.ts'
import { LONG, suites } from '../suites.ts'
import { runTests, type TestRun } from '../test-runner.ts'

const CONFIG = `export default { test: {
  globals: true,
  isolate: false,
  testTimeout: 300_000,
  server: { deps: { external: [/\\/dist\\//] } },
  tags: ${JSON.stringify([...suites, LONG].map(({ name }) => ({ name })))},
} }`

/** A small git workspace with a store of its own, in which the runner can be tested. */
export class TemporaryClone implements Disposable {
  readonly #folder = realpathSync(mkdtempSync(join(tmpdir(), 'ottla-tiers-')))
  readonly root = join(this.#folder, 'clone')
  readonly storeFolder: string

  constructor(files: Readonly<Record<string, string>>, storeFolder?: string) {
    this.storeFolder = storeFolder ?? join(this.#folder, 'store')
    mkdirSync(join(this.root, 'node_modules'), { recursive: true })
    symlinkSync(join(workspaceFolder(), 'node_modules/vitest'), join(this.root, 'node_modules/vitest'))
    execFileSync('git', ['init', '--quiet'], { cwd: this.root })
    this.write({
      '.gitignore': 'node_modules\ndist\n',
      'package.json': '{ "type": "module" }',
      'vitest.config.mjs': CONFIG,
    })
    this.write(files)
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.root, file)), { recursive: true })
      writeFileSync(join(this.root, file), text)
    }
  }

  openStore(): ResultStore {
    return new ResultStore(this.root, this.storeFolder, Date.now() + 1)
  }

  /** Runs the test files, and returns the closing lines. */
  async runTests(options: Partial<TestRun>): Promise<string[]> {
    // The inner vitest sets the exit code of this process if one of its tests fails.
    const { exitCode } = process
    const store = this.openStore()
    const run = { root: this.root, store, reuses: true, rejectsSkips: false, isQuiet: true, print: () => {} }
    try {
      const results = await runTests({ ...run, ...options })
      return formatSummary([...results.values()], [], store.unstored).split('\n')
    } finally {
      process.exitCode = exitCode
    }
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true })
  }
}
