import type { Token } from 'markdown-it'

/** Returns the text that a reader sees for a paragraph, heading or table cell. */
export function plainText(tokens: Token[] | null): string {
  return (tokens ?? []).map(({ type, content }) => (type.endsWith('break') ? ' ' : content)).join('')
}
