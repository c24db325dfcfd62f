import type { Option, OptionValue } from './file.ts'
import type { Lexer } from './lexer.ts'

/** The maximum nesting depth of option values. */
const DEPTH_MAX = 100

/** Parses an option statement after the keyword `option`. */
export function parseOption(lexer: Lexer): Option {
  const option = parseAssignment(lexer)
  lexer.expect(';')
  return option
}

/** Parses the bracketed options after a field or enum constant, if there are any. */
export function parseOptionList(lexer: Lexer): readonly Option[] {
  if (!lexer.takeIf('[')) return []
  const options: Option[] = []
  do options.push(parseAssignment(lexer))
  while (lexer.takeIf(','))
  lexer.expect(']')
  return options
}

function parseAssignment(lexer: Lexer): Option {
  const parts = [namePart(lexer)]
  while (lexer.takeIf('.')) parts.push(namePart(lexer))
  lexer.expect('=')
  return { name: parts.join('.'), value: parseValue(lexer, 0) }
}

/** Parses one part of an option name. A part in parentheses is an extension, whose name may contain dots. */
function namePart(lexer: Lexer): string {
  if (!lexer.takeIf('(')) return lexer.takeWord('the name of an option')
  const name = lexer.takeDottedName()
  lexer.expect(')')
  return `(${name})`
}

function parseValue(lexer: Lexer, depth: number): OptionValue {
  if (depth > DEPTH_MAX) throw lexer.error(`values are nested more than ${DEPTH_MAX} levels deep`)
  const { kind } = lexer.next
  if (kind === 'text') return { kind, text: lexer.takeText('a value') }
  if (lexer.takeIf('{')) return parseMessage(lexer, '}', depth)
  if (lexer.takeIf('<')) return parseMessage(lexer, '>', depth)
  if (lexer.takeIf('[')) {
    const values: OptionValue[] = []
    while (!lexer.takeIf(']')) {
      values.push(parseValue(lexer, depth + 1))
      if (lexer.next.text !== ']') lexer.expect(',')
    }
    return { kind: 'list', values }
  }
  const sign = lexer.takeIf('-') ? '-' : ''
  if (!sign) lexer.takeIf('+')
  if (lexer.next.kind !== 'number' && lexer.next.kind !== 'word') throw lexer.error('expected a value')
  return { kind: 'word', text: sign + lexer.take().text }
}

/** Parses a message in text format, such as `a: 1 b { c: "x" }`, with or without commas. */
function parseMessage(lexer: Lexer, end: string, depth: number): OptionValue {
  const fields = new Map<string, OptionValue>()
  while (!lexer.takeIf(end)) {
    let name = ''
    if (lexer.takeIf('[')) {
      name = `[${lexer.takeDottedName()}`
      // The type URL of an Any, such as [type.googleapis.com/shop.Order].
      if (lexer.takeIf('/')) name += `/${lexer.takeDottedName()}`
      name += ']'
      lexer.expect(']')
    } else name = lexer.takeWord('the name of a field')
    const hasColon = lexer.takeIf(':')
    if (!hasColon && !['{', '<', '['].includes(lexer.next.text)) lexer.expect(':')
    const value = parseValue(lexer, depth + 1)
    const known = fields.get(name)
    // A repeated field name appends another value.
    fields.set(name, known === undefined ? value : { kind: 'list', values: [...valuesOf(known), ...valuesOf(value)] })
    if (!lexer.takeIf(',')) lexer.takeIf(';')
  }
  return { kind: 'message', fields: [...fields] }
}

function valuesOf(value: OptionValue): readonly OptionValue[] {
  return value.kind === 'list' ? value.values : [value]
}
