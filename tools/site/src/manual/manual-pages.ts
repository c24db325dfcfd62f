import { readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { ToolError } from '@ottla/rig'
import { isSource, Links, type Target } from './links.ts'
import { markdown, markPassages, type Passage, rewriteLinks } from './markdown.ts'
import { INDEX, readSidebar, type SidebarItem } from './navigation.ts'

export interface Page extends Target {
  /** The Markdown that VitePress renders. */
  content: string
  /** The address on the site for each link in `content`. */
  hrefs: Record<string, string>
  passages: Passage[]
}

export interface Manual {
  pages: Page[]
  copies: Target[]
  sidebar: SidebarItem[]
}

/**
 * Reads the Markdown files at the root and in `docs/`, and everything that they link to, directly or indirectly.
 * Throws if a link is broken. VitePress's own check would miss anchors and links to source files.
 */
export function readManual(root: string): Manual {
  const links = new Links(root)
  const inDocs = readdirSync(join(root, 'docs'), { encoding: 'utf8', recursive: true })
  const paths = [...readdirSync(root), ...inDocs.map((name) => `docs/${name.replaceAll('\\', '/')}`)]
  for (const path of paths.filter((name) => name.endsWith('.md')).sort()) links.add(path)

  const manual: Manual = { pages: [], copies: [], sidebar: readSidebar(readDocument(join(root, INDEX)), links) }
  for (const target of links.targets.values()) {
    if (target.kind === 'copy') manual.copies.push(target)
    else manual.pages.push(parsePage(readers[target.kind](join(root, target.path), target.path), target, links))
  }
  const problems = links.findProblems()
  if (problems.length > 0) throw new ToolError(`Fix these links:\n${problems.join('\n')}`)
  return manual
}

function parsePage(content: string, target: Target, links: Links): Page {
  const tokens = markdown.parse(content, {})
  const hrefs: Page['hrefs'] = {}
  rewriteLinks(tokens, (link) => {
    hrefs[link.href] = links.resolve(target, link)
    return link.href
  })
  const passages = markPassages(tokens)
  const lines = target.kind === 'source' ? tokens.at(-1)!.content.trimEnd().split('\n') : undefined
  // Rows have no anchors on a git host, so links to them are not accepted.
  const headings = passages.map(({ id }) => id).filter((id) => !id.startsWith('row:'))
  links.setAnchors(target.path, lines?.map((_, index) => `L${index + 1}`) ?? headings)
  return { ...target, content, hrefs, passages: target.kind === 'markdown' ? passages : [] }
}

const readers = { markdown: readDocument, directory: listDirectory, source: quoteSource }

/** Removes comments, and keeps the line numbers. */
function readDocument(file: string): string {
  return readFileSync(file, 'utf8').replace(/^<!--.*?-->/gms, (comment) => comment.replace(/./g, ''))
}

/** Lists a directory. Only its text files get pages, so that a link to test data does not publish a whole tree. */
function listDirectory(directory: string, path: string): string {
  const items = readdirSync(directory, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules' && name !== 'dist')
    .sort((a, b) => a.name.localeCompare(b.name, 'en'))
    .map((entry) => {
      const file = join(directory, entry.name)
      const name = `\`${entry.name}${entry.isDirectory() ? '/' : ''}\``
      if (!entry.isFile() || !isSource(file)) return `- ${name}`
      const title = entry.name.endsWith('.md') ? /^# (.+)/m.exec(readFileSync(file, 'utf8'))?.[1] : undefined
      return `- [${title ?? name}](</${path}/${entry.name}>)`
    })
  const title = /^docs\/[a-z]+$/.test(path) ? path.charAt(5).toUpperCase() + path.slice(6) : `\`${path}/\``
  return `# ${title}\n\n${items.join('\n')}\n`
}

function quoteSource(file: string, path: string): string {
  const language = posix.extname(path).slice(1).replace('mjs', 'js').replace('service', 'ini') || 'text'
  const fence = '`'.repeat(10)
  return `# \`${path}\`\n\n${fence}${language}:line-numbers anchors\n${readFileSync(file, 'utf8').trimEnd()}\n${fence}\n`
}
