import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build } from 'esbuild'
import { defineConfig, type Plugin } from 'vitest/config'

const FILTER_THREAD = '/record-io/src/filter-thread.ts'
const moduleCache = process.env.VITEST_MODULE_CACHE

/**
 * Gives the filter's worker thread a JavaScript build. The thread loads its module by `import.meta.url`, and Node 20
 * cannot load TypeScript.
 */
const filterThread: Plugin = {
  name: 'filter thread',
  // Do not cache the transformed module: it refers to a temporary file of this process.
  configureVitest({ experimental_defineCacheKeyGenerator }) {
    experimental_defineCacheKeyGenerator(({ id }) => (id.endsWith(FILTER_THREAD) ? false : undefined))
  },
  async transform(code, id) {
    if (!id.endsWith(FILTER_THREAD)) return undefined
    const outfile = join(id, '../../node_modules/.cache', `filter-thread-${process.pid}.mjs`)
    await build({ entryPoints: [id], outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' })
    process.once('exit', () => rmSync(outfile, { force: true }))
    return code.replace('import.meta.url', JSON.stringify(pathToFileURL(outfile).href))
  },
}

export default defineConfig({
  plugins: [filterThread],
  resolve: { conditions: ['source'] },
  ssr: { resolve: { conditions: ['source'], externalConditions: ['source'] } },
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
    // `npm test` runs vitest once for each member, and most of them import the same sources.
    ...(moduleCache && { experimental: { fsModuleCache: true, fsModuleCachePath: moduleCache } }),
    // The tests of tools/mutate run vitest on changed sources, which must not come from that cache.
    env: { VITEST_MODULE_CACHE: '' },
    pool: 'forks',
    // Share processes between test files, because starting one and loading the broker takes longer than most files.
    isolate: false,
    // Use all cores, one more than vitest's default, because the slowest files mostly wait for child processes.
    maxWorkers: '100%',
    // These timeouts only catch hangs. On a busy machine, a test can take twenty times longer than usual.
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
})
