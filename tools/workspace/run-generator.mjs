/**
 * `run-generator.mjs FILE [ARGS]` runs a TypeScript file in a package's `codegen` directory. The file exports
 * `main(root, args)`, which returns the exit code. It is bundled first, because Node 20 cannot run TypeScript.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'esbuild'

const [entry, ...args] = process.argv.slice(2)
// The bundle is written inside the generator's package, so that its external dependencies resolve.
const cache = resolve(entry, '../../node_modules/.cache')
mkdirSync(cache, { recursive: true })
const folder = mkdtempSync(join(cache, 'codegen-'))
try {
  const outfile = join(folder, 'codegen.mjs')
  await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['source'],
    // Native addons cannot be bundled, and no generator needs them or the metrics library.
    external: ['@mongodb-js/zstd', '@node-rs/crc32', 'lz4-napi', 'snappy', 'prom-client'],
    banner: {
      js: "import { createRequire as createRequireOfBundle } from 'node:module'\nconst require = createRequireOfBundle(import.meta.url)",
    },
    define: { OTTLA_VERSION: '"0"' },
  })
  const { main } = await import(pathToFileURL(outfile).href)
  process.exitCode = await main(fileURLToPath(new URL('../..', import.meta.url)), args)
} finally {
  rmSync(folder, { recursive: true, force: true })
}
