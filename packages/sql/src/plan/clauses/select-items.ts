import { type Position, SqlError } from '../../errors.ts'
import type { Scope } from '../../expressions/scope.ts'
import { type Expression, mapChildren } from '../../syntax/expression.ts'
import { MAX_COLUMNS } from '../../syntax/limits.ts'
import type { Select, SelectItem } from '../../syntax/query.ts'
import { formatType } from '../../types/sql-type.ts'
import { bindTyped, type Columns, isSameExpression } from '../columns.ts'
import { GeneratedNames } from '../generated-names.ts'
import type { Planning } from '../planning.ts'
import { type RelationColumn, referenceTo } from '../relation.ts'

/** An entry of the SELECT list, after stars are expanded and columns are qualified. */
export interface Item {
  readonly name: string
  readonly expression: Expression
  readonly hasAlias: boolean
  readonly isFromStar: boolean
  readonly position: Position
}

/** Qualifies the columns of an expression, and turns an aggregate such as `COUNT(*)` into `COUNT(ROWTIME)`. */
export function prepareExpression(node: Expression, columns: Columns, { context }: Planning): Expression {
  const rowTime = referenceTo({ source: columns.sources[0], name: 'ROWTIME' })
  // In an outer join, the leftmost source may have no row.
  const counted: Expression = columns.sources.length > 1 ? { kind: 'number', form: 'integer', text: '1' } : rowTime
  const fill = (part: Expression): Expression =>
    part.kind === 'call' && part.arguments.length === 0 && context.functions.kindOf(part.name) === 'aggregate'
      ? { ...part, arguments: [part.name === 'COUNT' ? counted : rowTime] }
      : mapChildren(part, fill)
  return fill(columns.qualify(node))
}

export interface Expansion {
  readonly columns: Columns
  readonly planning: Planning
  /** True if `*` includes WINDOWSTART and WINDOWEND. A topic has them in its key instead. */
  readonly showsWindow: boolean
  /** The qualified expressions of PARTITION BY. */
  readonly partitionBy: readonly Expression[]
  /** Returns the scope in which the struct of `struct->*` is typed. */
  scopeFor(struct: Expression): Scope
}

export function expandItems(select: Select, expansion: Expansion): Item[] {
  const { columns, planning } = expansion
  const names = new GeneratedNames(columns)
  let count = 0
  return select.items.flatMap((item): Item[] => {
    const { position } = item
    let expanded: Pick<Item, 'name' | 'expression'>[]
    if (item.kind === 'expression') {
      const expression = prepareExpression(item.expression, columns, planning)
      expanded = [{ name: item.alias ?? names.nameFor(expression), expression }]
    } else
      expanded =
        item.kind === 'allFields' ? expandFields(item.struct, expansion) : expandColumns(item, expansion, names)
    count += expanded.length
    if (count > MAX_COLUMNS)
      throw new SqlError('limit-exceeded', `A query may select at most ${MAX_COLUMNS} columns.`, { position })
    return expanded.map((one) => ({
      ...one,
      position,
      hasAlias: item.kind === 'expression' && item.alias !== undefined,
      isFromStar: item.kind === 'allColumns',
    }))
  })
}

function expandFields(
  written: Expression,
  { columns, planning, scopeFor }: Expansion,
): Pick<Item, 'name' | 'expression'>[] {
  const base = prepareExpression(written, columns, planning)
  const { position } = written
  const { type } = bindTyped(base, scopeFor(base), planning.context.functions)
  if (type.kind === 'STRUCT')
    return type.fields.map(({ name }) => ({ name, expression: { kind: 'field', base, name, position } }))
  throw new SqlError(
    'type-mismatch',
    `->* needs a struct, but ${columns.describe(base)} has the type ${formatType(type)}.`,
    { position },
  )
}

function expandColumns(
  item: Extract<SelectItem, { kind: 'allColumns' }>,
  { columns, partitionBy, showsWindow }: Expansion,
  names: GeneratedNames,
): Pick<Item, 'name' | 'expression'>[] {
  const { position } = item
  if (item.source !== undefined) columns.requireSource(item.source, position)
  const isJoin = columns.sources.length > 1
  const isRekeyed = partitionBy.length > 0
  // These orders are ksqlDB's. After a join with PARTITION BY, it even includes the system columns.
  const roles: RelationColumn['role'][] = isRekeyed
    ? ['value', ...(isJoin ? (['system'] as const) : []), 'key']
    : ['key', ...(isJoin || showsWindow ? (['window'] as const) : []), 'value']
  const sources = item.source === undefined ? [undefined, ...columns.sources] : [item.source]
  const listed = sources
    .flatMap((source) =>
      roles.flatMap((role) => columns.all.filter((column) => column.source === source && column.role === role)),
    )
    .filter(({ source, role }) => source !== undefined || role === 'key')
    .map((column) => ({
      name: isJoin && column.source !== undefined ? `${column.source}_${column.name}` : column.name,
      expression: { ...referenceTo(column), position },
    }))
  const keys = partitionBy.flatMap((expression) => {
    const column = listed.find((one) => isSameExpression(one.expression, expression))
    return (
      column ??
      (item.source === undefined && expression.kind !== 'null' ? { name: names.nameFor(expression), expression } : [])
    )
  })
  return [...keys, ...listed.filter((column) => !keys.includes(column))]
}
