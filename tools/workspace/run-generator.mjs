/**
 * `run-generator.mjs FILE [ARGS]` runs a TypeScript file in a package's `codegen` directory. The file exports
 * `main(root, args)`, which returns the exit code. It is bundled first, so that it runs from the sources without a build.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'esbuild'

const [entry, ...args] = process.argv.slice(2)
const root = fileURLToPath(new URL('../..', import.meta.url))
const { dependencies, devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
// The bundle is written inside the generator's package, so that its external dependencies resolve.
const cache = resolve(entry, '../../node_modules/.cache')
mkdirSync(cache, { recursive: true })
const folder = mkdtempSync(join(cache, 'codegen-'))
try {
  await build({
    entryPoints: { codegen: entry },
    outdir: folder,
    outExtension: { '.js': '.mjs' },
    // Without chunks, the libraries of lazily imported modules would be loaded too.
    splitting: true,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    conditions: ['source'],
    // Every package can import the root's dependencies, and bundling them would take most of the time.
    external: Object.keys({ ...dependencies, ...devDependencies }),
    banner: {
      js: "import { createRequire as createRequireOfBundle } from 'node:module'\nconst require = createRequireOfBundle(import.meta.url)",
    },
    define: { OTTLA_VERSION: '"0"' },
  })
  const { main } = await import(pathToFileURL(join(folder, 'codegen.mjs')).href)
  process.exitCode = await main(root, args)
} finally {
  rmSync(folder, { recursive: true, force: true })
}
