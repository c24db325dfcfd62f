/** Plans where the rows of a query in Flink's dialect go: into a table, or to a client. */

import type { Step } from '../../catalog/query-plan.ts'
import type { DeclaredColumn, Source } from '../../catalog/source.ts'
import { type Position, SqlError } from '../../errors.ts'
import { bindExpression } from '../../expressions/bind.ts'
import { callOf, type Expression } from '../../syntax/expression.ts'
import type { FlinkQuery, TableDefinition } from '../../syntax/flink/tree.ts'
import { formatName } from '../../syntax/format-expression.ts'
import type { StatementOf } from '../../syntax/statement.ts'
import { BOOLEAN, formatType, type SqlType, STRING } from '../../types/sql-type.ts'
import { isTimeType } from '../../types/widening.ts'
import { type ConstantEnvironment, constantScope, evaluateConstant } from '../constants.ts'
import { isBatch, NOT_NULL_SETTING, type PlanContext } from '../context.ts'
import { type InsertedRow, requireInsertTarget } from '../insert-values.ts'
import { createId, finishQuery, type PlannedQuery } from '../persistent-query.ts'
import { Planning } from '../planning.ts'
import type { PushPlan } from '../push-query.ts'
import { referenceTo } from '../relation.ts'
import { isKeyColumn } from '../repartition.ts'
import { storeVolatile } from '../retractions.ts'
import { fitLength, isAssignable, lengthOf, lowerCast, NULL, plainCast } from './casts.ts'
import { planGroups } from './groups.ts'
import { Lowering, matchName } from './lowering.ts'
import { allOf, bindOver, filterRows, isKeyedTable, projectRows, type Rows, substitute } from './rows.ts'
import { planFlinkQuery } from './select.ts'
import { declaredColumnsOf } from './sources.ts'
import { parseDeclaration } from './table-definition.ts'
import { isInstant, readZone, toInstant } from './zones.ts'

export function planFlinkPush(query: FlinkQuery, context: PlanContext): PushPlan {
  const planning = new Planning(context, 'push')
  const rows = planFlinkQuery(query, { isOutermost: true, isForClient: true }, planning)
  planning.checkTopics()
  const keyIndexes = rows.columns.map((column) => rows.key.findIndex((key) => isKeyColumn(key, referenceTo(column))))
  return {
    step: storeVolatile(rows, [], planning).step,
    columns: rows.columns.map(({ name, type }) => ({ name, type })),
    keyIndexes,
    keyWidth: rows.key.length,
    isTable: rows.type === 'TABLE',
    retractsRows: rows.key.some((_, index) => !keyIndexes.includes(index)),
    sources: [...planning.sources.values()],
    copartitioned: planning.copartitioned,
    isStateless: false,
    limit: query.orderBy.length === 0 ? query.limit : undefined,
  }
}

/** Returns the columns that an INSERT sets, in the order of its values. */
function listInserted(
  target: Source,
  names: readonly string[] | undefined,
  position: Position,
): readonly DeclaredColumn[] {
  const writable = declaredColumnsOf(target).filter(({ kind }) => kind === 'physical' || kind === 'timestamp')
  const listed = names?.map((written) => {
    const name = matchName(
      written,
      writable.map((column) => column.name),
    )
    const column = writable.find((one) => one.name === name)
    if (column !== undefined) return column
    throw new SqlError(
      'unknown-column',
      `${formatName(target.name)} has no column ${formatName(name)} that can be set.`,
      { position },
    )
  })
  if (listed && new Set(listed).size < listed.length)
    throw new SqlError('duplicate-name', 'A column is listed twice.', { position })
  return listed ?? writable
}

function checkCount(count: number, columns: readonly DeclaredColumn[], position: Position): void {
  if (count === columns.length) return
  const problem = `The statement has ${count} values for the ${columns.length} columns ${columns.map(({ name }) => formatName(name)).join(', ')}.`
  throw new SqlError('schema-mismatch', problem, { position })
}

function assign(
  node: Expression,
  from: SqlType | undefined,
  { name, type }: DeclaredColumn,
  position: Position,
  context: PlanContext,
): Expression {
  const isTimeLiteral = node.kind === 'string' && isTimeType(type)
  if (from === undefined || isTimeLiteral || isAssignable(from, type)) {
    const value = lowerCast(node, from, type, readZone(context))
    // Flink trusts the declared length of a value, so it copies a longer string if that length fits.
    const [own, wanted] = [lengthOf(from), lengthOf(type)]
    const fits = own && wanted && (wanted.isPadded ? own.isPadded && own.max === wanted.max : own.max <= wanted.max)
    return fits ? value : fitLength(value, type)
  }
  const problem = `The column ${formatName(name)} has the type ${formatType(type)}, but its value has ${formatType(from)}.`
  throw new SqlError('schema-mismatch', problem, {
    position,
    hint: 'Columns are matched by their positions. Use CAST, or list the columns after the table.',
  })
}

function toRecordTime(node: Expression, { type }: DeclaredColumn, context: PlanContext): Expression {
  return isInstant(type) ? node : toInstant(node, readZone(context))
}

export function planFlinkValues(
  { target: name, columns: names, rows, position }: StatementOf<'flinkValues'>,
  context: PlanContext,
  environment: ConstantEnvironment,
): InsertedRow[] {
  const target = requireInsertTarget(name, context, position)
  const columns = listInserted(target, names, position)
  const { lower, typeOf } = new Lowering([], new Planning(context, 'pull'))
  const required = listRequired(target, position, context)
  return rows.flatMap((row) => {
    checkCount(row.length, columns, position)
    const entries = columns.map((column, index) => {
      const node = lower(row[index]!)
      const value = assign(node, typeOf(node), column, position, context)
      const bound = bindExpression(
        column.kind === 'timestamp' ? toRecordTime(value, column, context) : value,
        constantScope,
        context.functions,
      )
      return [
        column.kind === 'timestamp' ? 'ROWTIME' : column.name,
        evaluateConstant(bound, environment, node.position),
      ] as const
    })
    const values = new Map(entries)
    return required.some((name) => (values.get(name) ?? null) === null) ? [] : { target, values }
  })
}

/** Returns the columns of CREATE TABLE ... AS, and the PRIMARY KEY that its result needs. */
export function deriveTable(table: TableDefinition, query: FlinkQuery, context: PlanContext): TableDefinition {
  const { position } = query
  if (table.columns.length > 0)
    throw new SqlError('invalid-column', 'The query defines the columns, so they cannot be listed.', { position })
  const rows = planFlinkQuery(query, {}, new Planning(context, 'persistent'))
  const key = rows.key.flatMap(({ equals }) => (equals[0]?.kind === 'column' ? equals[0].name : []))
  // The length of an operand can be left in the type of a longer result, such as that of COALESCE.
  const columns = rows.columns.map(
    ({ name, type }) => ({ kind: 'physical', name, type: lengthOf(type) ? STRING : type, position }) as const,
  )
  const isDerived = table.primaryKey.length === 0 && key.length === rows.key.length
  return { ...table, columns, primaryKey: isDerived ? key : table.primaryKey }
}

export function planFlinkInsert(
  target: Source,
  names: readonly string[] | undefined,
  query: FlinkQuery,
  text: string,
  context: PlanContext,
): PlannedQuery {
  const { position } = query
  if (isBatch(context))
    throw new SqlError('unsupported', 'A query that writes to a table cannot run in batch mode.', {
      position,
      hint: "Run SET 'execution.runtime-mode' = 'streaming'; first.",
    })
  if (target.columns.some(({ role }) => role === 'header'))
    throw new SqlError(
      'invalid-insert',
      `A query cannot insert into ${formatName(target.name)}, because it has header columns.`,
      { position },
    )
  const planning = new Planning(context, 'persistent')
  const inserted = listInserted(target, names, position)
  const result = planFlinkQuery(query, { isOutermost: true, types: inserted.map(({ type }) => type) }, planning)
  planning.checkTopics()
  checkCount(result.columns.length, inserted, position)
  const connector = target.connector?.type
  const lacksKey = result.type === 'TABLE' && target.type === 'STREAM'
  if (lacksKey && connector !== 'print' && connector !== 'blackhole') {
    const hint = `Declare it with a PRIMARY KEY${connector ? '' : " and the connector 'upsert-kafka'"}.`
    throw new SqlError(
      'wrong-source-type',
      `The query updates its rows, but ${formatName(target.name)} can only append them.`,
      { position, hint },
    )
  }
  const writable = listInserted(target, undefined, position)
  const items = writable.map((column) => {
    const from = result.columns[inserted.findIndex(({ name }) => name === column.name)]
    const value = from ? assign(referenceTo(from), from.type, column, position, context) : plainCast(NULL, column.type)
    // A plain column keeps its place in the key.
    const isSame =
      from !== undefined &&
      value.kind === 'cast' &&
      value.operand.kind === 'column' &&
      formatType(from.type) === formatType(column.type)
    return { name: column.name, expression: isSame ? referenceTo(from) : value }
  })
  const required = listRequired(target, position, context).map(
    (name): Expression => ({ kind: 'not', operand: { kind: 'isNull', operand: referenceTo({ source: '', name }) } }),
  )
  const rows = filterRows(projectRows(result, items, planning), 'WHERE', allOf(required), planning)
  const written = lacksKey
    ? writeUpdates(rows, target, planning)
    : { step: writeRows(rows, target, writable, planning), target }
  const step: Step =
    connector === 'blackhole'
      ? { kind: 'filter', input: written.step, condition: { kind: 'literal', type: BOOLEAN, text: 'false' } }
      : written.step
  const plan = { step, target: written.target, writesTopic: true, isRoutable: false }
  return finishQuery(createId('INSERTQUERY', undefined, context), text, plan, result.leftmost, planning, true)
}

/** Returns the columns in which a null drops the row. */
function listRequired(target: Source, position: Position, context: PlanContext): string[] {
  if (context.settings[NOT_NULL_SETTING] !== 'drop' || target.declaration === undefined) return []
  const { columns, primaryKey } = parseDeclaration(target.statement, position, context).table
  return [
    ...primaryKey,
    ...columns.flatMap((column) => (column.kind === 'physical' && column.isNotNull ? column.name : [])),
  ]
}

/** Writes updated rows under their own key to a table that has none, so that a reader of its topic can follow them. */
function writeUpdates(rows: Rows, target: Source, planning: Planning): { step: Step; target: Source } {
  const keys = rows.key.map(({ type }, index) => ({ name: `$${index}`, type, role: 'key' }) as const)
  const values = target.columns.map(({ name }) => referenceTo({ source: '', name }))
  const input: Step = { kind: 'toStream', input: storeVolatile(rows, [], planning).step }
  return {
    step: { kind: 'project', input, expressions: bindOver(rows, values, planning) },
    target: isKeyedTable(rows)
      ? { ...target, columns: [...target.columns, ...keys], keyFormat: target.valueFormat }
      : { ...target, keyFormat: { name: 'NONE', isIdentity: true } },
  }
}

/** Moves the key columns of a target into the key, and leaves its value columns in the row. */
function writeRows(input: Rows, target: Source, writable: readonly DeclaredColumn[], planning: Planning): Step {
  const namesOf = (part: string) =>
    target.columns.filter(({ role }) => role === part).map(({ name }) => referenceTo({ source: '', name }))
  const keys = namesOf('key')
  const findInKey = ({ key }: Rows) => keys.map((node) => key.findIndex((column) => isKeyColumn(column, node)))
  const found = findInKey(input)
  const hasSameKey = !found.includes(-1) && new Set(found).size === input.key.length
  const rows = input.type === 'STREAM' || hasSameKey ? input : regroup(input, keys, planning)
  let step: Step =
    rows.type === 'TABLE' ? { kind: 'toStream', input: storeVolatile(rows, [], planning).step } : rows.step
  const time = writable.find(({ kind }) => kind === 'timestamp')
  if (time !== undefined)
    step = {
      kind: 'stamp',
      input: step,
      time: bindOver(
        rows,
        [toRecordTime(referenceTo({ source: '', name: time.name }), time, planning.context)],
        planning,
      )[0]!,
    }
  const bound = bindOver(rows, keys, planning)
  const keysWithoutValue =
    rows.type === 'TABLE'
      ? findInKey(rows).map((index, at) => ({ kind: 'slot', index, type: bound[at]!.type }) as const)
      : undefined
  step = { kind: 'rekey', input: step, keys: bound, keysWithoutValue, isStrict: false, keepsNulls: true }
  return { kind: 'project', input: step, expressions: bindOver(rows, namesOf('value'), planning) }
}

/** Gives a table another key. A row can move between two of the old keys, so the new key keeps all rows that have it. */
export function regroup(rows: Rows, keys: readonly Expression[], planning: Planning): Rows {
  const fields = rows.columns.map((column) => ({ name: column.name, value: referenceTo(column) }))
  const latest = callOf('FLINK.LAST_VALUE', { kind: 'struct', fields })
  const groups = planGroups(rows, { where: undefined, keys, calls: [latest], isLast: true }, planning)
  const items = fields.map(({ name, value }) => {
    const key = substitute(value, groups)
    return {
      name,
      expression: key === value ? ({ kind: 'field', base: substitute(latest, groups), name } as const) : key,
    }
  })
  return projectRows(groups, items, planning)
}
