import type { Links } from './links.ts'
import { markdown } from './markdown.ts'
import { plainText } from './plain-text.ts'

export const INDEX = 'docs/README.md'

/** An item of VitePress's sidebar. */
export interface SidebarItem {
  text: string
  link?: string
  collapsed?: boolean
  items?: SidebarItem[]
}

/**
 * Reads the sidebar from the manual's index. Each second-level heading starts a section, and the links below it are
 * its items. A table row is a group, and its first cell is the group's label.
 */
export function readSidebar(source: string, links: Links): SidebarItem[] {
  const sections: SidebarItem[] = []
  let row: SidebarItem | undefined
  markdown.parse(source, {}).forEach((token, index, tokens) => {
    if (token.type === 'heading_open' && token.tag === 'h2') {
      sections.push({ text: plainText(tokens[index + 1]!.children), collapsed: sections.length > 0, items: [] })
    }
    const section = sections.at(-1)
    if (token.type === 'tr_open') row = { text: plainText(tokens[index + 2]!.children), collapsed: true, items: [] }
    if (token.type === 'tr_close' && row?.items) {
      section?.items?.push(...(row.items.length > 1 ? [row] : row.items))
      row = undefined
    }
    const items = (row ?? section)?.items
    token.children?.forEach((child, start, children) => {
      const target = child.type === 'link_open' ? links.find(INDEX, String(child.attrGet('href'))) : undefined
      if (target === undefined) return
      const end = children.findIndex(({ type }, position) => position > start && type === 'link_close')
      const text = markdown.utils.escapeHtml(capitalize(plainText(children.slice(start, end))))
      items?.push({ text, link: `/${target.url}` })
    })
  })
  return sections
}

/** Capitalizes a label that was in the middle of a sentence, unless it starts with a name such as `dump-log`. */
function capitalize(label: string): string {
  return label.replace(/^(?!systemd)[a-z](?=[a-z]*( |$))/, (letter) => letter.toUpperCase())
}
