import { SqlError } from '../errors.ts'
import { parseDuration } from './duration.ts'
import type { Expression } from './expression.ts'
import { formatExpression } from './format-expression.ts'
import { MAX_KEY_COLUMNS } from './limits.ts'
import type { ExpressionParser } from './parse-expression.ts'
import type {
  Join,
  JoinType,
  JoinWindow,
  Ordering,
  Qualify,
  Query,
  Relation,
  Select,
  SelectItem,
  StartClause,
  WindowClause,
} from './query.ts'
import type { TokenReader } from './token-reader.ts'

type Over = Pick<Qualify, 'position' | 'partitionBy' | 'orderBy'>

/** Parses SELECT with all of its clauses. */
export class QueryParser {
  readonly #tokens: TokenReader
  readonly #expressions: ExpressionParser

  constructor(tokens: TokenReader, expressions: ExpressionParser) {
    this.#tokens = tokens
    this.#expressions = expressions
  }

  query(): Query {
    const tokens = this.#tokens
    const { position } = tokens
    const named = tokens.accept('WITH') ? tokens.list(() => this.#namedQuery()) : []
    const selects: [Select, ...Select[]] = [this.#select()]
    while (tokens.accept('UNION')) {
      if (!tokens.accept('ALL')) tokens.fail('ALL', 'To remove duplicates, use SELECT DISTINCT over a UNION ALL.')
      selects.push(this.#select())
    }
    const orderBy = this.#orderBy()
    if (tokens.isAt('EMIT') && tokens.isAt('PARTITION', 2)) {
      throw new SqlError('syntax', 'EMIT comes after PARTITION BY.', {
        position: tokens.position,
        rewrite: (rest) => rest.replace(/^(EMIT\s+\w+)\s+([\s\S]*?)(\s*;?)$/i, '$2\n$1$3'),
      })
    }
    const emit = tokens.accept('EMIT') ? tokens.expectOne('CHANGES', 'FINAL') : undefined
    return { position, with: named, selects, orderBy, emit, limit: tokens.accept('LIMIT') ? this.#limit() : undefined }
  }

  #limit(): number {
    const { kind, position } = this.#tokens.peek()
    if (kind === 'integer') return this.#tokens.integer('a number of rows')
    throw new SqlError('invalid-limit', 'LIMIT needs an integer that is not negative.', { position })
  }

  #namedQuery(): Query['with'][number] {
    const tokens = this.#tokens
    const { position } = tokens
    const name = tokens.name('a name for the subquery')
    tokens.expect('AS', '(')
    return { name, query: this.#subquery(), position }
  }

  #subquery(): Query {
    const query = this.#tokens.nested(() => this.query())
    this.#tokens.expect(')')
    return query
  }

  #select(): Select {
    const tokens = this.#tokens
    const { position } = tokens
    tokens.expect('SELECT')
    const isDistinct = tokens.accept('DISTINCT')
    const overs: Over[] = []
    const items = this.#collectingOvers(overs, () => tokens.list(() => this.#item()))
    if (!tokens.accept('FROM')) tokens.fail('"," or FROM')
    const from = this.#relation()
    const joins: Join[] = []
    for (let join = this.#join(); join !== undefined; join = this.#join()) joins.push(join)
    const window = tokens.isAt('WINDOW') ? this.#window() : undefined
    const where = tokens.accept('WHERE') ? this.#expressions.expression() : undefined
    const groupBy = this.#keyList('GROUP')
    const partitionBy = this.#keyList('PARTITION')
    const having = tokens.accept('HAVING') ? this.#expressions.expression() : undefined
    if (tokens.isAt('WINDOW')) tokens.fail('the end of the query', 'WINDOW comes before WHERE and GROUP BY.')
    const qualify = this.#qualify(items, overs)
    return { position, isDistinct, items, from, joins, window, where, groupBy, partitionBy, having, qualify }
  }

  #item(): SelectItem {
    const tokens = this.#tokens
    const { position } = tokens
    if (tokens.accept('*')) return { kind: 'allColumns', source: undefined, position }
    if (tokens.isAt('.', 1) && tokens.isAt('*', 2)) {
      const source = tokens.name('a stream or table')
      tokens.expect('.', '*')
      return { kind: 'allColumns', source, position }
    }
    const expression = this.#expressions.expression()
    if (tokens.accept('->', '*')) return { kind: 'allFields', struct: expression, position }
    return { kind: 'expression', expression, alias: this.#alias(), position }
  }

  #alias(): string | undefined {
    const tokens = this.#tokens
    if (tokens.accept('AS')) return tokens.name('an alias')
    // These keywords are not reserved, so the next token decides whether they start a clause.
    const startsClause =
      (tokens.isAt('EMIT') && tokens.isAtName(1)) ||
      (tokens.isAt('UNION') && (tokens.isAt('ALL', 1) || tokens.isAt('SELECT', 1))) ||
      (tokens.isAt('QUALIFY') && tokens.isAtName(1)) ||
      tokens.isAt('BY', 1)
    return tokens.isAtName() && !startsClause ? tokens.name('an alias') : undefined
  }

  #relation(): Relation {
    const tokens = this.#tokens
    const { position } = tokens
    if (tokens.accept('(')) return { kind: 'subquery', query: this.#subquery(), alias: this.#alias(), position }
    if (tokens.isAt('LATERAL') && tokens.isAt('(', 1))
      tokens.fail(
        'a stream or table',
        'LATERAL is not supported here. Join a subquery with GROUP BY or QUALIFY by its key, or use a live view.',
      )
    const name = tokens.name('a stream or table')
    if (tokens.isAt('('))
      tokens.fail('a stream or table', 'A table function such as EXPLODE belongs in the SELECT list.')
    const early = this.#start()
    const alias = this.#alias()
    return { kind: 'source', name, alias, start: early ?? this.#start(), position }
  }

  #start(): StartClause | undefined {
    if (!this.#tokens.accept('STARTING', 'AT')) return undefined
    const by = this.#tokens.expectOne('TIMESTAMP', 'OFFSET') === 'OFFSET' ? 'offset' : 'timestamp'
    return { by, value: this.#expressions.predicate() }
  }

  #join(): Join | undefined {
    const tokens = this.#tokens
    const { position } = tokens
    const type: JoinType | undefined = tokens.acceptOne('INNER', 'LEFT', 'RIGHT', 'FULL')
    if (type === undefined && !tokens.isAt('JOIN')) return undefined
    if (type !== undefined && type !== 'INNER') tokens.accept('OUTER')
    tokens.expect('JOIN')
    const relation = this.#relation()
    const within = tokens.accept('WITHIN') ? this.#joinWindow() : undefined
    tokens.expect('ON')
    const on = this.#expressions.expression()
    if (tokens.isAt('WITHIN')) tokens.fail('the end of the join', 'WITHIN comes before ON.')
    return { position, type: type ?? 'INNER', relation, within, on }
  }

  #joinWindow(): JoinWindow {
    const tokens = this.#tokens
    const hasTwo = tokens.accept('(')
    const beforeMs = parseDuration(tokens)
    if (hasTwo) tokens.expect(',')
    const afterMs = hasTwo ? parseDuration(tokens) : beforeMs
    if (hasTwo) tokens.expect(')')
    return { beforeMs, afterMs, graceMs: tokens.accept('GRACE', 'PERIOD') ? parseDuration(tokens) : undefined }
  }

  #window(): WindowClause {
    const tokens = this.#tokens
    const { position } = tokens.next()
    // A window may have a name, to which nothing can refer.
    if (tokens.isAtName() && !tokens.isAt('(', 1)) tokens.next()
    const type = tokens.expectOne('TUMBLING', 'HOPPING', 'SESSION')
    tokens.expect('(')
    if (type !== 'SESSION') tokens.expect('SIZE')
    const sizeMs = parseDuration(tokens)
    if (type === 'HOPPING') tokens.expect(',', 'ADVANCE', 'BY')
    const advanceMs = type === 'HOPPING' ? parseDuration(tokens) : undefined
    let retentionMs = tokens.accept(',', 'RETENTION') ? parseDuration(tokens) : undefined
    const graceMs = tokens.accept(',', 'GRACE', 'PERIOD') ? parseDuration(tokens) : undefined
    retentionMs ??= tokens.accept(',', 'RETENTION') ? parseDuration(tokens) : undefined
    if (tokens.accept(',')) tokens.fail('RETENTION or GRACE PERIOD')
    tokens.expect(')')
    return { position, type, sizeMs, advanceMs, retentionMs, graceMs }
  }

  /** Reads GROUP BY or PARTITION BY. The whole list may be in parentheses. */
  #keyList(keyword: 'GROUP' | 'PARTITION'): Expression[] {
    const tokens = this.#tokens
    if (!tokens.accept(keyword)) return []
    tokens.expect('BY')
    const readKey = this.#limited(`${keyword} BY`, () => this.#expressions.predicate())
    return tokens.isAtParenthesizedList() && tokens.accept('(') ? tokens.listUntil(')', readKey) : tokens.list(readKey)
  }

  /** Wraps the reader of a list's expressions, so that it fails if the list is too long. */
  #limited(clause: string, read: () => Expression): () => Expression {
    let count = 0
    return () => {
      if (++count <= MAX_KEY_COLUMNS) return read()
      throw new SqlError('limit-exceeded', `${clause} may have at most ${MAX_KEY_COLUMNS} expressions.`, {
        position: this.#tokens.position,
      })
    }
  }

  #orderBy(): Ordering[] {
    const tokens = this.#tokens
    if (!tokens.accept('ORDER', 'BY')) return []
    const readExpression = this.#limited('ORDER BY', () => this.#expressions.expression())
    return tokens.list(() => {
      const expression = readExpression()
      const isDescending = tokens.acceptOne('ASC', 'DESC') === 'DESC'
      return {
        expression,
        isDescending,
        isNullFirst: tokens.accept('NULLS') && tokens.expectOne('FIRST', 'LAST') === 'FIRST',
      }
    })
  }

  #collectingOvers<T>(overs: Over[], read: () => T): T {
    const expressions = this.#expressions
    const readOver = () => {
      expressions.readOver = undefined
      overs.push({ position: this.#tokens.position, partitionBy: this.#keyList('PARTITION'), orderBy: this.#orderBy() })
      this.#tokens.expect(')')
      expressions.readOver = readOver
    }
    expressions.readOver = readOver
    const result = read()
    expressions.readOver = undefined
    return result
  }

  #qualify(items: readonly SelectItem[], overs: Over[]): Qualify | undefined {
    const tokens = this.#tokens
    const { position } = tokens
    const hint = 'Write QUALIFY ROW_NUMBER() OVER (PARTITION BY ... ORDER BY ...) <= n after WHERE.'
    if (!tokens.accept('QUALIFY')) {
      if (overs.length === 0) return undefined
      throw new SqlError('unsupported', 'ROW_NUMBER() needs a QUALIFY clause in the same SELECT.', {
        position: overs[0]!.position,
        hint,
      })
    }
    const count = findRankLimit(
      this.#collectingOvers(overs, () => this.#expressions.expression()),
      items,
    )
    const [over] = overs
    if (count === undefined || over === undefined) {
      throw new SqlError('unsupported', 'QUALIFY must limit ROW_NUMBER() to the first rows of each partition.', {
        position,
        hint,
      })
    }
    const other = overs.find((one) => formatOver(one) !== formatOver(over))
    if (other !== undefined)
      throw new SqlError('unsupported', 'All OVER clauses of a SELECT must be the same.', { position: other.position })
    return { ...over, position, count, withinMs: tokens.accept('WITHIN') ? parseDuration(tokens) : undefined }
  }
}

function formatOver({ partitionBy, orderBy }: Over): string {
  return JSON.stringify([
    partitionBy.map(formatExpression),
    orderBy.map((one) => ({ ...one, expression: formatExpression(one.expression) })),
  ])
}

/** Returns how many rows a condition such as `ROW_NUMBER() <= 3` keeps. The left side may be an alias from the SELECT list. */
function findRankLimit(condition: Expression, items: readonly SelectItem[]): number | undefined {
  if (condition.kind !== 'comparison' || condition.right.kind !== 'number' || condition.right.form !== 'integer')
    return undefined
  const { left, operator } = condition
  const item = items.find((one) => one.kind === 'expression' && left.kind === 'column' && one.alias === left.name)
  const ranked = item?.kind === 'expression' ? item.expression : left
  if (ranked.kind !== 'call' || ranked.name !== 'ROW_NUMBER') return undefined
  const bound = Number(condition.right.text)
  const count = operator === '<' ? bound - 1 : operator === '<=' || (operator === '=' && bound === 1) ? bound : 0
  return count >= 1 ? count : undefined
}
