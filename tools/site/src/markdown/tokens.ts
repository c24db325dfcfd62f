import MarkdownIt, { type Token } from 'markdown-it'
import { escapeHtml } from '../page.ts'
import { highlight } from './highlight.ts'

/** The Markdown parser, with the site's rules for code blocks, tables and embedded HTML. */
export const markdown = new MarkdownIt({ html: true })

/** Returns the text that a reader sees for a paragraph, heading or table cell. */
export function plainText(tokens: Token[] | null): string {
  return (tokens ?? [])
    .map(({ type, content }) => {
      if (type === 'text' || type === 'code_inline') return content
      return type.endsWith('break') || content === '<br>' ? ' ' : ''
    })
    .join('')
}

/** Drops comments and keeps a few tags without attributes. Other HTML is shown as text, so it cannot load anything. */
function renderHtml(html: string): string {
  const escaped = escapeHtml(html.replace(/<!--[\s\S]*?-->/g, ''))
  return escaped.replace(/&lt;(\/?(?:br|kbd|sub|sup|details|summary)) ?\/?&gt;/g, '<$1>')
}

const { rules } = markdown.renderer
rules.html_block = rules.html_inline = (tokens, index) => renderHtml(tokens[index]!.content)

rules.fence = rules.code_block = (tokens, index) => {
  const { info, content } = tokens[index]!
  const language = info.trim().split(/\s/)[0] ?? ''
  const file = /\bfile=(\S+)/.exec(info)?.[1]
  const caption = file === undefined ? '' : `<div class="caption">${escapeHtml(file)}</div>`
  const isDiagram = /[─│┌└▶▼]/.test(content)
  const code = `<pre tabindex="0"><code>${highlight(content, language)}</code></pre>`
  return `<div class="${isDiagram ? 'code diagram' : 'code'}">${caption}${code}</div>\n`
}

// Long names of settings and metrics may wrap after a separator, or they would push the other columns off the screen.
rules.code_inline = (tokens, index) => {
  const { content } = tokens[index]!
  if (content.length <= 24) return `<code class="short">${escapeHtml(content)}</code>`
  return `<code>${escapeHtml(content).replace(/(?<=\w[._/,:=])(?=\w)/g, '<wbr>')}</code>`
}

rules.table_open = (tokens, index, options, _env, renderer) =>
  `<div class="table" tabindex="0">${renderer.renderToken(tokens, index, options)}`
rules.table_close = () => '</table></div>\n'
