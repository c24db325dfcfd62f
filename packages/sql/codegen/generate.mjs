// Generates docs/reference/sql-functions.md from the table of functions.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'esbuild'

const folder = mkdtempSync(join(tmpdir(), 'ottla-codegen-'))
try {
  const outfile = join(folder, 'codegen.mjs')
  const entry = fileURLToPath(new URL('functions-page.ts', import.meta.url))
  await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['source'],
  })
  const { PAGE_PATH, formatFunctionsPage } = await import(pathToFileURL(outfile).href)
  writeFileSync(new URL(`../../../${PAGE_PATH}`, import.meta.url), formatFunctionsPage())
} finally {
  rmSync(folder, { recursive: true, force: true })
}
