import GithubSlugger from 'github-slugger'
import MarkdownIt, { type Token } from 'markdown-it'
import { plainText } from './plain-text.ts'
import { readTable } from './tables.ts'

export const markdown = new MarkdownIt()

export interface MarkdownLink {
  href: string
  line: number
  isImage: boolean
}

/** A section, or a table row that describes one named thing. Each is a possible search result. */
export interface Passage {
  id: string
  title: string
  /** The headings above the passage, starting with the page's title. */
  titles: string[]
  text: string
}

/** Gives ids to headings and named rows, and returns their passages. The link check and VitePress both call this. */
export function markPassages(tokens: Token[]): Passage[] {
  const passages: Passage[] = []
  const [headingSlugs, rowSlugs] = [new GithubSlugger(), new GithubSlugger()]
  let headings: string[] = []
  let section: Passage | undefined
  for (let index = 0; index < tokens.length; index += 1) {
    const token = tokens[index]!
    if (token.type === 'heading_open') {
      const title = plainText(tokens[index + 1]!.children)
      section = { id: headingSlugs.slug(title), title, titles: headings.slice(0, Number(token.tag[1]) - 1), text: '' }
      headings = [...section.titles, title]
      token.attrSet('id', section.id)
      passages.push(section)
    } else if (section && token.type === 'table_open') {
      const start = index
      while (tokens[index]!.type !== 'table_close') index += 1
      for (const { token: row, name, text } of readTable(tokens.slice(start, index))) {
        if (name === undefined) section.text += ` ${text}`
        else {
          // A heading's id never has a colon, so the ids of rows cannot change the ids of headings.
          const id = `row:${rowSlugs.slug(name.replaceAll('.', '-'))}`
          row.attrSet('id', id)
          passages.push({ id, title: name, titles: headings, text })
        }
      }
    } else if (section) section.text += ` ${token.children ? plainText(token.children) : token.content}`
  }
  return passages
}

/** Replaces the address of every link and image. */
export function rewriteLinks(tokens: Token[], rewrite: (link: MarkdownLink) => string): void {
  let line = 1
  for (const token of tokens) {
    if (token.map) line = token.map[0] + 1
    for (const child of token.children ?? []) {
      if (child.type.endsWith('break')) line += 1
      const isImage = child.type === 'image'
      const href = child.attrGet(isImage ? 'src' : 'href')
      if (href !== null) child.attrSet(isImage ? 'src' : 'href', rewrite({ href: String(href), line, isImage }))
    }
  }
}
