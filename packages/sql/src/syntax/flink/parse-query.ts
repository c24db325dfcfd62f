import { type Position, SqlError } from '../../errors.ts'
import type { Expression, Over } from '../expression.ts'
import { formatName } from '../format-expression.ts'
import { type FlinkExpressions, USE_JOIN } from './parse-expression.ts'
import { requireIntervalMs } from './parse-interval.ts'
import { type FlinkTokens, unsupported } from './tokens.ts'
import { type FlinkQuery, type FlinkRelation, type FlinkSelect, WINDOW_FUNCTIONS, type Windows } from './tree.ts'

/** Resolves the names in FROM that no WITH clause defines. */
export type RelationLookup = (name: string, position: Position) => FlinkRelation

const STAYING_OUT: Readonly<Record<string, readonly [problem: string, hint: string]>> = {
  MATCH_RECOGNIZE: [
    'MATCH_RECOGNIZE is not supported.',
    'To compare a row with earlier ones, use LAG(...) OVER (PARTITION BY ... ORDER BY time), or a join with a BETWEEN on time.',
  ],
  LATERAL: [
    'LATERAL is not supported.',
    'For the first rows of each group, filter by ROW_NUMBER() in an outer WHERE. To expand an array, use CROSS JOIN UNNEST.',
  ],
  INTERSECT: ['INTERSECT is not supported.', USE_JOIN],
  EXCEPT: ['EXCEPT is not supported.', USE_JOIN],
  NATURAL: ['NATURAL JOIN is not supported.', 'Write ON or USING.'],
  QUALIFY: ['QUALIFY is not supported in this dialect.', 'Filter by ROW_NUMBER() in an outer WHERE.'],
  VALUES: ['VALUES is supported only in INSERT INTO.', 'Insert the rows into a table, and read that.'],
}

const PARAMETER_NAMES: Readonly<Record<Windows['type'], readonly string[]>> = {
  TUMBLE: ['DATA', 'TIMECOL', 'SIZE', 'OFFSET'],
  HOP: ['DATA', 'TIMECOL', 'SLIDE', 'SIZE', 'OFFSET'],
  CUMULATE: ['DATA', 'TIMECOL', 'STEP', 'SIZE', 'OFFSET'],
  SESSION: ['DATA', 'TIMECOL', 'GAP'],
}

/** Parses the SELECT of Flink's dialect. */
export class FlinkQueryParser {
  readonly #tokens: FlinkTokens
  readonly #expressions: FlinkExpressions
  readonly #lookUp: RelationLookup
  #named: ReadonlyMap<string, FlinkRelation> = new Map()

  constructor(tokens: FlinkTokens, expressions: FlinkExpressions, lookUp: RelationLookup) {
    this.#tokens = tokens
    this.#expressions = expressions
    this.#lookUp = lookUp
  }

  query(): FlinkQuery {
    const tokens = this.#tokens
    const { position } = tokens
    const outer = this.#named
    if (tokens.accept('WITH')) tokens.list(() => this.#namedQuery())
    const query = this.queryBody()
    this.#named = outer
    return { ...query, position }
  }

  /** Reads the part of a query that follows WITH. */
  protected queryBody(): FlinkQuery {
    const tokens = this.#tokens
    const { position } = tokens
    const selects: [FlinkSelect, ...FlinkSelect[]] = [this.select()]
    let distinctCount = 0
    while (tokens.accept('UNION')) {
      if (tokens.acceptOne('ALL', 'DISTINCT') !== 'ALL') distinctCount = selects.length + 1
      selects.push(this.select())
    }
    this.rejectStayingOut()
    const orderBy = this.#expressions.orderBy()
    const limit = tokens.accept('LIMIT') ? tokens.integer('a number of rows') : undefined
    return { position, selects, distinctCount, orderBy, limit }
  }

  /** Reads the name of a table or view. The default catalog and database are left out of it. */
  tableName(): string {
    const parts = [this.#tokens.name('a table')]
    while (this.#tokens.accept('.')) parts.push(this.#tokens.anyName('a table'))
    return parts.join('.').replace(/^(default_catalog\.)?default_database\./, '')
  }

  protected rejectStayingOut(): void {
    for (const [word, [problem, hint]] of Object.entries(STAYING_OUT))
      if (this.#tokens.isAt(word)) throw unsupported(problem, this.#tokens.position, hint)
  }

  #namedQuery(): void {
    const tokens = this.#tokens
    const { position } = tokens
    const alias = tokens.name('a name for the subquery')
    const columnNames = tokens.isAt('(') ? tokens.nameList() : undefined
    tokens.expect('AS')
    const query = this.#subquery()
    this.#named = new Map(this.#named).set(alias, { kind: 'subquery', query, alias, columnNames, position })
  }

  #subquery(): FlinkQuery {
    const tokens = this.#tokens
    tokens.expect('(')
    const query = tokens.nested(() => this.query())
    tokens.expect(')')
    return query
  }

  protected select(): FlinkSelect {
    const [tokens, expressions] = [this.#tokens, this.#expressions]
    const { position } = tokens
    if (tokens.isAt('(')) return selectAll({ kind: 'subquery', query: this.#subquery(), alias: undefined, position })
    this.rejectStayingOut()
    tokens.expect('SELECT')
    const outerOvers = expressions.namedOvers
    expressions.namedOvers = []
    const isDistinct = tokens.acceptOne('DISTINCT', 'ALL') === 'DISTINCT'
    const distinctOn = isDistinct ? expressions.distinctOn() : undefined
    const items = tokens.list(() => this.#item())
    const from = tokens.accept('FROM') ? this.#aliased(this.relation()) : this.withoutFrom()
    const joins: FlinkSelect['joins'][number][] = []
    for (let join = this.#join(); join !== undefined; join = this.#join()) joins.push(join)
    const where = tokens.accept('WHERE') ? expressions.expression() : undefined
    const groupBy = tokens.accept('GROUP', 'BY') ? this.#groupBy() : []
    const having = tokens.accept('HAVING') ? expressions.expression() : undefined
    const windows = this.#windowClause()
    expressions.namedOvers = outerOvers
    const select = {
      position,
      isDistinct,
      ...(distinctOn && { distinctOn }),
      items,
      from,
      joins,
      where,
      groupBy,
      having,
    }
    return this.withWindows(select, windows)
  }

  /** The calls that name a window already have its definition. */
  protected withWindows(select: FlinkSelect, _windows: readonly Over[]): FlinkSelect {
    return select
  }

  protected withoutFrom(): FlinkRelation {
    return this.#tokens.fail('"," or FROM')
  }

  #groupBy(): Expression[] {
    const tokens = this.#tokens
    if (!tokens.isAtParenthesizedList()) return this.#expressions.keyList()
    tokens.expect('(')
    const keys = this.#expressions.keyList()
    tokens.expect(')')
    return keys
  }

  #windowClause(): Over[] {
    const [tokens, expressions] = [this.#tokens, this.#expressions]
    const readWindow = () => {
      const name = tokens.name('the name of a window')
      tokens.expect('AS')
      return [name, expressions.over()] as const
    }
    const windows = new Map(tokens.accept('WINDOW') ? tokens.list(readWindow) : [])
    for (const { name, over } of expressions.namedOvers)
      Object.assign(over, windows.get(name) ?? tokens.fail(`WINDOW ${formatName(name)} AS (...)`))
    return [...windows.values()]
  }

  #item(): FlinkSelect['items'][number] {
    const tokens = this.#tokens
    const { position } = tokens
    if (tokens.accept('*')) return { kind: 'allColumns', source: undefined, position }
    if (tokens.isAt('.', 1) && tokens.isAt('*', 2)) {
      const source = tokens.name('a table')
      tokens.expect('.', '*')
      return { kind: 'allColumns', source, position }
    }
    return { kind: 'expression', expression: this.#expressions.expression(), alias: this.#alias(), position }
  }

  #alias(): string | undefined {
    const tokens = this.#tokens
    return tokens.accept('AS') || tokens.isAtName() ? tokens.name('an alias') : undefined
  }

  #aliased<T extends Pick<FlinkRelation, 'alias' | 'columnNames'>>(relation: T): T {
    const alias = this.#alias()
    if (alias === undefined) return relation
    return { ...relation, alias, ...(this.#tokens.isAt('(') && { columnNames: this.#tokens.nameList() }) }
  }

  protected relation(): FlinkRelation {
    const tokens = this.#tokens
    const { position } = tokens
    this.rejectStayingOut()
    if (tokens.isAt('(')) return { kind: 'subquery', query: this.#subquery(), alias: undefined, position }
    const isWrapped = tokens.accept('TABLE', '(')
    if (isWrapped || tokens.isAt('(', 1)) {
      const relation = tokens.nested(() => this.#windowFunction())
      if (isWrapped) tokens.expect(')')
      return relation
    }
    const name = this.tableName()
    const relation = this.#named.get(name) ?? this.#lookUp(name, position)
    return relation.kind === 'source' ? { ...relation, options: tokens.hintedOptions() } : relation
  }

  #windowFunction(): FlinkRelation {
    const tokens = this.#tokens
    const { position } = tokens
    const type = tokens.expectOne(...WINDOW_FUNCTIONS)
    const names = [...PARAMETER_NAMES[type]]
    /** Named arguments must be in the order of the parameters. */
    const skipName = () => {
      const name = names.shift() ?? tokens.fail('")"')
      if (tokens.isAt('=>', 1) && tokens.anyName(name).toUpperCase() !== name) tokens.fail(`the argument ${name}`)
      tokens.accept('=>')
    }
    tokens.expect('(')
    skipName()
    tokens.accept('TABLE')
    const input = this.relation()
    const partitionBy: Expression[] = []
    const isAtTime = () => tokens.isAt('DESCRIPTOR', 1) || tokens.isAt('=>', 2)
    if (type === 'SESSION' && tokens.accept('PARTITION', 'BY')) {
      const isList = tokens.accept('(')
      do partitionBy.push(this.#expressions.expression())
      while (!isAtTime() && tokens.accept(','))
      if (isList) tokens.expect(')')
    }
    tokens.expect(',')
    skipName()
    tokens.expect('DESCRIPTOR', '(')
    const operands = [this.#expressions.expression()]
    tokens.expect(')')
    while (tokens.accept(',')) {
      skipName()
      operands.push(this.#expressions.expression())
    }
    tokens.expect(')')
    const windows = { ...toWindows(type, operands, position), ...(type === 'SESSION' && { partitionBy }) }
    return { kind: 'windows', input, windows, alias: undefined, position }
  }

  #join(): FlinkSelect['joins'][number] | undefined {
    const tokens = this.#tokens
    const { position } = tokens
    this.rejectStayingOut()
    const isCross = tokens.accept(',') || tokens.accept('CROSS', 'JOIN')
    const written = isCross ? undefined : tokens.acceptOne('INNER', 'LEFT', 'RIGHT', 'FULL')
    if (!isCross && written === undefined && !tokens.isAt('JOIN')) return undefined
    const type = written ?? 'INNER'
    if (type !== 'INNER') tokens.accept('OUTER')
    if (!isCross) tokens.expect('JOIN')
    if (
      (type === 'INNER' || type === 'LEFT') &&
      (tokens.accept('UNNEST', '(') || tokens.accept('LATERAL', 'UNNEST', '('))
    ) {
      const collection = this.#expressions.expression()
      tokens.expect(')')
      const unnest = this.#aliased({ kind: 'unnest', collection, alias: undefined, position } as const)
      if (!isCross) tokens.expect('ON', 'TRUE')
      return { ...unnest, isLeft: type === 'LEFT' }
    }
    const named = this.relation()
    const asOf = tokens.accept('FOR', 'SYSTEM_TIME', 'AS', 'OF') ? this.#expressions.expression() : undefined
    const relation = this.#aliased(named)
    const using = !isCross && tokens.accept('USING') ? tokens.nameList() : []
    const hasOn = !isCross && using.length === 0
    if (hasOn) tokens.expect('ON')
    return {
      kind: 'join',
      position,
      type,
      relation,
      asOf,
      using,
      on: hasOn ? this.#expressions.expression() : undefined,
    }
  }
}

export function selectAll(from: FlinkRelation): FlinkSelect {
  const { position } = from
  const items = [{ kind: 'allColumns', source: undefined, position }] as const
  return { position, isDistinct: false, items, from, joins: [], where: undefined, groupBy: [], having: undefined }
}

/** Checks the arguments of a window function, which are its time column and its intervals. */
export function toWindows(type: Windows['type'], operands: readonly Expression[], position: Position): Windows {
  const [time, ...intervals] = operands
  const durations = intervals.map(requireIntervalMs)
  const [stepMs, sizeMs, offsetMs = 0] =
    type === 'HOP' || type === 'CUMULATE' ? durations : [durations[0], ...durations]
  const reject = (problem: string) => new SqlError('invalid-window', problem, { position })
  if (time === undefined || !(stepMs! > 0 && sizeMs! > 0) || operands.length >= PARAMETER_NAMES[type].length)
    throw reject(
      `${type} takes ${PARAMETER_NAMES[type].slice(1).join(', ')}, and its durations must be greater than zero.`,
    )
  if (type === 'CUMULATE' && sizeMs! % stepMs! !== 0)
    throw reject('The size of CUMULATE must be a multiple of its step.')
  return { position, type, time, sizeMs: sizeMs!, stepMs: stepMs!, offsetMs }
}
