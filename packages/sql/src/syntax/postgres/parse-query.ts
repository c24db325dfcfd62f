/** Reads a live view's query. It has the grammar of Flink's SELECT, with PostgreSQL's names and spellings. */
import { FlinkQueryParser } from '../flink/parse-query.ts'
import { FlinkTokens } from '../flink/tokens.ts'
import type { FlinkQuery } from '../flink/tree.ts'
import { type Token, tokenize } from '../lexer.ts'
import { JSON_ARROW, PostgresExpressions } from './parse-expression.ts'

const SYMBOL = /::|->>|->|!?~~\*?|!?~\*?|#>>?|@>|<@|&&|<>|!=|<=|>=|\|\||[-+*/%=<>(),.;[\]^?&|]/y

class PostgresTokens extends FlinkTokens {
  override nameOf({ kind, text, value }: Token): string {
    return kind === 'word' ? text.toLowerCase() : value
  }

  override isAtName(ahead = 0): boolean {
    return !this.isAt('OFFSET', ahead) && super.isAtName(ahead)
  }

  override name(what: string): string {
    return what === 'an alias' && this.peek().kind === 'word' ? this.nameOf(this.next()) : super.name(what)
  }
}

export function parsePostgresQuery(text: string): FlinkQuery {
  const all = tokenize(text, { line: 1, column: 1 }, undefined, SYMBOL).map((token) =>
    token.kind === 'symbol' && token.value === '->' ? { ...token, value: JSON_ARROW } : token,
  )
  // Without the text, no comment is taken for a hint.
  const tokens = new PostgresTokens('', withoutJoinParentheses(all))
  const expressions = new PostgresExpressions(tokens, () => parser.query())
  const parser: FlinkQueryParser = new FlinkQueryParser(tokens, expressions, (name, position) => ({
    kind: 'source',
    name,
    options: [],
    alias: name.split('.').at(-1),
    position,
  }))
  const query = parser.query()
  tokens.expectEnd()
  return query
}

/** pg_dump writes `FROM ((a JOIN b ON ...) JOIN c ON ...)`, which is the order that joins have anyway. */
function withoutJoinParentheses(tokens: readonly Token[]): Token[] {
  const is = (index: number, value: string) =>
    tokens[index]?.value === value && ['word', 'symbol'].includes(tokens[index].kind)
  const open: { readonly index: number; readonly isLeading: boolean; hasJoin?: true; hasSelect?: true }[] = []
  const dropped = new Set<number>()
  for (const index of tokens.keys()) {
    const inner = open.at(-1)
    if (is(index, '('))
      open.push({ index, isLeading: is(index - 1, 'FROM') || (inner?.index === index - 1 && inner.isLeading) })
    else if (inner === undefined) continue
    else if (is(index, 'JOIN')) inner.hasJoin = true
    else if (is(index, 'SELECT')) inner.hasSelect = true
    else if (is(index, ')') && open.pop()!.isLeading && inner.hasJoin && !inner.hasSelect)
      dropped.add(inner.index).add(index)
  }
  return tokens.filter((_, index) => !dropped.has(index))
}
