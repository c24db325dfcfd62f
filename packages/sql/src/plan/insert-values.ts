import { requireNoView } from '../catalog/live-view.ts'
import type { Source } from '../catalog/source.ts'
import { isSystemColumn } from '../catalog/source-row.ts'
import { type Position, SqlError, suggestName } from '../errors.ts'
import { bindAs } from '../expressions/bind.ts'
import { formatName } from '../syntax/format-expression.ts'
import type { StatementOf } from '../syntax/statement.ts'
import { BIGINT, type SqlType, TIMESTAMP } from '../types/sql-type.ts'
import type { Value } from '../types/value.ts'
import { type ConstantEnvironment, constantScope, evaluateConstant } from './constants.ts'
import type { PlanContext } from './context.ts'

/** A row to insert. Columns that are not in `values` are null, and ROWTIME may be among them. */
export interface InsertedRow {
  readonly target: Source
  readonly values: ReadonlyMap<string, Value>
}

/** Returns a stream or table into which rows can be inserted. */
export function requireInsertTarget(
  name: string,
  { catalog }: Pick<PlanContext, 'catalog'>,
  position?: Position,
): Source {
  const target = catalog.requireSource(name, position)
  requireNoView(target, 'Change the tables of its source database.')
  if (target.valueFormat.changes !== undefined) {
    const hint = "Write updated rows to a table with a PRIMARY KEY and the connector 'upsert-kafka'."
    throw new SqlError('read-only', `${formatName(name)} has a Debezium format, which can only be read.`, {
      position,
      hint,
    })
  }
  if (target.isReadOnly)
    throw new SqlError('read-only', `${formatName(name)} is a SOURCE ${target.type}, which is read-only.`, { position })
  if (target.connector?.type === 'datagen')
    throw new SqlError('read-only', `${formatName(name)} generates its rows, so it is read-only.`, { position })
  if (target.window !== undefined)
    throw new SqlError('invalid-insert', `Rows cannot be inserted into ${formatName(name)}, because it is windowed.`, {
      position,
    })
  return target
}

/** Returns the type of a column that an insert may set. */
export function requireInsertColumn(target: Source, name: string, position?: Position): SqlType {
  if (name === 'ROWTIME') return BIGINT
  const column = target.columns.find((one) => one.name === name)
  if (isSystemColumn(name) || column?.role === 'header') {
    throw new SqlError(
      'invalid-insert',
      `The ${column ? 'header' : 'system'} column ${formatName(name)} cannot be inserted into.`,
      { position },
    )
  }
  if (column !== undefined) return column.type
  const hint = suggestName(
    name,
    target.columns.map((one) => one.name),
  )
  throw new SqlError('unknown-column', `${formatName(target.name)} has no column ${formatName(name)}.`, {
    position,
    hint,
  })
}

/** Evaluates INSERT VALUES. */
export function planInsertValues(
  statement: StatementOf<'insertValues'>,
  context: PlanContext,
  environment: ConstantEnvironment,
): InsertedRow {
  const { position } = statement
  const target = requireInsertTarget(statement.target, context, position)
  // Without a list, the key columns come first, except one that the older KEY property names.
  const isLeading = ({ role, isAlsoInValue }: Source['columns'][number]) => role === 'key' && !isAlsoInValue
  const names =
    statement.columns ??
    [...target.columns.filter(isLeading), ...target.columns.filter((column) => !isLeading(column))].map(
      ({ name }) => name,
    )
  const types = names.map((name) => requireInsertColumn(target, name, position))
  if (names.length !== statement.values.length) {
    throw new SqlError(
      'invalid-insert',
      `The statement has ${statement.values.length} values for the ${names.length} columns ${names.map(formatName).join(', ')}.`,
      { position },
    )
  }
  const values = new Map<string, Value>()
  for (const [index, node] of statement.values.entries()) {
    const name = names[index]!
    if (values.has(name))
      throw new SqlError('duplicate-name', `The column ${formatName(name)} is listed twice.`, { position })
    const type = name === 'ROWTIME' && node.kind === 'string' ? TIMESTAMP : types[index]!
    try {
      values.set(
        name,
        evaluateConstant(bindAs(node, type, constantScope, context.functions), environment, node.position),
      )
    } catch (error) {
      if (!(error instanceof SqlError)) throw error
      throw new SqlError(error.code, `The value for ${formatName(name)} is not valid. ${error.problem}`, {
        position: error.position ?? node.position,
        hint: error.hint,
        cause: error,
      })
    }
  }
  return { target, values }
}
