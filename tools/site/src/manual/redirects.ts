import { posix } from 'node:path'
import type { Page } from './manual-pages.ts'

/** Released programs print paths of the manual, so a page that moves gets a row in this page's table. */
const MOVED_PAGES = 'docs/moved.md'

/** Returns a page for each former address, which forwards the browser and keeps the anchor. */
export function listRedirects(pages: Page[]): { url: string; html: string }[] {
  const table = pages.find(({ path }) => path === MOVED_PAGES)
  if (table === undefined) return []
  return Array.from(table.content.matchAll(/^\| `(docs\/\S+)\.md` \| \[.+\]\((\S+)\) \|$/gm), ([, path, link]) => {
    const href = posix.relative(posix.dirname(path!), `docs/${table.hrefs[link!]}`)
    const script = `<script>location.replace('${href}' + location.hash)</script>`
    return { url: `${path}.html`, html: `<!doctype html>${script}<a href="${href}">This page has moved.</a>\n` }
  })
}
