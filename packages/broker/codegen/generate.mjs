// Generates the config, metrics and API reference pages, the runbooks, the dashboards and the alert rules. With
// `--check`, writes nothing and only checks that the files on disk are up to date.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'esbuild'

const folder = mkdtempSync(join(tmpdir(), 'ottla-codegen-'))
try {
  const outfile = join(folder, 'codegen.mjs')
  const entry = fileURLToPath(new URL('main.ts', import.meta.url))
  await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['source'],
  })
  const { main } = await import(pathToFileURL(outfile).href)
  process.exitCode = main(fileURLToPath(new URL('../../..', import.meta.url)), process.argv.slice(2))
} finally {
  rmSync(folder, { recursive: true, force: true })
}
