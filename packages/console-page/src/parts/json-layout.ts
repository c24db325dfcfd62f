export interface Token {
  readonly text: string
  readonly kind: 'name' | 'string' | 'literal' | 'mark'
}

/** Deeper JSON is not indented further, so that its layout cannot grow with the square of its size. */
const DEPTH_MAX = 40

/** Tokenizes and indents JSON. Numbers keep all their digits, and truncated JSON is supported. */
export function jsonTokens(json: string): Token[] {
  const found = json.match(/"[^"\\]*(?:\\.[^"\\]*)*"?|[{}[\],:]|[^\s{}[\],:"]+/g) ?? []
  const isOpening = (text?: string) => text === '{' || text === '['
  const isClosing = (text?: string) => text === '}' || text === ']'
  let depth = 0
  const line = () => `\n${'  '.repeat(Math.max(0, Math.min(depth, DEPTH_MAX)))}`
  return found.map((text, index): Token => {
    if (isOpening(text)) {
      depth += 1
      return { text: isClosing(found[index + 1]) ? text : text + line(), kind: 'mark' }
    }
    if (isClosing(text)) {
      depth -= 1
      return { text: isOpening(found[index - 1]) ? text : line() + text, kind: 'mark' }
    }
    if (text === ',' || text === ':') return { text: text + (text === ',' ? line() : ' '), kind: 'mark' }
    return { text, kind: text[0] !== '"' ? 'literal' : found[index + 1] === ':' ? 'name' : 'string' }
  })
}

export function indentedJson(json: string): string {
  return jsonTokens(json)
    .map(({ text }) => text)
    .join('')
}

/** A hex dump with offsets, 16 bytes per line. */
export function hexDump(hex: string): string {
  const lines = (hex.match(/.{1,32}/g) ?? []).map((line, index) => {
    const bytes = line.match(/../g) ?? []
    const letters = bytes
      .map((byte) => String.fromCharCode(Number.parseInt(byte, 16)))
      .join('')
      .replace(/[^ -~]/g, '.')
    return `${(index * 16).toString(16).padStart(4, '0')}  ${bytes.join(' ').padEnd(47)}  ${letters}`
  })
  return lines.join('\n')
}
