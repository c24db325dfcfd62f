import { SqlError } from '../../errors.ts'
import { DATE, type SqlType, TIME } from '../../types/sql-type.ts'
import { callOf, type Expression, type Ordering, type Over, stringOf } from '../expression.ts'
import { MAX_KEY_COLUMNS } from '../limits.ts'
import { type ExpressionForms, ExpressionParser } from '../parse-expression.ts'
import { parseInterval, parseUnit, requireIntervalMs } from './parse-interval.ts'
import { parseFlinkType } from './parse-type.ts'
import { type FlinkTokens, unsupported } from './tokens.ts'

const WITHOUT_PARENTHESES = ['CURRENT_TIMESTAMP', 'LOCALTIMESTAMP', 'CURRENT_DATE', 'CURRENT_TIME', 'LOCALTIME']
const FIELDS_OF_TIMES = ['DOW', 'ISODOW', 'DOY', 'EPOCH']

/** Parses the expressions of Flink's dialect. A form with keywords, such as `EXTRACT(DAY FROM t)`, becomes a call. */
export class FlinkExpressions implements ExpressionForms {
  readonly #tokens: FlinkTokens
  readonly #parser: ExpressionParser
  /** The uses of named windows in the current SELECT. Its WINDOW clause comes later, and fills them in. */
  namedOvers: { readonly name: string; readonly over: Over }[] = []

  constructor(tokens: FlinkTokens) {
    this.#tokens = tokens
    this.#parser = new ExpressionParser(tokens, () => undefined, this)
  }

  expression(): Expression {
    return this.#parser.expression()
  }

  keyList(): Expression[] {
    const tokens = this.#tokens
    const readKey = () => {
      if (['ROLLUP', 'CUBE', 'GROUPING'].some((word) => tokens.isAt(word))) {
        const hint = 'Write one SELECT for each grouping.'
        throw unsupported('ROLLUP, CUBE and GROUPING SETS are not supported.', tokens.position, hint)
      }
      return this.expression()
    }
    return this.#limit(tokens.list(readKey))
  }

  orderBy(): Ordering[] {
    const tokens = this.#tokens
    if (!tokens.accept('ORDER', 'BY')) return []
    const readOrdering = () => {
      const expression = this.expression()
      const isDescending = tokens.acceptOne('ASC', 'DESC') === 'DESC'
      const isNullFirst = tokens.accept('NULLS')
        ? tokens.expectOne('FIRST', 'LAST') === 'FIRST'
        : this.isNullFirst(isDescending)
      return { expression, isDescending, isNullFirst }
    }
    return this.#limit(tokens.list(readOrdering))
  }

  protected isNullFirst(isDescending: boolean): boolean {
    return !isDescending
  }

  /** Reads what follows DISTINCT, in a dialect that has DISTINCT ON. */
  distinctOn(): Expression[] | undefined {
    return undefined
  }

  over(): Over {
    const tokens = this.#tokens
    tokens.expect('(')
    const partitionBy = tokens.accept('PARTITION', 'BY') ? this.keyList() : []
    const orderBy = this.orderBy()
    const unit = tokens.acceptOne('ROWS', 'RANGE')
    const hasEnd = unit !== undefined && tokens.accept('BETWEEN')
    let preceding: number | undefined
    if (unit !== undefined && tokens.accept('CURRENT', 'ROW')) preceding = 0
    else if (unit !== undefined) {
      if (!tokens.accept('UNBOUNDED'))
        preceding = unit === 'ROWS' ? tokens.integer('a number of rows') : requireIntervalMs(this.#parser.value())
      tokens.expect('PRECEDING')
    }
    if (hasEnd && !tokens.accept('AND', 'CURRENT', 'ROW'))
      throw unsupported('The frame of OVER must end with AND CURRENT ROW.', tokens.position)
    tokens.expect(')')
    return { partitionBy, orderBy, frame: { unit: unit ?? 'RANGE', preceding } }
  }

  primary(): Expression | undefined {
    const { position } = this.#tokens
    const node = this.#literal() ?? this.#named()
    return node && { ...node, position }
  }

  predicate(operand: Expression): Expression | undefined {
    const tokens = this.#tokens
    const { position } = tokens
    for (const not of [[], ['NOT']]) {
      const finish = (node: Expression): Expression =>
        not.length > 0 ? { kind: 'not', operand: node, position } : node
      if (tokens.accept(...not, 'SIMILAR', 'TO')) return finish(callOf('SIMILAR', operand, this.#parser.value()))
      if (tokens.accept('IS', ...not, 'UNKNOWN')) return finish({ kind: 'isNull', operand, position })
      for (const value of [true, false]) {
        if (!tokens.accept('IS', ...not, String(value).toUpperCase())) continue
        const right = { kind: 'boolean', value } as const
        return finish({ kind: 'comparison', operator: 'IS NOT DISTINCT FROM', left: operand, right, position })
      }
    }
    return undefined
  }

  postfix(base: Expression): Expression | undefined {
    const tokens = this.#tokens
    const { position } = tokens
    return tokens.accept('.') ? { kind: 'field', base, name: tokens.anyName('a field name'), position } : undefined
  }

  #limit<T>(list: T[]): T[] {
    if (list.length <= MAX_KEY_COLUMNS) return list
    const { position } = this.#tokens
    throw new SqlError('limit-exceeded', `This list may have at most ${MAX_KEY_COLUMNS} expressions.`, { position })
  }

  #literal(): Expression | undefined {
    const tokens = this.#tokens
    if (tokens.peek(1).kind === 'string') {
      if (tokens.accept('INTERVAL')) return parseInterval(tokens)
      const kind = tokens.acceptOne('DATE', 'TIME', 'TIMESTAMP')
      if (kind === undefined) return undefined
      const text = tokens.next().value
      const timestamp: SqlType = { kind: 'TIMESTAMP', digits: text.split('.')[1]?.length ?? 0 }
      return { kind: 'cast', operand: stringOf(text), type: { DATE, TIME, TIMESTAMP: timestamp }[kind] }
    }
    if (!tokens.accept('MAP', '[')) return undefined
    const readEntry = () => {
      const key = this.expression()
      tokens.expect(',')
      return { key, value: this.expression() }
    }
    return { kind: 'map', entries: tokens.listUntil(']', readEntry) }
  }

  #named(): Expression | undefined {
    const tokens = this.#tokens
    if (tokens.isAt('EXISTS') || tokens.isAt('SELECT'))
      throw unsupported('A subquery in an expression is not supported.', tokens.position, USE_JOIN)
    if (tokens.isAt('(', 1) && (tokens.isAtName() || ['CAST', 'LEFT', 'RIGHT'].some((word) => tokens.isAt(word)))) {
      const name = tokens.next().value.toUpperCase()
      tokens.next()
      return this.#keywordArguments(name) ?? this.#call(name)
    }
    const niladic = tokens.acceptOne(...WITHOUT_PARENTHESES)
    if (niladic !== undefined) return callOf(niladic)
    if (!tokens.isAtName() || (tokens.isAt('ARRAY') && tokens.isAt('[', 1))) return undefined
    const name = tokens.name('a column')
    return tokens.accept('.')
      ? { kind: 'column', source: name, name: tokens.anyName('a column name') }
      : { kind: 'column', name }
  }

  #call(name: string): Expression {
    const tokens = this.#tokens
    const isDistinct = tokens.acceptOne('DISTINCT', 'ALL') === 'DISTINCT'
    const operands = tokens.accept('*', ')') ? [] : tokens.listUntil(')', () => this.expression())
    const filter = tokens.accept('FILTER', '(', 'WHERE') ? this.#closed(this.expression()) : undefined
    const call = { ...callOf(name, ...operands), isDistinct, ...(filter && { filter }) }
    return tokens.accept('OVER') ? { ...call, over: this.overOrName() } : call
  }

  protected overOrName(): Over {
    const tokens = this.#tokens
    if (tokens.isAt('(')) return this.over()
    const over: Over = { partitionBy: [], orderBy: [], frame: { unit: 'RANGE' } }
    this.namedOvers.push({ name: tokens.name('the name of a window'), over })
    return over
  }

  #closed<T>(node: T): T {
    this.#tokens.expect(')')
    return node
  }

  /** Reads the arguments of a function that separates them with keywords, or whose first one is a unit. */
  #keywordArguments(name: string): Expression | undefined {
    const tokens = this.#tokens
    const value = () => this.#parser.value()
    /** Reads the arguments that follow each of some optional keywords. */
    const after = (...keywords: string[]) =>
      this.#closed(keywords.flatMap((keyword) => (tokens.acceptOne(keyword, ',') ? [value()] : [])))
    switch (name) {
      case 'CAST':
        return this.#closed(this.#cast())
      case 'TRY_CAST':
        return this.#closed({ ...this.#cast(), isTry: true } as Expression)
      case 'EXTRACT':
        return callOf(name, stringOf(parseUnit(tokens, FIELDS_OF_TIMES)), ...after('FROM'))
      case 'TIMESTAMPADD':
      case 'TIMESTAMPDIFF':
        return callOf(name, stringOf(parseUnit(tokens)), ...after(',', ','))
      case 'FLOOR':
      case 'CEIL':
      case 'CEILING':
        return this.#closed(callOf(name, value(), ...(tokens.accept('TO') ? [stringOf(parseUnit(tokens))] : [])))
      case 'SUBSTRING':
        return callOf(name, value(), ...after('FROM', 'FOR'))
      case 'POSITION':
        return callOf('LOCATE', value(), ...after('IN', 'FROM'))
      case 'TRIM': {
        const side = tokens.acceptOne('BOTH', 'LEADING', 'TRAILING') ?? 'BOTH'
        const [first, text] = [tokens.isAt('FROM') ? stringOf(' ') : value(), ...after('FROM')]
        return callOf(`${{ BOTH: 'B', LEADING: 'L', TRAILING: 'R' }[side]}TRIM`, ...(text ? [text, first] : [first]))
      }
      case 'JSON_VALUE': {
        const json = value()
        tokens.expect(',')
        const call = callOf(name, json, value())
        const type = tokens.accept('RETURNING') ? parseFlinkType(tokens) : undefined
        while (tokens.accept('NULL', 'ON')) tokens.expectOne('EMPTY', 'ERROR')
        return this.#closed(type ? { kind: 'cast', operand: call, type } : call)
      }
      case 'JSON_OBJECT': {
        const fields = tokens.listUntil(')', () => {
          tokens.accept('KEY')
          const key = value()
          if (key.kind !== 'string') throw unsupported('A key of JSON_OBJECT must be a literal.', key.position)
          tokens.expect('VALUE')
          const one = value()
          return { name: key.value, value: one.kind === 'call' && one.name === name ? one.arguments[0]! : one }
        })
        return callOf(name, { kind: 'struct', fields: fields.sort((a, b) => (a.name < b.name ? -1 : 1)) })
      }
      case 'ROW': {
        const values = tokens.listUntil(')', () => this.expression())
        return { kind: 'struct', fields: values.map((one, index) => ({ name: `EXPR$${index}`, value: one })) }
      }
      default:
        return undefined
    }
  }

  #cast(): Expression {
    const tokens = this.#tokens
    const operand = this.expression()
    tokens.expect('AS')
    return { kind: 'cast', operand, type: parseFlinkType(tokens), position: operand.position }
  }
}

export const USE_JOIN =
  'JOIN a subquery with SELECT DISTINCT. For the rows without a match, use a LEFT JOIN and WHERE ... IS NULL.'
