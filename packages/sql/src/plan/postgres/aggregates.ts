/** PostgreSQL's aggregates, written with those of the engine that can retract a row. */
import { POSTGRES_PREFIX } from '../../functions/postgres/index.ts'
import { callOf, type Expression, findParts, integerOf, stringOf } from '../../syntax/expression.ts'
import { FREE_SCALE, type NumericType } from '../../types/postgres-type.ts'
import type { Call } from '../calls.ts'
import { choose, compare } from '../flink/casts.ts'
import { applyOperator, applySign, calculateNumerics } from './arithmetic.ts'
import { COLLECT, COLLECTING_AGGREGATES, collectExtreme } from './collections.ts'
import { toKey } from './signed-zeros.ts'
import { type Rule, rejectArgument, type Site } from './site.ts'
import {
  BOOL,
  bigintOf,
  coerce,
  FLOAT8,
  findLocale,
  fromSortable,
  INT8,
  not,
  postgres,
  requireEquality,
  type Typed,
  toNumeric,
  toSortable,
  unify,
  warn,
  zeroOf,
} from './typed.ts'

const EXACT_SUM = `${POSTGRES_PREFIX}EXACT_SUM`
const ENGINE_AGGREGATES = ['COUNT', 'SUM', 'MIN', 'MAX', EXACT_SUM, COLLECT]

export const isAggregate = (node: Expression): node is Call =>
  node.kind === 'call' && node.over === undefined && ENGINE_AGGREGATES.includes(node.name)

export const hasAggregate = (node: Expression) => findParts(node, isAggregate).length > 0

/** A filter makes the argument null, which each of these aggregates skips. */
function aggregate(
  site: Site,
  name: string,
  operand: Expression,
  isDistinct = site.call.isDistinct === true,
): Expression {
  return site.windowed({ ...callOf(name, site.filter ? choose(site.filter, operand) : operand), isDistinct })
}

const isFloat = ({ type }: Typed) => type.kind === 'double' || type.kind === 'real'

const count: Rule[2] = (site) => {
  const [argument] = site.call.arguments
  const row = argument && site.scope.findRow(argument)
  if (row && site.call.isDistinct) throw rejectArgument(site, 'DISTINCT and a whole row')
  const [value] = argument === undefined || row ? [] : unify([site.translate(argument)], site.translation)
  const operand =
    value === undefined ? (row?.marker ?? integerOf(1)) : site.call.isDistinct ? requireEquality(value) : value.node
  return { node: aggregate(site, 'COUNT', operand), type: INT8 }
}

const toDistinct = ({ call }: Site, { node, type }: Typed) => (call.isDistinct ? toKey(node, type) : node)

/** The engine's sum of no values is 0. */
function sum(site: Site, value: Typed): Typed {
  const hasValues = compare(aggregate(site, 'COUNT', value.node, false), '>', integerOf(0))
  if (isFloat(value)) {
    warn(site.translation, 'floatSum', site.call.position)
    const total = aggregate(site, EXACT_SUM, toDistinct(site, value))
    return {
      node: choose(hasValues, value.type.kind === 'real' ? postgres('TO_REAL', total) : total),
      type: value.type,
    }
  }
  const { node, type } =
    value.type.kind === 'integer' && !value.type.isWide
      ? { node: value.node, type: { kind: 'integer', isWide: true, isSum: true } as const }
      : toNumeric(value, site.translation)
  return { node: choose(hasValues, aggregate(site, 'SUM', node)), type }
}

/** PostgreSQL starts a sum at its first value, so it is -0 if all values are. That of an average starts at 0. */
function signedSum(site: Site, value: Typed): Typed {
  const total = sum(site, value)
  if (!isFloat(value)) return total
  const other = choose(compare(postgres('ZERO_SIGNS', value.node), '=', stringOf('')), integerOf(1))
  const hasOthers = compare(aggregate(site, 'COUNT', other, false), '>', integerOf(0))
  return { node: choose(hasOthers, total.node, applySign('-', total, site.translation).node), type: total.type }
}

function average(site: Site, value: Typed): Typed {
  const size = { node: aggregate(site, 'COUNT', toDistinct(site, value)), type: INT8 }
  if (!isFloat(value)) return calculateNumerics('/', sum(site, value), size, site.translation)
  return applyOperator('/', sum(site, { node: value.node, type: FLOAT8 }), size, site.translation)
}

/** PostgreSQL divides n Σx² - (Σx)² by n (n - 1) for a sample, and by n² for a population. */
function spread(isRoot: boolean, isSample: boolean): Rule {
  const translate: Rule[2] = (site, given) => {
    const { translation } = site
    if (isFloat(given) || site.call.isDistinct) throw rejectArgument(site, 'floats or DISTINCT')
    const calculate = (a: Typed, operator: '-' | '*' | '/', b: Typed) =>
      toNumeric(calculateNumerics(operator, a, b, translation), translation)
    const value = toNumeric(given, translation)
    const [size, total] = [{ node: aggregate(site, 'COUNT', value.node), type: INT8 }, sum(site, value)]
    const dividend = calculate(
      calculate(size, '*', sum(site, calculate(value, '*', value))),
      '-',
      calculate(total, '*', total),
    )
    const divisor = calculate(size, '*', calculate(size, '-', { node: bigintOf(Number(isSample)), type: INT8 }))
    const variance = calculate(dividend, '/', divisor)
    if (!isRoot) return variance
    const type: NumericType = { kind: 'numeric', scale: dividend.type.scale + FREE_SCALE }
    return {
      node: postgres('DEVIATION', zeroOf(type), dividend.node, divisor.node, integerOf(dividend.type.minScale ?? 0)),
      type,
    }
  }
  return [1, 1, translate]
}

function extreme(name: string): Rule {
  const translate: Rule[2] = (site, given) => {
    const [value] = unify([given], site.translation) as [Typed]
    if (findLocale(value.type, site.translation) && !site.call.over) return collectExtreme(site, value, name === 'MAX')
    return fromSortable(aggregate(site, name, toSortable(value, site.translation), false), value.type)
  }
  return [1, 1, translate]
}

function quantifier(isEvery: boolean): Rule {
  const translate: Rule[2] = (site, given) => {
    const { node } = coerce(given, BOOL, site.translation)
    const countOf = (operand: Expression) => aggregate(site, 'COUNT', operand, false)
    const decisive = countOf(choose(isEvery ? not(node) : node, integerOf(1)))
    return {
      node: choose(compare(countOf(node), '>', integerOf(0)), compare(decisive, isEvery ? '=' : '>', integerOf(0))),
      type: BOOL,
    }
  }
  return [1, 1, translate]
}

export const AGGREGATES = new Map<string, Rule>(
  Object.entries<Rule>({
    count: [0, 1, count, true],
    sum: [1, 1, signedSum],
    avg: [1, 1, average],
    min: extreme('MIN'),
    max: extreme('MAX'),
    bool_and: quantifier(true),
    every: quantifier(true),
    bool_or: quantifier(false),
    stddev: spread(true, true),
    stddev_samp: spread(true, true),
    stddev_pop: spread(true, false),
    variance: spread(false, true),
    var_samp: spread(false, true),
    var_pop: spread(false, false),
    ...COLLECTING_AGGREGATES,
  }),
)
