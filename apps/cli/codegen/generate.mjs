// Generates the CLI's pages in docs/reference. With `--check`, only verifies that they are current.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'esbuild'

// The bundle is written inside this package, so that its external dependencies resolve.
const cache = fileURLToPath(new URL('../node_modules/.cache', import.meta.url))
mkdirSync(cache, { recursive: true })
const folder = mkdtempSync(join(cache, 'codegen-'))
try {
  const outfile = join(folder, 'codegen.mjs')
  await build({
    entryPoints: [fileURLToPath(new URL('main.ts', import.meta.url))],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['source'],
    // The generator only describes commands and never runs them, so native addons and the metrics library stay
    // external.
    external: ['@mongodb-js/zstd', '@node-rs/crc32', 'lz4-napi', 'snappy', 'prom-client'],
    define: { OTTLA_VERSION: '"0"' },
    banner: {
      js: "import { createRequire as createRequireOfBundle } from 'node:module'\nconst require = createRequireOfBundle(import.meta.url)",
    },
  })
  const { main } = await import(pathToFileURL(outfile).href)
  process.exitCode = main(fileURLToPath(new URL('../../..', import.meta.url)), process.argv.slice(2))
} finally {
  rmSync(folder, { recursive: true, force: true })
}
