/** The aggregates that need all values of a group in an order. Each is a function of the engine's COLLECT. */
import { SqlError } from '../../errors.ts'
import { POSTGRES_PREFIX } from '../../functions/postgres/index.ts'
import { callOf, type Expression, findParts, mapChildren, type Ordering, stringOf } from '../../syntax/expression.ts'
import { formatExpression } from '../../syntax/format-expression.ts'
import { formatPostgresType, type PostgresType } from '../../types/postgres-type.ts'
import type { Call } from '../calls.ts'
import { findColumns } from '../columns.ts'
import { allOf } from '../flink/rows.ts'
import { arrayOf } from './arrays.ts'
import { enclose, toJson, toProperty } from './json.ts'
import { type Rule, rejectArgument, type Site } from './site.ts'
import {
  bigintOf,
  coerce,
  FLOAT8,
  findLocale,
  isNull,
  JSON_TYPE,
  JSONB,
  not,
  postgres,
  requireEquality,
  sortsAsPostgres,
  TEXT,
  TRUE,
  type Typed,
  textOf,
  toJsonType,
  toSortKey,
  unify,
  valueOfSortKey,
  warn,
} from './typed.ts'

export const COLLECT = `${POSTGRES_PREFIX}COLLECT`

const ASCENDING = { isDescending: false, isNullFirst: false }

function collect(site: Site, value: Expression, orderBy: readonly Ordering[], condition?: Expression): Expression {
  const order = orderBy.map(({ expression: _, ...one }) => one)
  const isDistinct = { kind: 'boolean', value: site.call.isDistinct === true } as const
  const call = callOf(
    COLLECT,
    value,
    stringOf(JSON.stringify(order)),
    isDistinct,
    ...orderBy.map(({ expression }) => expression),
  )
  const filter = allOf([site.filter ?? [], condition ?? []].flat())
  return site.windowed({ ...call, ...(filter && { filter }) })
}

function readOrder(site: Site): Ordering[] {
  const { call, translation } = site
  if (call.over) throw rejectArgument(site, 'OVER')
  if (call.isDistinct && !call.orderBy?.length) return [{ ...ASCENDING, ...toDistinctKey(site) }]
  return (call.orderBy ?? []).map((one) => ({
    ...one,
    ...toSortKey(site.translate(one.expression), translation),
  }))
}

/** PostgreSQL finds distinct values by sorting them, and then has them in that order. */
function toDistinctKey(site: Site): Pick<Ordering, 'expression' | 'locale'> {
  const { call, translation } = site
  if (call.name.includes('object')) throw rejectArgument(site, 'DISTINCT')
  if (site.scope.findRow(call.arguments[0]!)) throw rejectArgument(site, 'DISTINCT and a whole row')
  const [value] = unify([site.translate(call.arguments[0]!)], translation, true) as [Typed]
  if (sortsAsPostgres(value.type, translation) || findLocale(value.type, translation))
    return toSortKey(value, translation)
  warn(translation, 'distinctValues', call.position)
  return {
    expression:
      formatPostgresType(value.type) === 'jsonb' ? postgres('TO_JSONB', value.node, TRUE) : requireEquality(value),
  }
}

/** Returns the least or the greatest string in a locale. */
export function collectExtreme(site: Site, value: Typed, isDescending: boolean): Typed {
  const orderBy = [{ isDescending, isNullFirst: false, ...toSortKey(value, site.translation) }]
  const values = collect({ ...site, call: { ...site.call, isDistinct: true } }, value.node, orderBy)
  return { node: postgres('ELEMENT', values, bigintOf(1)), type: value.type }
}

const joinStrings: Rule[2] = (site, given, separator) => {
  const [value, glue] = [given, separator].map((one) => coerce(one, TEXT, site.translation)) as [Typed, Typed]
  if (findColumns(glue.node).length > 0) throw rejectArgument(site, 'a separator that is not a constant')
  const values = collect(site, value.node, readOrder(site), not(isNull(value.node)))
  return {
    node: postgres('JOIN_ARRAY', values, callOf('COALESCE', glue.node, stringOf(''))),
    type: textOf([value.type]),
  }
}

const collectArray: Rule[2] = (site, given) => {
  const [{ node, type }] = unify([given], site.translation) as [Typed]
  return { node: collect(site, node, readOrder(site)), type: arrayOf(type) }
}

function collectingJson(type: PostgresType): Rule {
  const translate: Rule[2] = (site) => {
    const { node, isStructured } = toJson(site, site.call.arguments[0]!)
    const values = collect(site, node, readOrder(site))
    return toJsonType(postgres('JSON_LIST', values, stringOf(isStructured ? ', \n ' : ', ')), type)
  }
  return [1, 1, translate, true]
}

function collectingProperties(type: PostgresType): Rule {
  const translate: Rule[2] = (site) => {
    const [name, value] = site.call.arguments as [Expression, Expression]
    const properties = collect(site, toProperty(site, name, value), readOrder(site))
    return toJsonType(enclose('{ ', postgres('JOIN_ARRAY', properties, stringOf(', ')), ' }'), type)
  }
  return [2, 2, translate, true]
}

/** Declares an aggregate whose values are those of WITHIN GROUP (ORDER BY ...). */
function withinGroup(name: string, argumentCount: number, resultType?: PostgresType): Rule {
  const translate: Rule[2] = (site, ...fractions) => {
    const { call, translation } = site
    const [ordering, other] = call.orderBy ?? []
    if (ordering === undefined || other !== undefined || call.isDistinct || call.over)
      throw new SqlError('invalid-aggregate', `${call.name} needs WITHIN GROUP with one expression.`)
    const [given] = unify([site.translate(ordering.expression)], translation) as [Typed]
    const value = resultType ? coerce(given, resultType, translation) : given
    const isFraction = (node: Expression): boolean =>
      node.kind === 'call' && node.name === '::'
        ? isFraction(node.arguments[0]!)
        : node.kind === 'number' && Number(node.text) >= 0 && Number(node.text) <= 1
    if (!call.arguments.every(isFraction)) throw rejectArgument(site, 'anything but a literal from 0 to 1')
    const values = collect(
      site,
      value.node,
      [{ ...ordering, ...toSortKey(value, translation) }],
      not(isNull(value.node)),
    )
    return {
      node: postgres(name, values, ...fractions.map((one) => coerce(one, FLOAT8, translation).node)),
      type: value.type,
    }
  }
  return [argumentCount, argumentCount, translate]
}

export const COLLECTING_AGGREGATES: Readonly<Record<string, Rule>> = {
  string_agg: [2, 2, joinStrings],
  array_agg: [1, 1, collectArray],
  json_agg: collectingJson(JSON_TYPE),
  jsonb_agg: collectingJson(JSONB),
  json_object_agg: collectingProperties(JSON_TYPE),
  jsonb_object_agg: collectingProperties(JSONB),
  percentile_cont: withinGroup('PERCENTILE_CONT', 1, FLOAT8),
  percentile_disc: withinGroup('PERCENTILE_DISC', 1),
  mode: withinGroup('MODE', 0),
}

const isCollection = (node: Expression): node is Call => node.kind === 'call' && node.name === COLLECT

/** Returns the collections that keep equal values, each with its value and the values of its order. */
export function listCollections(outputs: readonly Expression[]) {
  return outputs
    .flatMap((node) => findParts(node, isCollection))
    .flatMap((call) => {
      const [value, , isDistinct, ...keys] = call.arguments as [Expression, Expression, Expression, ...Expression[]]
      return isDistinct.kind === 'boolean' && isDistinct.value ? [] : { call, value, keys: keys.map(valueOfSortKey) }
    })
}

/**
 * PostgreSQL feeds the aggregates of a group with the same rows in turn, so the elements of two arrays belong together
 * even if their order is open. The returned function makes such collections break their ties alike.
 */
export function alignCollections(outputs: readonly Expression[]): (node: Expression) => Expression {
  const describe = ({ arguments: [, ...order], filter }: Call) =>
    [...order, filter ?? TRUE].map(formatExpression).join()
  const all = listCollections(outputs)
  const align = (node: Expression): Expression => {
    if (!isCollection(node)) return mapChildren(node, align)
    const alike = all.filter(({ call }) => describe(call) === describe(node))
    const values = new Map(alike.map(({ value }) => [formatExpression(value), value]))
    return values.size < 2 ? node : { ...node, arguments: [...node.arguments, ...values.values()] }
  }
  return align
}
