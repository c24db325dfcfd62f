import { readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { highlight } from '../markdown/highlight.ts'
import { renderMarkdown } from '../markdown/render-markdown.ts'
import { escapeHtml, linkTo, type Page } from '../page.ts'
import { isSource, type Links, type Target } from './links.ts'

/** Renders the Markdown files at the root and in `docs/`, and everything that they link to, directly or indirectly. */
export function renderManual(root: string, links: Links): { pages: Page[]; copies: Target[] } {
  const inDocs = readdirSync(join(root, 'docs'), { encoding: 'utf8', recursive: true })
  const paths = [...readdirSync(root), ...inDocs.map((name) => `docs/${name.replaceAll('\\', '/')}`)]
  for (const path of paths.filter((name) => name.endsWith('.md')).sort()) links.add(path)

  const pages: Page[] = []
  const copies: Target[] = []
  for (const target of links.targets.values()) {
    if (target.kind === 'copy') copies.push(target)
    else pages.push(renderers[target.kind](join(root, target.path), target, links))
  }
  return { pages, copies }
}

const renderers = { markdown: renderDocument, directory: renderDirectory, source: renderSource }

function renderDocument(file: string, target: Target, links: Links): Page {
  const { path, url } = target
  const { html, headings, passages } = renderMarkdown(readFileSync(file, 'utf8'), (link) => links.resolve(target, link))
  links.setAnchors(
    path,
    headings.map(({ id }) => id),
  )
  const title = headings[0]?.text ?? path
  const entries = passages.map((passage) => {
    const isTop = passage.id === headings[0]?.id
    return {
      title: passage.title || title,
      context: isTop ? path : contextOf(title, passage.section),
      text: passage.text.trim(),
      url: isTop ? url : `${url}#${passage.id}`,
      weight: weightOf(path) * (isTop ? 1.4 : 1),
    }
  })
  return { url, title, html, headings, entries, source: path, parent: `${posix.dirname(url)}/index.html` }
}

function contextOf(title: string, section: string | undefined): string {
  return section === undefined || section === title ? title : `${title} › ${section}`
}

function weightOf(path: string): number {
  // A setting of the broker comes before a connector's or a client's setting of the same name.
  if (path === 'docs/reference/config.md') return 1.3
  if (path.startsWith('docs/reference/')) return 1.2
  return /^(docs\/(internals|formats|decisions)|tools)\//.test(path) ? 0.6 : 1
}

/** Lists a directory. Only its text files get pages, so that a link to test data does not publish a whole tree. */
function renderDirectory(directory: string, { path, url }: Target, links: Links): Page {
  const items = readdirSync(directory, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules' && name !== 'dist')
    .sort((a, b) => a.name.localeCompare(b.name, 'en'))
    .map((entry) => {
      const file = join(directory, entry.name)
      const name = `<code>${escapeHtml(entry.name)}${entry.isDirectory() ? '/' : ''}</code>`
      if (!entry.isFile() || !isSource(file)) return `<li>${name}</li>`
      const title = entry.name.endsWith('.md') ? /^# (.+)/m.exec(readFileSync(file, 'utf8'))?.[1] : undefined
      const label = title === undefined ? name : escapeHtml(title.replaceAll('`', ''))
      return `<li><a href="${linkTo(url, links.add(`${path}/${entry.name}`).url)}">${label}</a></li>`
    })
  const title = /^docs\/[a-z]+$/.test(path) ? path.charAt(5).toUpperCase() + path.slice(6) : `${path}/`
  const html = `<h1>${escapeHtml(title)}</h1>\n<ul class="listing">${items.join('\n')}</ul>`
  return { url, title, html, headings: [], entries: [] }
}

/** Shows a source file with the line anchors that git hosts use, such as `#L12`. */
function renderSource(file: string, { path, url }: Target, links: Links): Page {
  const code = readFileSync(file, 'utf8').trimEnd()
  const lines = code.split('\n').map((_, index) => `L${index + 1}`)
  links.setAnchors(path, lines)
  const numbers = lines.map((id) => `<span id="${id}">${id.slice(1)}</span>`).join('\n')
  const html = `<h1 class="path">${escapeHtml(path)}</h1>
<div class="code numbered"><pre class="numbers" aria-hidden="true">${numbers}</pre>
<pre tabindex="0"><code>${highlight(code, posix.extname(path).slice(1))}</code></pre></div>`
  return { url, title: path, html, headings: [], entries: [] }
}
