/** Reads a live view's query. It has the grammar of Flink's SELECT, with PostgreSQL's names and spellings. */
import type { Position } from '../../errors.ts'
import type { Over } from '../expression.ts'
import { FlinkQueryParser, selectAll } from '../flink/parse-query.ts'
import { FlinkTokens, unsupported } from '../flink/tokens.ts'
import { type FlinkQuery, type FlinkRelation, type FlinkSelect, ONE_ROW } from '../flink/tree.ts'
import { type Token, tokenize } from '../lexer.ts'
import { rejectDifference } from './differences.ts'
import { JSON_ARROW, PostgresExpressions } from './parse-expression.ts'

const WORD = /[\w\p{L}\p{M}]+/uy
const SYMBOL = /::|->>|->|!?~~\*?|!?~\*?|#>>?|@>|<@|&&|<>|!=|<=|>=|\|\||[-+*/%=<>(),.;[\]^?&|]/y

class PostgresTokens extends FlinkTokens {
  override nameOf({ kind, text, value }: Token): string {
    // In UTF-8, PostgreSQL folds only the letters of ASCII.
    return kind === 'word' ? text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase()) : value
  }

  override isAtName(ahead = 0): boolean {
    return !this.isAt('OFFSET', ahead) && super.isAtName(ahead)
  }

  override name(what: string): string {
    return what === 'an alias' && this.peek().kind === 'word' ? this.nameOf(this.next()) : super.name(what)
  }
}

export const oneRowAt = (position: Position): FlinkRelation => ({
  kind: 'source',
  name: ONE_ROW,
  options: [],
  alias: undefined,
  position,
})

export function queryOf(select: FlinkSelect): FlinkQuery {
  return { position: select.position, selects: [select], distinctCount: 0, orderBy: [], limit: undefined }
}

export function selectFrom(query: FlinkQuery): FlinkSelect {
  return selectAll({ kind: 'subquery', query, alias: undefined, position: query.position })
}

class PostgresQueryParser extends FlinkQueryParser {
  readonly #tokens: FlinkTokens
  readonly #expressions: PostgresExpressions

  constructor(tokens: FlinkTokens, expressions: PostgresExpressions) {
    super(tokens, expressions, (name, position) => ({
      kind: 'source',
      name,
      options: [],
      alias: name.split('.').at(-1),
      position,
    }))
    this.#tokens = tokens
    this.#expressions = expressions
  }

  override query(): FlinkQuery {
    if (this.#tokens.isAt('WITH') && this.#tokens.isAt('RECURSIVE', 1))
      throw rejectDifference('recursion', this.#tokens.position)
    return super.query()
  }

  protected override queryBody(): FlinkQuery {
    const tokens = this.#tokens
    let query = queryOf(this.#intersection())
    for (let operator = tokens.acceptOne('UNION', 'EXCEPT'); operator; operator = tokens.acceptOne('UNION', 'EXCEPT')) {
      if (operator === 'EXCEPT') {
        query = queryOf(this.#combine(selectFrom(query), operator, () => this.#intersection()))
        continue
      }
      const distinctCount =
        tokens.acceptOne('ALL', 'DISTINCT') === 'ALL' ? query.distinctCount : query.selects.length + 1
      query = { ...query, distinctCount, selects: [...query.selects, this.#intersection()] }
    }
    const orderBy = this.#expressions.orderBy()
    const [limit, offset] = [this.#limit(), tokens.accept('OFFSET') ? this.#rowCount() : undefined]
    return { ...query, orderBy, limit: limit ?? this.#limit(), offset }
  }

  protected override select(): FlinkSelect {
    const tokens = this.#tokens
    const { position } = tokens
    if (!tokens.accept('VALUES')) return super.select()
    const readRow = (): FlinkSelect => {
      tokens.expect('(')
      const items = tokens
        .listUntil(')', () => this.#expressions.expression())
        .map(
          (expression, index) => ({ kind: 'expression', expression, alias: `column${index + 1}`, position }) as const,
        )
      return { ...selectAll(oneRowAt(position)), items }
    }
    const [first, ...others] = tokens.list(readRow)
    return selectFrom({ ...queryOf(first!), selects: [first!, ...others] })
  }

  protected override withWindows(select: FlinkSelect, windows: readonly Over[]): FlinkSelect {
    const windowKeys = windows.flatMap(({ partitionBy, orderBy }) => [
      ...partitionBy,
      ...orderBy.map(({ expression }) => expression),
    ])
    return { ...select, windowKeys }
  }

  protected override withoutFrom(): FlinkRelation {
    return oneRowAt(this.#tokens.position)
  }

  protected override relation(): FlinkRelation {
    const tokens = this.#tokens
    const isAfterComma = tokens.isAt(',', -1)
    const isLateral = tokens.accept('LATERAL')
    const { position } = tokens
    // A table that others inherit from is rejected, so ONLY changes nothing.
    if (tokens.isAtName(1)) tokens.accept('ONLY')
    if (!tokens.isAt('(') && (tokens.isAt('(', 1) || (tokens.isAt('.', 1) && tokens.isAt('(', 3))))
      throw rejectDifference('fromFunction', position)
    if (tokens.isAt('(') && tokens.isAtName(1)) throw rejectDifference('nestedJoin', position)
    const relation = { ...super.relation(), ...(isAfterComma && { isAfterComma }) }
    return isLateral && relation.kind === 'subquery' ? { ...relation, isLateral } : relation
  }

  protected override rejectStayingOut(): void {
    const tokens = this.#tokens
    if (tokens.isAt('NATURAL'))
      throw unsupported(
        'NATURAL JOIN is not supported.',
        tokens.position,
        'Write USING with the names that both sides have.',
      )
    if (tokens.isAt('UNNEST', 1) && (tokens.isAt(',') || tokens.isAt('JOIN')))
      throw rejectDifference('fromFunction', tokens.peek(1).position)
  }

  #intersection(): FlinkSelect {
    let select = this.select()
    while (this.#tokens.accept('INTERSECT')) select = this.#combine(select, 'INTERSECT', () => this.select())
    return select
  }

  #combine(left: FlinkSelect, operator: 'INTERSECT' | 'EXCEPT', readRight: () => FlinkSelect): FlinkSelect {
    const { position } = this.#tokens
    if (this.#tokens.acceptOne('ALL', 'DISTINCT') === 'ALL')
      throw rejectDifference('other', position, `${operator} ALL`)
    return selectFrom({ ...queryOf(left), selects: [left, readRight()], distinctCount: 2, operator })
  }

  #limit(): number | undefined {
    const tokens = this.#tokens
    if (tokens.accept('LIMIT')) return tokens.accept('ALL') ? undefined : tokens.integer('a number of rows')
    if (!tokens.accept('FETCH')) return undefined
    tokens.expectOne('FIRST', 'NEXT')
    const count = tokens.acceptOne('ROW', 'ROWS') ? 1 : this.#rowCount()
    tokens.expect('ONLY')
    return count
  }

  #rowCount(): number {
    const count = this.#tokens.integer('a number of rows')
    this.#tokens.acceptOne('ROW', 'ROWS')
    return count
  }
}

/** Parses a query, or the CREATE VIEW statement around one, which can rename its first columns. */
export function parsePostgresQuery(text: string): { readonly query: FlinkQuery; readonly names: readonly string[] } {
  const all = tokenize(text, { line: 1, column: 1 }, undefined, { words: WORD, symbols: SYMBOL }).map((token) =>
    token.kind === 'symbol' && token.value === '->' ? { ...token, value: JSON_ARROW } : token,
  )
  // Without the text, no comment is taken for a hint.
  const tokens = new PostgresTokens('', withoutJoinParentheses(withoutMaterialized(all)))
  const expressions = new PostgresExpressions(tokens, () => parser.query())
  const parser: FlinkQueryParser = new PostgresQueryParser(tokens, expressions)
  const rejectStatement = () =>
    unsupported('A view needs one query, or one CREATE VIEW.', tokens.position, 'Remove the other statements.')
  if (tokens.isAt('DROP') || tokens.isAt('SET')) throw rejectStatement()
  const isStatement = tokens.accept('CREATE')
  const names = isStatement ? parseViewHead(tokens, parser) : []
  const query = parser.query()
  if (isStatement && tokens.accept('WITH')) {
    tokens.acceptOne('NO', 'LOCAL', 'CASCADED')
    if (!tokens.accept('CHECK', 'OPTION')) tokens.expect('DATA')
  }
  if (tokens.accept(';') && tokens.peek().kind !== 'end') throw rejectStatement()
  tokens.expectEnd()
  return { query, names }
}

/** The view has the name that the file gives it. Its options concern storage, writes and permissions, but no row. */
function parseViewHead(tokens: FlinkTokens, parser: FlinkQueryParser): string[] {
  tokens.accept('OR', 'REPLACE')
  tokens.accept('MATERIALIZED')
  tokens.expect('VIEW')
  tokens.accept('IF', 'NOT', 'EXISTS')
  parser.tableName()
  const names = tokens.isAt('(') ? tokens.nameList() : []
  if (tokens.accept('WITH', '('))
    tokens.listUntil(')', () => [tokens.anyName('an option'), tokens.accept('=') && tokens.next()])
  tokens.expect('AS')
  return names
}

function isToken(token: Token | undefined, value: string): boolean {
  return token?.value === value && (token.kind === 'word' || token.kind === 'symbol')
}

/** `WITH x AS [NOT] MATERIALIZED (...)` only advises PostgreSQL's planner. */
function withoutMaterialized(tokens: readonly Token[]): Token[] {
  const isAt = (index: number) => isToken(tokens[index], 'MATERIALIZED') && isToken(tokens[index + 1], '(')
  return tokens.filter((token, index) => !isAt(index) && !(isToken(token, 'NOT') && isAt(index + 1)))
}

/** pg_dump writes `FROM ((a JOIN b ON ...) JOIN c ON ...)`, which is the order that joins have anyway. */
function withoutJoinParentheses(tokens: readonly Token[]): Token[] {
  const is = (index: number, value: string) => isToken(tokens[index], value)
  const open: { readonly index: number; readonly isLeading: boolean; hasJoin?: true; hasSelect?: true }[] = []
  const dropped = new Set<number>()
  const reader = new PostgresTokens('', tokens)
  // Without the parentheses, an alias would name only the last table.
  const isAlias = (index: number) => is(index, 'AS') || reader.isAtName(index)
  for (const index of tokens.keys()) {
    const inner = open.at(-1)
    if (is(index, '('))
      open.push({ index, isLeading: is(index - 1, 'FROM') || (inner?.index === index - 1 && inner.isLeading) })
    else if (inner === undefined) continue
    else if (is(index, 'JOIN')) inner.hasJoin = true
    else if (is(index, 'SELECT')) inner.hasSelect = true
    else if (is(index, ')') && open.pop()!.isLeading && inner.hasJoin && !inner.hasSelect && !isAlias(index + 1))
      dropped.add(inner.index).add(index)
  }
  return tokens.filter((_, index) => !dropped.has(index))
}
