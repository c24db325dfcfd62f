import { markdown, plainText } from '../markdown/tokens.ts'
import type { Links } from './links.ts'

export const INDEX = 'docs/README.md'

export interface NavigationSection {
  title: string
  groups: NavigationGroup[]
}

export interface NavigationGroup {
  label: string
  items: { label: string; url: string }[]
}

/**
 * Reads the navigation from the manual's index. Each second-level heading starts a section, and the links below it are
 * its items. A table row is a group, and its first cell is the group's label.
 */
export function readNavigation(source: string, links: Links): NavigationSection[] {
  const sections: NavigationSection[] = []
  const tokens = markdown.parse(source, {})
  tokens.forEach((token, index) => {
    if (token.type === 'heading_open' && token.tag === 'h2') {
      sections.push({ title: plainText(tokens[index + 1]!.children), groups: [{ label: '', items: [] }] })
    }
    const groups = sections.at(-1)?.groups
    if (groups === undefined) return
    if (token.type === 'tr_open') groups.push({ label: plainText(tokens[index + 2]!.children), items: [] })
    if (token.type === 'table_close') groups.push({ label: '', items: [] })
    const children = token.children ?? []
    children.forEach((child, start) => {
      const target = child.type === 'link_open' ? links.find(INDEX, String(child.attrGet('href'))) : undefined
      if (target === undefined) return
      const end = children.findIndex(({ type }, position) => position > start && type === 'link_close')
      groups.at(-1)!.items.push({ label: capitalize(plainText(children.slice(start, end))), url: target.url })
    })
  })
  return sections
    .map(({ title, groups }) => ({ title, groups: groups.filter(({ items }) => items.length > 0) }))
    .filter(({ groups }) => groups.length > 0)
}

/** Capitalizes a label that was in the middle of a sentence, unless it starts with a name such as `dump-log`. */
function capitalize(label: string): string {
  return label.replace(/^(?!systemd)[a-z](?=[a-z]*( |$))/, (letter) => letter.toUpperCase())
}
