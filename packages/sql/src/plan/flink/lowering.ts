import { SqlError } from '../../errors.ts'
import { bindAggregate, bindExpression } from '../../expressions/bind.ts'
import type { Scope } from '../../expressions/scope.ts'
import { type Expression, type ExpressionOf, findParts, mapChildren } from '../../syntax/expression.ts'
import { findIntervalMs } from '../../syntax/flink/parse-interval.ts'
import { formatExpression, formatName } from '../../syntax/format-expression.ts'
import { BIGINT, decimalType, type SqlType } from '../../types/sql-type.ts'
import { isTimeType } from '../../types/widening.ts'
import type { Call } from '../calls.ts'
import { Columns } from '../columns.ts'
import type { Planning } from '../planning.ts'
import { referenceTo } from '../relation.ts'
import { lowerCall, shiftTime } from './calls.ts'
import { calculate, compare, fitLength, lowerCast, plainCast } from './casts.ts'
import { type FlinkColumn, nowIn } from './rows.ts'
import { INSTANT, isInstant, readZone, type Zone } from './zones.ts'

/** The source of the columns that a window in GROUP BY adds. */
export const GROUP_WINDOW = '$window'

const STANDARD_KINDS: ReadonlySet<Expression['kind']> = new Set(['sign', 'not', 'logical', 'like', 'case', 'subscript'])
const MIXING_FUNCTIONS = new Set(['COALESCE', 'IFNULL', 'NULLIF', 'IF', 'GREATEST', 'LEAST', 'TIMESTAMPDIFF'])
const MAX_PRECISION = 38
const MIN_SCALE = 6

/** Resolves the names in expressions of Flink's dialect, and writes its operators and functions with those that exist. */
export class Lowering {
  readonly #all: readonly FlinkColumn[]
  readonly #columns: Columns
  readonly #planning: Planning
  readonly #zone: Zone
  readonly #groupWindow: Call | undefined
  readonly #hasNetCounts: boolean

  constructor(columns: readonly FlinkColumn[], planning: Planning, groupWindow?: Call, hasNetCounts = false) {
    this.#all = columns
    this.#columns = new Columns(columns)
    this.#planning = planning
    this.#zone = readZone(planning.context)
    this.#groupWindow = groupWindow
    this.#hasNetCounts = hasNetCounts
  }

  readonly lower = (node: Expression): Expression => {
    try {
      if (this.#planning.context.isLowered)
        return node.kind === 'column' ? this.#resolve(node) : mapChildren(node, this.lower)
      return this.#lowerWhole(node) ?? this.#lowerOperator(mapChildren(node, this.lower))
    } catch (error) {
      throw error instanceof SqlError ? error.at(node.position) : error
    }
  }

  /** Returns the type of a lowered expression. Some lowerings repeat their operands, so each call counts its size. */
  readonly typeOf = (node: Expression): SqlType | undefined => {
    this.#planning.countExpressions([node])
    return bindExpression(node, this.#scope, this.#planning.context.functions).type
  }

  readonly #scope: Scope = (node) => {
    const { functions } = this.#planning.context
    if (node.kind !== 'call') return this.#columns.scope(node)
    if (node.name === 'ROW_NUMBER') return { index: 0, type: BIGINT }
    if (functions.kindOf(node.name) !== 'aggregate') return undefined
    return { index: 0, type: bindAggregate(node, this.#scope, functions).type }
  }

  /** Lowers the forms whose parts have no meaning of their own. */
  #lowerWhole(node: Expression): Expression | undefined {
    if (node.kind === 'column') return this.#resolve(node)
    if (node.kind === 'call') return this.#lowerWindowProperty(node)
    if (node.kind !== 'arithmetic' || (node.operator !== '+' && node.operator !== '-')) return undefined
    const [time, interval] =
      node.operator === '+' && isInterval(node.left) ? [node.right, node.left] : [node.left, node.right]
    if (!isInterval(interval)) return undefined
    const [count, unit] = this.#lowerInterval(interval)
    const signed: Expression =
      node.operator === '+' ? count : { kind: 'sign', operator: '-', operand: count, isStandard: true }
    const lowered = this.lower(time)
    // Only whole days can be added to a DATE.
    const hasTime = (findIntervalMs(interval) ?? 0) % 86_400_000 !== 0 && this.typeOf(lowered)?.kind === 'DATE'
    if (!hasTime) return shiftTime('TIMESTAMPADD', unit, [signed], lowered, this.typeOf)
    throw new SqlError('type-mismatch', 'Only whole days can be added to a DATE.', { hint: 'Cast it to TIMESTAMP.' })
  }

  #lowerInterval(node: Expression): [count: Expression, unit: Expression] {
    if (node.kind === 'call') return [plainCast(node.arguments[0]!, BIGINT), node.arguments[1]!]
    const { left, right } = node as ExpressionOf<'arithmetic'>
    const [count, unit] = this.#lowerInterval(isInterval(left) ? left : right)
    return [calculate(count, '*', this.lower(isInterval(left) ? right : left)), unit]
  }

  #lowerWindowProperty(node: Call): Expression | undefined {
    const [, type, property] = /^(TUMBLE|HOP|SESSION)_(START|END|ROWTIME|PROCTIME)$/.exec(node.name) ?? []
    if (property === undefined) return undefined
    const describe = (call: Call | undefined) =>
      call?.arguments.map((one, index) => formatExpression(index === 0 ? this.lower(one) : one)).join()
    if (this.#groupWindow?.name !== type || describe(this.#groupWindow) !== describe(node))
      throw new SqlError('invalid-window', `${node.name} needs a ${type} with the same arguments in GROUP BY.`)
    const name = property === 'ROWTIME' ? 'window_time' : `window_${property.toLowerCase()}`
    return property === 'PROCTIME'
      ? nowIn(this.#zone)
      : { kind: 'column', source: GROUP_WINDOW, name, position: node.position }
  }

  #lowerOperator(given: Expression): Expression {
    const node = this.#unifyTimes(given)
    const { position } = node
    switch (node.kind) {
      case 'call':
        return this.#checkClauses(
          node,
          lowerCall(node, this.typeOf, this.#planning.context.functions, this.#zone, this.#hasNetCounts),
        )
      case 'cast':
        return fitLength(
          lowerCast(node.operand, this.typeOf(node.operand), node.type, this.#zone, node.isTry && 'try'),
          node.type,
        )
      case 'field':
        return this.#field(node)
      case 'arithmetic':
        return this.#limitPrecision({ ...node, isStandard: true })
      case 'comparison': {
        const [left, right] = [this.#toTypeOf(node.left, node.right), this.#toTypeOf(node.right, node.left)]
        return { ...node, left, right, ...(!node.operator.startsWith('IS') && { isStandard: true }) }
      }
      case 'between': {
        const operands = [compare(node.operand, '>=', node.low), compare(node.operand, '<=', node.high)]
        return {
          kind: 'logical',
          operator: 'AND',
          operands: operands.map((one) => this.#lowerOperator(one)),
          isStandard: true,
          position,
        }
      }
      case 'in': {
        const isPlain = node.list.every(({ kind }) => kind === 'number' || kind === 'string')
        if (isPlain && !isTimeType(this.typeOf(node.operand) ?? BIGINT)) return { ...node, isStandard: true }
        const operands = node.list.map((item) => this.#lowerOperator(compare(node.operand, '=', item)))
        return { kind: 'logical', operator: 'OR', operands, isStandard: true, position }
      }
      default:
        return STANDARD_KINDS.has(node.kind) ? { ...node, isStandard: true } : node
    }
  }

  /** Converts the local times that an operator compares or mixes with an instant. */
  #unifyTimes(node: Expression): Expression {
    const mixes =
      node.kind === 'call' ? MIXING_FUNCTIONS.has(node.name) : ['comparison', 'case', 'array'].includes(node.kind)
    if (this.#zone === undefined || !mixes) return node
    let hasInstant = false
    const unified = mapChildren(node, (child) => {
      const type = this.typeOf(child)
      hasInstant ||= isInstant(type)
      const isLocal = type?.kind === 'DATE' || (type?.kind === 'TIMESTAMP' && !isInstant(type))
      return isLocal ? lowerCast(child, type, INSTANT, this.#zone) : child
    })
    return hasInstant ? unified : node
  }

  /** Rejects DISTINCT, FILTER and OVER after a scalar function, whose lowering would drop them. */
  #checkClauses({ name, isDistinct, filter, over }: Call, lowered: Expression): Expression {
    if (name === 'ROW_NUMBER' && over === undefined) throw new SqlError('syntax', 'ROW_NUMBER() needs an OVER clause.')
    if (name === 'ROW_NUMBER' || !(isDistinct || filter || over)) return lowered
    const isAggregate = (part: Expression): part is Call =>
      part.kind === 'call' && this.#planning.context.functions.kindOf(part.name) === 'aggregate'
    if (findParts(lowered, isAggregate).some((part) => part.over === over && part.filter === filter)) return lowered
    throw new SqlError(
      'invalid-aggregate',
      `DISTINCT, FILTER and OVER apply only to aggregates, and ${name} is not one.`,
    )
  }

  /** Converts a string that is compared with a time, and a NULL that is compared with anything. */
  #toTypeOf(node: Expression, other: Expression): Expression {
    const [own, type] = [this.typeOf(node), this.typeOf(other)]
    if (type === undefined || (own !== undefined && !(own.kind === 'STRING' && isTimeType(type)))) return node
    if (this.#zone !== undefined && isInstant(type)) return lowerCast(node, own, INSTANT, this.#zone)
    return lowerCast(node, own, type.kind === 'TIMESTAMP' ? { kind: 'TIMESTAMP' } : type)
  }

  /** A DECIMAL has at most 38 digits, and gives up those after the point first. */
  #limitPrecision(node: Expression): Expression {
    const type = this.typeOf(node)
    if (type?.kind !== 'DECIMAL' || type.precision <= MAX_PRECISION) return node
    const scale = Math.max(MAX_PRECISION - (type.precision - type.scale), Math.min(type.scale, MIN_SCALE))
    return plainCast(node, decimalType(MAX_PRECISION, scale))
  }

  #field(node: ExpressionOf<'field'>): Expression {
    const type = this.typeOf(node.base)
    const names = type?.kind === 'STRUCT' ? type.fields.map(({ name }) => name) : []
    return { ...node, name: matchName(node.name, names) }
  }

  /** `a.b` is a column of the source `a` if there is one, and otherwise a field of the column `a`. */
  #resolve(node: ExpressionOf<'column'>): Expression {
    const { source, position } = node
    const candidates = this.#all.filter((one) => (source === undefined ? !one.isHidden : one.source === source))
    const name = matchName(
      node.name,
      candidates.map((one) => one.name),
    )
    const found = candidates.filter((one) => one.name === name)
    if (found.length === 1) return { ...referenceTo(found[0]!), position }
    if (source !== undefined && this.#all.some((one) => one.name === source || one.name === source.toUpperCase()))
      return this.#field({
        kind: 'field',
        base: this.#resolve({ kind: 'column', name: source, position }),
        name,
        position,
      })
    // This throws the error that fits.
    new Columns(this.#all.filter(({ isHidden }) => !isHidden)).find(node)
    throw new SqlError('ambiguous-column', `The name ${formatName(name)} is ambiguous.`, { position })
  }
}

/** The names that were declared in the other dialect are in upper case. */
export function matchName(name: string, names: readonly string[]): string {
  return !names.includes(name) && names.includes(name.toUpperCase()) ? name.toUpperCase() : name
}

function isInterval(node: Expression): boolean {
  if (node.kind === 'arithmetic') return node.operator === '*' && (isInterval(node.left) || isInterval(node.right))
  return node.kind === 'call' && node.name === 'INTERVAL'
}
