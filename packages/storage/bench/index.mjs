/**
 * Measures the overhead of the log engine over raw disk I/O. Run `pnpm bench storage --help` for the options. Each
 * benchmark alternates with a baseline loop that makes the same system calls on the same file system. The absolute
 * figures depend on the machine; the ratio to the baseline shows Ottla's overhead.
 */
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { buildSync } from 'esbuild'

const here = path.dirname(fileURLToPath(import.meta.url))
// Write the bundles inside the package that depends on the native codecs, so that those imports resolve.
const bundleOf = (name) => path.join(here, `../../protocol/dist/bench-storage-${name}-${process.pid}.mjs`)
// Worker threads load a separate bundle.
for (const name of ['main', 'tasks']) {
  buildSync({
    entryPoints: [path.join(here, `${name}.ts`)],
    outfile: bundleOf(name),
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['source'],
    external: ['@node-rs/crc32', 'snappy', 'lz4-napi', '@mongodb-js/zstd'],
    banner: {
      js: "import { createRequire as bundleRequire } from 'node:module'; const require = bundleRequire(import.meta.url)",
    },
  })
}
const folder = fs.mkdtempSync(path.join(process.env.BENCH_DIR ?? os.tmpdir(), 'ottla-bench-'))
try {
  const { main } = await import(pathToFileURL(bundleOf('main')).href)
  await main(process.argv.slice(2), folder, pathToFileURL(bundleOf('tasks')))
} finally {
  fs.rmSync(folder, { recursive: true, force: true })
  for (const name of ['main', 'tasks']) fs.rmSync(bundleOf(name))
}
