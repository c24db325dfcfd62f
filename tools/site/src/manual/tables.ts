import type { Token } from 'markdown-it'
import { plainText } from './plain-text.ts'

/** A table row. `name` is set if the row describes one named thing, such as a setting or an error. */
export interface Row {
  token: Token
  name: string | undefined
  text: string
}

/** Reads the body rows of a table, and adds the attributes with which the stylesheet can show each row as a card. */
export function readTable(tokens: Token[]): Row[] {
  const labels: string[] = []
  const rows: { token: Token; cells: Token[] }[] = []
  tokens.forEach((token, index) => {
    if (token.type === 'tr_open' && labels.length > 0) rows.push({ token, cells: [] })
    if (token.type === 'th_open') labels.push(plainText(tokens[index + 1]!.children))
    if (token.type === 'td_open') {
      const { cells } = rows.at(-1)!
      token.attrSet('data-label', labels[cells.length] ?? '')
      cells.push(tokens[index + 1]!)
    }
  })
  const described = rows.map(({ token, cells }) => ({ token, ...describeRow(cells, labels) }))
  // The tables of settings, metrics and flags are too wide for most screens, so they are shown as cards.
  const isCatalog = labels.length > 4 && /^name$/i.test(labels[0]!) && described.every(({ name }) => name !== undefined)
  if (isCatalog || labels[0] === 'argument or option') tokens[0]!.attrSet('class', 'cards')
  return described
}

function describeRow(cells: Token[], labels: string[]): Omit<Row, 'token'> {
  const texts = cells.map(({ children }) => plainText(children))
  const join = (parts: string[]) => parts.filter((part) => part !== '').join(' · ')
  const [first = '', second = ''] = texts
  // A short value such as `1` or `yes` means nothing without the name of its column.
  const facts = texts.map((text, index) => (/^\S{1,12}$/.test(text) ? `${labels[index]} ${text}` : text))
  // The tables of errors and APIs start with a number, and have the name in the second column.
  if (/^-?\d+$/.test(first) && /^[A-Z]\w+$/.test(second)) {
    return { name: second, text: join(facts.toSpliced(1, 1)) }
  }
  const start = cells[0]?.children?.find(({ content }) => content !== '')
  if (start?.type !== 'code_inline') return { name: undefined, text: join(texts) }
  return { name: start.content, text: join([first === start.content ? '' : first, ...facts.slice(1)]) }
}
