import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ToolError } from '@ottla/rig'
import { build } from 'esbuild'
import { renderApi } from './api/api-pages.ts'
import type { PublicModule } from './api/public-modules.ts'
import { readApi } from './api/read-api.ts'
import { renderLayout } from './layout.ts'
import { Links } from './manual/links.ts'
import { renderManual } from './manual/manual-pages.ts'
import { INDEX, readNavigation } from './manual/navigation.ts'

export interface SiteOptions {
  /** The root of the repository. */
  root: string
  out: string
  modules: PublicModule[]
}

/** This file marks a directory as the output of an earlier build, which the next build may delete. */
const MARKER = '.ottla-site'

/** Builds the site and returns the number of pages. If a link is broken, it throws and writes nothing. */
export async function buildSite({ root, out, modules }: SiteOptions): Promise<number> {
  if (existsSync(out) && readdirSync(out).length > 0 && !existsSync(join(out, MARKER))) {
    throw new ToolError(`${out} has files that are not from an earlier build. Choose another directory with --out.`)
  }
  const links = new Links(root)
  const api = renderApi(readApi(root, modules), links)
  const manual = renderManual(root, links)
  const problems = links.findProblems()
  if (problems.length > 0) throw new ToolError(`The site was not built. Fix these links:\n${problems.join('\n')}`)

  const navigation = [...readNavigation(readFileSync(join(root, INDEX), 'utf8'), links), api.navigation]
  const pages = [...manual.pages, ...api.pages]
  const prepare = (url: string) => {
    mkdirSync(dirname(join(out, url)), { recursive: true })
    return join(out, url)
  }
  rmSync(out, { recursive: true, force: true })
  writeFileSync(prepare(MARKER), '')
  for (const page of pages) writeFileSync(prepare(page.url), renderLayout(page, navigation))
  for (const { path, url } of manual.copies) copyFileSync(join(root, path), prepare(url))

  // The entries are a script, because a browser does not let a page that was opened from disk fetch JSON.
  const entries = JSON.stringify(pages.flatMap((page) => page.entries))
  writeFileSync(prepare('assets/search-entries.js'), `window.searchEntries = ${entries}\n`)
  await build({
    absWorkingDir: import.meta.dirname,
    entryPoints: [
      { in: 'browser-main.ts', out: 'site' },
      { in: 'styles/site.css', out: 'site' },
      { in: 'styles/icon.svg', out: 'icon' },
    ],
    outdir: join(out, 'assets'),
    loader: { '.svg': 'copy' },
    bundle: true,
    minify: true,
    target: 'es2022',
    logLevel: 'warning',
  })
  return pages.length
}
