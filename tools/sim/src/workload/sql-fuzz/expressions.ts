import type { SeededRandom } from '@ottla/platform/simulated'
import { DECIMAL, drawValue, type Type, toSqliteLiteral, toSqlLiteral } from './values.ts'

/** The same piece of a query for Ottla and for SQLite. */
export interface Code {
  readonly sql: string
  readonly lite: string
}

export interface Expression extends Code {
  readonly type: Type
}

/** A template whose literal parts are the same in both dialects. It joins an array with commas. */
export function code(parts: TemplateStringsArray, ...values: (Code | readonly Code[] | string | number)[]): Code {
  const render = (dialect: keyof Code) =>
    String.raw(
      parts,
      ...values.map((value) =>
        typeof value !== 'object'
          ? value
          : 'sql' in value
            ? value[dialect]
            : value.map((one) => one[dialect]).join(', '),
      ),
    )
  return { sql: render('sql'), lite: render('lite') }
}

export function typed(type: Type, { sql, lite }: Code): Expression {
  return { type, sql, lite }
}

/** Narrows a result whose type Ottla has widened. SQLite needs no cast. */
export function cast(type: Type, { sql, lite }: Code): Expression {
  return { type, sql: `CAST(${sql} AS ${type})`, lite }
}

const isSummable = (type: Type) => type === 'INT' || type === 'DOUBLE' || type === DECIMAL

function drawLiteral(random: SeededRandom, type: Type): Expression {
  const value = drawValue(random, type)
  return { type, sql: toSqlLiteral(value, type), lite: toSqliteLiteral(value, type) }
}

function drawOperand(random: SeededRandom, scope: readonly Expression[], other: Expression): Expression {
  const columns = scope.filter(({ type, sql }) => type === other.type && sql !== other.sql)
  return random.pick([...columns, drawLiteral(random, other.type)])
}

export function drawExpression(
  random: SeededRandom,
  scope: readonly Expression[],
  column = random.pick(scope),
): Expression {
  if (random.chance(0.7)) return column
  const { type } = column
  const other = drawOperand(random, scope, column)
  // In Ottla, arithmetic on a null fails the enclosing expression too.
  const notNull = (value: Code) => code`COALESCE(${value}, ${drawLiteral(random, type)})`
  const choices = [
    notNull(column),
    code`NULLIF(${column}, ${other})`,
    code`CASE WHEN ${drawCondition(random, scope)} THEN ${column} ELSE ${other} END`,
  ]
  if (isSummable(type))
    choices.push(cast(type, code`(${notNull(column)} ${random.pick(['+', '-'])} ${notNull(other)})`))
  if (type === 'INT') choices.push(code`(${notNull(column)} ${random.pick(['%', '/'])} 2)`)
  if (type === 'STRING') choices.push(code`SUBSTRING(${column}, 1, 1)`)
  return typed(type, random.pick(choices))
}

/** Draws a condition that is never null, because in Ottla a comparison with a null is false. */
export function drawCondition(random: SeededRandom, scope: readonly Expression[]): Code {
  if (random.chance(0.25))
    return code`(${drawCondition(random, scope)} ${random.pick(['OR', 'OR NOT', 'AND'])} ${drawCondition(random, scope)})`
  const column = random.pick(scope)
  const other = drawOperand(random, scope, column)
  const operators = ['<>', 'IS DISTINCT FROM', ...(column.type === 'BOOLEAN' ? ['='] : ['<=', '>=', '>'])]
  const { sql, lite } = random.pick([
    code`${column} IS NOT NULL`,
    code`${column} IN (${other}, ${drawLiteral(random, column.type)})`,
    ...operators.map((operator) => code`${column} ${operator} ${other}`),
  ])
  return { sql: `(${sql})`, lite: `COALESCE(${lite}, 0)` }
}

/** `arrival` is SQLite's expression for the order in which the rows of a group are processed, if that is defined. */
export function drawAggregate(random: SeededRandom, value: Expression, isTable: boolean, arrival?: string): Expression {
  const { type, sql, lite } = value
  if (random.chance(0.2)) return cast('INT', code`COUNT(*)`)
  const choices = [cast('INT', code`COUNT(${value})`)]
  const add = (type: Type, sql: string, lite: string) => choices.push({ type, sql, lite })
  const nth = (order: string, index: number) =>
    `(json_group_array(${lite} ORDER BY ${order}) FILTER (WHERE ${lite} IS NOT NULL) ->> ${index})`
  add('INT', `ARRAY_LENGTH(ARRAY_DISTINCT(COLLECT_LIST(${sql})))`, `(COUNT(DISTINCT ${lite}) + MAX(${lite} IS NULL))`)
  if (isSummable(type)) add(type, `SUM(${sql})`, `COALESCE(SUM(${lite}), 0)`)
  if (type === 'INT') add(type, `CAST(AVG(${sql}) * 8 AS INT)`, `CAST(COALESCE(AVG(${lite}), 0) * 8 AS INT)`)
  if (type === 'STRING') add('INT', `CAST(HISTOGRAM(${sql})['a'] AS INT)`, `NULLIF(SUM(${lite} = 'a'), 0)`)
  if (isTable) return random.pick(choices)
  add('INT', `CAST(COUNT_DISTINCT(${sql}) AS INT)`, `COUNT(DISTINCT ${lite})`)
  add('INT', `ARRAY_LENGTH(COLLECT_SET(${sql}))`, `(COUNT(DISTINCT ${lite}) + MAX(${lite} IS NULL))`)
  if (type !== 'BOOLEAN') {
    choices.push(typed(type, code`${random.pick(['MIN', 'MAX'])}(${value})`))
    add(type, `TOPK(${sql}, 2)[2]`, nth(`${lite} DESC`, 1))
  }
  if (arrival !== undefined) {
    add(type, `EARLIEST_BY_OFFSET(${sql})`, nth(arrival, 0))
    add(type, `LATEST_BY_OFFSET(${sql})`, nth(`${arrival} DESC`, 0))
  }
  return random.pick(choices)
}
