import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build } from 'esbuild'
import { defineConfig, type Plugin } from 'vitest/config'
import { SHORT_RUN_NODE_FLAGS } from './tools/rig/src/node-flags.ts'
import { LONG, suites } from './tools/workspace/src/tiers/suites.ts'

const FILTER_THREAD = '/record-io/src/filter-thread.ts'
/** Set by `npm test` and `npm run test:all`, which compile the workspace first. */
const isCompiled = Boolean(process.env.OTTLA_TEST_COMPILED)

/**
 * Loads the output of tsc in place of each source file. Node imports it directly, which saves transforming thousands of
 * files. Test files are not compiled, so they still go through vitest.
 */
const compiledSources: Plugin = {
  name: 'compiled sources',
  enforce: 'pre',
  async resolveId(id, importer = '', options) {
    const isRelative = id.startsWith('.')
    // Vite's resolver is slow, and a package name means the same in all files of a src directory.
    const key = isRelative ? join(importer, '..', id) : `${importer.replace(/(.*)\/src\/.*/, '$1')} ${id}`
    const known = isRelative ? findCompiled(key) : resolvedIds.get(key)
    if (known !== undefined) return known
    const source = await this.resolve(id, importer || undefined, { ...options, skipSelf: true })
    const resolved = source && (findCompiled(source.id) ?? source)
    resolvedIds.set(key, resolved)
    return resolved
  },
}
const resolvedIds = new Map<string, string | { id: string } | null>()

function findCompiled(source: string): string | undefined {
  const compiled = source.replace(/^(.*\/(?:packages|apps|tools)\/[\w-]+)\/src\/(.*)\.ts$/, '$1/dist/$2.js')
  return compiled !== source && !source.endsWith('.test.ts') && existsSync(compiled) ? compiled : undefined
}

/**
 * Gives the filter's worker thread a JavaScript build. The thread loads its module by `import.meta.url`, and that
 * module's packages resolve to their builds.
 */
const filterThread: Plugin = {
  name: 'filter thread',
  async transform(code, id) {
    if (!id.endsWith(FILTER_THREAD)) return undefined
    const outfile = join(id, '../../node_modules/.cache', `filter-thread-${process.pid}.mjs`)
    await build({ entryPoints: [id], outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' })
    process.once('exit', () => rmSync(outfile, { force: true }))
    return code.replace('import.meta.url', JSON.stringify(pathToFileURL(outfile).href))
  },
}

export default defineConfig({
  ...(isCompiled
    ? { plugins: [compiledSources] }
    : {
        plugins: [filterThread],
        resolve: { conditions: ['source'] },
        ssr: { resolve: { conditions: ['source'], externalConditions: ['source'] } },
      }),
  test: {
    include: [
      'packages/*/src/**/*.test.ts',
      'packages/*/codegen/**/*.test.ts',
      'packages/aliases/*/src/**/*.test.ts',
      'apps/*/src/**/*.test.ts',
      'apps/*/codegen/**/*.test.ts',
      'tools/*/src/**/*.test.ts',
      'examples/*/**/*.test.ts',
    ],
    // Tests stop brokers on purpose, and clients without a logger then warn on stderr.
    onConsoleLog: (line) => !line.startsWith('@ottla/client:'),
    tags: [...suites, LONG].map(({ name, description }) => ({ name, description })),
    server: { deps: { external: [/\/dist\/.*\.js$/] } },
    env: {
      // The tests of tools/mutate run vitest on changed sources, which must not be replaced by their compiled files.
      OTTLA_TEST_COMPILED: '',
    },
    execArgv: SHORT_RUN_NODE_FLAGS,
    setupFiles: ['tools/workspace/src/compare-bytes.ts', 'tools/workspace/src/allow-thread-listeners.ts'],
    // Share processes between test files, because starting one and loading the broker takes longer than most files.
    isolate: false,
    // Use all cores, one more than vitest's default, because the slowest files mostly wait for child processes.
    maxWorkers: '100%',
    // These timeouts only catch hangs. On a busy machine, a test can take twenty times longer than usual.
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
})
