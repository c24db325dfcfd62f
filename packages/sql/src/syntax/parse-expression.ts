import { shorten } from '@ottla/platform'
import { type Position, SqlError } from '../errors.ts'
import { findTimeUnit } from './duration.ts'
import { type CaseBranch, type Expression, type ExpressionOf, findParts, mapChildren } from './expression.ts'
import { MAX_DECIMAL_PRECISION, MAX_EXPRESSION_HEIGHT } from './limits.ts'
import { parseType, type TypeLookup } from './parse-type.ts'
import type { TokenReader } from './token-reader.ts'

/** The first argument of these functions is a unit even in the singular, which is otherwise a column name. */
const TAKES_UNIT = /^(DATE|TIME|TIMESTAMP)(ADD|SUB)$/

/** The forms that another dialect adds. A method returns undefined if none of its forms comes next. */
export interface ExpressionForms {
  primary(): Expression | undefined
  /** Reads the rest of a predicate whose first operand has been read. */
  predicate(operand: Expression): Expression | undefined
  /** Reads what follows a value, such as the name of a field. */
  postfix(base: Expression): Expression | undefined
}

/** Parses expressions by recursive descent, with one method for each level of precedence. */
export class ExpressionParser {
  readonly #tokens: TokenReader
  readonly #types: TypeLookup
  /** The parameters of the lambdas that enclose the cursor. */
  readonly #variables: Set<string>[] = []
  /** Reads the parenthesized part of `ROW_NUMBER() OVER (...)`. It is set only while that syntax is allowed. */
  readOver: (() => void) | undefined

  readonly #forms: ExpressionForms | undefined

  constructor(tokens: TokenReader, types: TypeLookup, forms?: ExpressionForms) {
    this.#forms = forms
    this.#tokens = tokens
    this.#types = types
  }

  expression(): Expression {
    return checkHeight(this.#or())
  }

  /** Parses an expression without NOT, AND and OR at its top level, as in GROUP BY. */
  predicate(): Expression {
    return checkHeight(this.#predicate())
  }

  /** Parses an expression without comparisons, as in `POSITION(a IN b)`. */
  value(): Expression {
    return this.#tokens.nested(() => this.#concatenation())
  }

  #or(): Expression {
    return this.#tokens.nested(() => this.#logical('OR', () => this.#logical('AND', () => this.#not())))
  }

  #logical(operator: 'AND' | 'OR', readOperand: () => Expression): Expression {
    const first = readOperand()
    const operands = [first]
    while (this.#tokens.accept(operator)) operands.push(readOperand())
    return operands.length === 1 ? first : { kind: 'logical', operator, operands, position: first.position }
  }

  #not(): Expression {
    const tokens = this.#tokens
    const { position } = tokens
    return tokens.accept('NOT')
      ? { kind: 'not', operand: tokens.nested(() => this.#not()), position }
      : this.#predicate()
  }

  #predicate(): Expression {
    const operand = this.#concatenation()
    const first = this.#forms?.predicate(operand) ?? this.#comparison(operand)
    return this.#forms?.predicate(first) ?? first
  }

  #comparison(operand: Expression): Expression {
    const tokens = this.#tokens
    const { position } = tokens
    const symbol = tokens.acceptOne('=', '<>', '!=', '<', '<=', '>', '>=')
    if (symbol !== undefined) {
      return {
        kind: 'comparison',
        operator: symbol === '!=' ? '<>' : symbol,
        left: operand,
        right: this.#concatenation(),
        position,
      }
    }
    const hasIs = tokens.accept('IS')
    const isNegated = tokens.accept('NOT')
    const negate = (node: Expression): Expression => (isNegated ? { kind: 'not', operand: node, position } : node)
    if (hasIs) {
      if (tokens.expectOne('NULL', 'DISTINCT') === 'NULL') return negate({ kind: 'isNull', operand, position })
      tokens.expect('FROM')
      const operator = isNegated ? 'IS NOT DISTINCT FROM' : 'IS DISTINCT FROM'
      return { kind: 'comparison', operator, left: operand, right: this.#concatenation(), position }
    }
    const keyword = isNegated ? tokens.expectOne('BETWEEN', 'IN', 'LIKE') : tokens.acceptOne('BETWEEN', 'IN', 'LIKE')
    if (keyword === undefined) return operand
    return negate(
      keyword === 'BETWEEN'
        ? this.#between(operand, position)
        : keyword === 'IN'
          ? this.#in(operand, position)
          : this.#like(operand, position),
    )
  }

  #between(operand: Expression, position: Position): Expression {
    const low = this.#concatenation()
    this.#tokens.expect('AND')
    return { kind: 'between', operand, low, high: this.#concatenation(), position }
  }

  #in(operand: Expression, position: Position): Expression {
    this.#tokens.expect('(')
    const list = this.#tokens.list(() => this.#or())
    this.#tokens.expect(')')
    return { kind: 'in', operand, list, position }
  }

  #like(operand: Expression, position: Position): Expression {
    const tokens = this.#tokens
    const pattern = this.#concatenation()
    if (tokens.peek(1).kind !== 'string' || !tokens.accept('ESCAPE'))
      return { kind: 'like', operand, pattern, position }
    if (tokens.peek().value.length !== 1) tokens.fail('a single escape character')
    return { kind: 'like', operand, pattern, escape: tokens.next().value, position }
  }

  #concatenation(): Expression {
    let left = this.#sum()
    for (let { position } = this.#tokens; this.#tokens.accept('||'); { position } = this.#tokens) {
      left = { kind: 'call', name: 'CONCAT', arguments: [left, this.#sum()], position }
    }
    return left
  }

  #sum(): Expression {
    return this.#arithmetic(['+', '-'], () => this.#arithmetic(['*', '/', '%'], () => this.#signed()))
  }

  #arithmetic(operators: readonly ('+' | '-' | '*' | '/' | '%')[], readOperand: () => Expression): Expression {
    for (let left = readOperand(); ;) {
      const { position } = this.#tokens
      const operator = this.#tokens.acceptOne(...operators)
      if (operator === undefined) return left
      left = { kind: 'arithmetic', operator, left, right: readOperand(), position }
    }
  }

  #signed(): Expression {
    const tokens = this.#tokens
    const { position } = tokens
    const operator = tokens.acceptOne('+', '-')
    if (operator === undefined) return this.#postfix(this.#primary())
    // The sign belongs to the literal, because the smallest BIGINT has no positive counterpart.
    const number = operator === '-' ? this.#number('-', position) : undefined
    return number ?? { kind: 'sign', operator, operand: tokens.nested(() => this.#signed()), position }
  }

  #postfix(base: Expression): Expression {
    const tokens = this.#tokens
    for (;;) {
      const { position } = tokens
      if (tokens.accept('[')) {
        base = { kind: 'subscript', base, index: this.#or(), position }
        tokens.expect(']')
      } else if (!tokens.isAt('*', 1) && tokens.accept('->')) {
        base = { kind: 'field', base, name: this.#memberName('a field name'), position }
      } else {
        const longer = this.#forms?.postfix(base)
        if (longer === undefined) return base
        base = longer
      }
    }
  }

  /** After a dot or an arrow, a reserved word is unambiguous. */
  #memberName(what: string): string {
    return this.#tokens.peek().kind === 'word' ? this.#tokens.next().value : this.#tokens.name(what)
  }

  #number(sign: string, position: Position): Expression | undefined {
    const { kind: form, value } = this.#tokens.peek()
    if (form !== 'integer' && form !== 'decimal' && form !== 'double') return undefined
    this.#tokens.next()
    const text = sign + value
    const fits =
      value.length <= MAX_DECIMAL_PRECISION &&
      (form === 'integer'
        ? BigInt.asIntN(64, BigInt(text)) === BigInt(text)
        : form === 'decimal' || Number.isFinite(Number(text)))
    if (fits) return { kind: 'number', form, text, position }
    const type = { integer: 'BIGINT', decimal: 'DECIMAL', double: 'DOUBLE' }[form]
    const hint = form === 'integer' ? 'Add a decimal point to make it a DECIMAL.' : undefined
    throw new SqlError('invalid-literal', `The number ${shorten(text, 60)} does not fit in a ${type}.`, {
      position,
      hint,
    })
  }

  #primary(): Expression {
    const tokens = this.#tokens
    const { position, kind } = tokens.peek()
    const form = this.#forms?.primary()
    if (form !== undefined) return form
    if (kind === 'string') return { kind: 'string', value: tokens.next().value, position }
    const number = this.#number('', position)
    if (number !== undefined) return number
    if (tokens.accept('(')) {
      const inner = this.#or()
      tokens.expect(')')
      return inner
    }
    if (tokens.isAt('SELECT')) {
      throw new SqlError('unsupported', 'A subquery is allowed only in FROM, JOIN and WITH.', {
        position,
        hint: 'Use a join instead.',
      })
    }
    return this.#keywordForm(position) ?? this.#named(position)
  }

  #keywordForm(position: Position): Expression | undefined {
    const tokens = this.#tokens
    if (tokens.accept('NULL')) return { kind: 'null', position }
    const truth = tokens.acceptOne('TRUE', 'FALSE')
    if (truth !== undefined) return { kind: 'boolean', value: truth === 'TRUE', position }
    if (tokens.accept('CASE')) return this.#case(position)
    if (tokens.accept('CAST')) {
      tokens.expect('(')
      const operand = this.#or()
      tokens.expect('AS')
      const type = parseType(tokens, this.#types)
      tokens.expect(')')
      return { kind: 'cast', operand, type, position }
    }
    if (tokens.accept('ARRAY', '['))
      return { kind: 'array', elements: tokens.listUntil(']', () => this.#or()), position }
    if (tokens.accept('MAP', '(')) {
      return {
        kind: 'map',
        entries: tokens.listUntil(')', () => ({ key: this.#or(), value: this.#assigned() })),
        position,
      }
    }
    if (!tokens.accept('STRUCT', '(')) return undefined
    return {
      kind: 'struct',
      fields: tokens.listUntil(')', () => ({ name: tokens.name('a field name'), value: this.#assigned() })),
      position,
    }
  }

  #assigned(): Expression {
    this.#tokens.expect(':=')
    return this.#or()
  }

  #case(position: Position): Expression {
    const tokens = this.#tokens
    const operand = tokens.isAt('WHEN') ? undefined : this.#or()
    // The operand is repeated in each branch. Allowing any expression would let nested cases grow exponentially.
    if (operand !== undefined && !isPath(operand) && !(this.#forms && findParts(operand, isCase).length === 0)) {
      throw new SqlError('unsupported', 'Only a column or a field can follow CASE.', {
        position,
        hint: 'Write CASE WHEN expression = value THEN ...',
      })
    }
    const branches: CaseBranch[] = []
    tokens.expect('WHEN')
    do {
      const right = this.#or()
      tokens.expect('THEN')
      const when: Expression = operand
        ? { kind: 'comparison', operator: '=', left: operand, right, position: right.position }
        : right
      branches.push({ when, result: this.#or() })
    } while (tokens.accept('WHEN'))
    const otherwise = tokens.accept('ELSE') ? this.#or() : undefined
    tokens.expect('END')
    return { kind: 'case', branches, otherwise, position }
  }

  #named(position: Position): Expression {
    const tokens = this.#tokens
    const name = tokens.name('an expression')
    if (tokens.accept('(')) return this.#call(name.toUpperCase(), position)
    if (!tokens.accept('.'))
      return { kind: this.#variables.some((names) => names.has(name)) ? 'variable' : 'column', name, position }
    const column = this.#memberName('a column name')
    if (tokens.isAt('.')) tokens.fail('the end of the column name', 'Use -> to read a field of a struct.')
    return { kind: 'column', source: name, name: column, position }
  }

  #call(name: string, position: Position): Expression {
    const tokens = this.#tokens
    if (tokens.isAt('DISTINCT')) {
      const hint = name === 'COUNT' ? 'Use COUNT_DISTINCT(x).' : 'Use SELECT DISTINCT in a subquery.'
      throw new SqlError('unsupported', 'DISTINCT is not supported inside a function call.', {
        position: tokens.position,
        hint,
      })
    }
    let index = 0
    const readArgument = () => this.#argument(index++ === 0 && TAKES_UNIT.test(name))
    const parameters = tokens.accept('*', ')') ? [] : tokens.listUntil(')', readArgument)
    if (tokens.accept('FILTER', '(')) {
      tokens.expect('WHERE')
      const filter = this.#or()
      tokens.expect(')')
      return { kind: 'call', name, arguments: parameters, filter, position }
    }
    if (tokens.accept('OVER', '(')) {
      if (name !== 'ROW_NUMBER' || parameters.length > 0 || this.readOver === undefined) {
        throw new SqlError('unsupported', 'OVER is supported only after ROW_NUMBER(), in SELECT and QUALIFY.', {
          position,
          hint: 'To aggregate over time, use WINDOW with GROUP BY.',
        })
      }
      this.readOver()
    }
    return { kind: 'call', name, arguments: parameters, position }
  }

  #argument(expectsUnit: boolean): Expression {
    const tokens = this.#tokens
    const { kind, value, position } = tokens.peek()
    const unit = kind === 'word' && (expectsUnit || !tokens.isAtName()) ? findTimeUnit(value) : undefined
    if (unit !== undefined && (tokens.isAt(',', 1) || tokens.isAt(')', 1))) {
      tokens.next()
      return { kind: 'unit', unit, position }
    }
    if (!this.#isAtLambda()) return this.#or()
    const readName = () => tokens.name('a parameter name')
    const parameters = tokens.accept('(') ? tokens.listUntil(')', readName) : [readName()]
    tokens.expect('=>')
    this.#variables.push(new Set(parameters))
    const body = this.#or()
    this.#variables.pop()
    return { kind: 'lambda', parameters, body, position }
  }

  #isAtLambda(): boolean {
    const tokens = this.#tokens
    if (!tokens.isAt('(')) return tokens.isAt('=>', 1)
    let ahead = 1
    while (tokens.isAtName(ahead) && tokens.isAt(',', ahead + 1)) ahead += 2
    return tokens.isAtName(ahead) && tokens.isAt(')', ahead + 1) && tokens.isAt('=>', ahead + 2)
  }
}

function isCase(node: Expression): node is ExpressionOf<'case'> {
  return node.kind === 'case'
}

function isPath(node: Expression): boolean {
  for (let length = 0; node.kind === 'field' && length < 10; length++) node = node.base
  return node.kind === 'column' || node.kind === 'variable'
}

/** Every later stage walks expressions recursively, so their height is limited here. */
function checkHeight(root: Expression): Expression {
  const visit = (node: Expression, depth: number): Expression => {
    if (depth <= MAX_EXPRESSION_HEIGHT) return mapChildren(node, (child) => visit(child, depth + 1))
    throw new SqlError('limit-exceeded', `The expression is more than ${MAX_EXPRESSION_HEIGHT} operators deep.`, {
      position: root.position,
    })
  }
  visit(root, 1)
  return root
}
