import GithubSlugger from 'github-slugger'
import type { Token } from 'markdown-it'
import { type Heading, permalink } from '../page.ts'
import { readTable } from './tables.ts'
import { markdown, plainText } from './tokens.ts'

/** A link or image in a Markdown file. */
export interface MarkdownLink {
  href: string
  line: number
  isImage: boolean
}

/** A section or a named table row, as plain text for the search. */
export interface Passage {
  id: string
  title: string
  text: string
  /** The heading above a table row. */
  section?: string
}

export interface RenderedMarkdown {
  html: string
  headings: Heading[]
  passages: Passage[]
}

/** Renders Markdown with the heading anchors that GitHub would give it. `resolve` returns the address for each link. */
export function renderMarkdown(source: string, resolve: (link: MarkdownLink) => string): RenderedMarkdown {
  const tokens = markdown.parse(source, {})
  rewriteLinks(tokens, resolve)
  const { headings, passages } = addAnchors(tokens)
  const html = markdown.renderer
    .render(tokens, markdown.options, {})
    .replace(/<h([2-6]) id="([^"]*)">(.*?)<\/h\1>/g, (_, level, id, text) => {
      return `<h${level} id="${id}">${text}${permalink(id)}</h${level}>`
    })
    .replace(/<li>(<p>)?\[([ x])\] /g, (_, paragraph = '', mark) => {
      return `<li class="task">${paragraph}<input type="checkbox" aria-label="Done"${mark === 'x' ? ' checked' : ''}> `
    })
  return { html, headings, passages }
}

function rewriteLinks(tokens: Token[], resolve: (link: MarkdownLink) => string): void {
  let line = 1
  for (const token of tokens) {
    if (token.map !== null) line = token.map[0] + 1
    for (const child of token.children ?? []) {
      if (child.type.endsWith('break')) line += 1
      if (child.type !== 'link_open' && child.type !== 'image') continue
      const isImage = child.type === 'image'
      const attribute = isImage ? 'src' : 'href'
      child.attrSet(attribute, resolve({ href: String(child.attrGet(attribute)), line, isImage }))
    }
  }
}

/** Gives an id to each heading and each named table row, and splits the text at those ids. */
function addAnchors(tokens: Token[]): Omit<RenderedMarkdown, 'html'> {
  const headingSlugs = new GithubSlugger()
  const rowSlugs = new GithubSlugger()
  const headings: Heading[] = []
  let section: Passage = { id: '', title: '', text: '' }
  const passages = [section]
  for (let index = 0; index < tokens.length; index += 1) {
    const token = tokens[index]!
    if (token.type === 'heading_open') {
      index += 1
      const text = plainText(tokens[index]!.children)
      const id = headingSlugs.slug(text)
      token.attrSet('id', id)
      headings.push({ level: Number(token.tag.slice(1)), id, text })
      section = { id, title: text, text: '' }
      passages.push(section)
    } else if (token.type === 'table_open') {
      const start = index
      while (tokens[index]!.type !== 'table_close') index += 1
      for (const { token: row, name, text } of readTable(tokens.slice(start, index))) {
        if (name === undefined) {
          section.text += `${text} `
          continue
        }
        // A heading's id never has a colon, so the ids of rows cannot change the ids of headings.
        const id = `row:${rowSlugs.slug(name.replaceAll('.', '-'))}`
        row.attrSet('id', id)
        passages.push({ id, title: name, text, section: section.title })
      }
    } else if (token.type === 'inline') section.text += `${plainText(token.children)} `
    else if (token.type === 'fence') section.text += `${token.content.replace(/[\s\u2500-\u25ff]+/g, ' ')} `
  }
  return { headings, passages: passages.filter(({ title, text }) => title !== '' || text !== '') }
}
