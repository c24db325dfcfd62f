import type { Position } from '../errors.ts'
import { findQuoteEnd, isQuote, PositionTracker, skipSpace } from './lexer.ts'

/** One statement of a request or a file, with its semicolon and without the comments before it. */
export interface StatementText {
  readonly text: string
  readonly position: Position
}

/** Splits a text at the semicolons outside strings, names and comments. The last statement may lack its semicolon. */
export function splitStatements(text: string): StatementText[] {
  const tracker = new PositionTracker(text, { line: 1, column: 1 })
  const statements: StatementText[] = []
  for (let start = skipSpace(text, 0); start < text.length;) {
    const end = findStatementEnd(text, start) ?? text.length
    if (text[start] !== ';')
      statements.push({ text: text.slice(start, end).trimEnd(), position: tracker.positionAt(start) })
    start = skipSpace(text, end)
  }
  return statements
}

/** Returns whether every statement of a text ends with its semicolon. A shell reads more lines until it does. */
export function isComplete(text: string): boolean {
  for (let start = skipSpace(text, 0); start < text.length;) {
    const end = findStatementEnd(text, start)
    if (end === undefined) return false
    start = skipSpace(text, end)
  }
  return true
}

function findStatementEnd(text: string, start: number): number | undefined {
  for (let offset = start; offset < text.length;) {
    const character = text[offset]
    if (character === ';') return offset + 1
    if (text.startsWith('/*', offset)) return undefined
    offset = isQuote(character) ? findQuoteEnd(text, offset) : offset + 1
    if (offset < 0) return undefined
    if (text[offset] === '-' || text[offset] === '/') offset = skipSpace(text, offset)
  }
  return undefined
}
