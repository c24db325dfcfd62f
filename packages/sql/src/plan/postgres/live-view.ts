/** Plans a live view: a table whose query reads the topics of a sync, and whose own topic a sync's sink can copy. */
import { createHash } from 'node:crypto'
import { shorten } from '@ottla/platform'
import { Catalog } from '../../catalog/catalog.ts'
import { FAIL_ON_ROW_SETTING, type PersistentQuery, STATE_TTL_SETTING, VIEW_VERSION } from '../../catalog/command.ts'
import type { DatabaseTable, LiveView, ViewRequest } from '../../catalog/live-view.ts'
import type { Step } from '../../catalog/query-plan.ts'
import type { Source } from '../../catalog/source.ts'
import { SqlError } from '../../errors.ts'
import type { Expression } from '../../syntax/expression.ts'
import { parsePostgresQuery } from '../../syntax/postgres/parse-query.ts'
import { type PostgresType, storedTypeOf } from '../../types/postgres-type.ts'
import type { PlanContext } from '../context.ts'
import { projectRows, type Rows } from '../flink/rows.ts'
import { planFlinkQuery } from '../flink/select.ts'
import { regroup } from '../flink/sinks.ts'
import { createId, finishQuery } from '../persistent-query.ts'
import { Planning } from '../planning.ts'
import { referenceTo } from '../relation.ts'
import { isKeyColumn } from '../repartition.ts'
import { UNNAMED } from './item-names.ts'
import { QueryTranslator, type TranslatedQuery } from './query.ts'
import { columnName, withNames } from './scope.ts'
import { toKey } from './signed-zeros.ts'
import { labelOf, SourceTables, type TableUse } from './source-tables.ts'
import { postgres, type Translation } from './typed.ts'

export interface PlannedView {
  readonly query: PersistentQuery
  readonly view: LiveView
  readonly tables: readonly DatabaseTable[]
  readonly warnings: readonly string[]
}

const INTERVAL = { kind: 'opaque', name: 'interval' } as const
const JSON_FORMAT = { name: 'JSON', isWrapped: true } as const
/** A view stops instead of skipping a row or making it null, whatever the server lets other queries do. */
const SETTINGS = {
  'ksql.fail.on.sum.overflow': 'true',
  'ksql.fail.on.production.error': 'true',
  [FAIL_ON_ROW_SETTING]: 'true',
}

/** Both dialects find a name in upper case, however a statement spells it. */
export function toSqlName(name: string): string {
  return name === name.toLowerCase() ? name.toUpperCase() : name
}

export function planLiveView(request: ViewRequest, context: PlanContext): PlannedView {
  try {
    return plan(request, context)
  } catch (error) {
    throw error instanceof SqlError ? new SqlError(error.code, quoteQuery(error, request), { cause: error }) : error
  }
}

/** Positions count from the start of the query, which the user does not see as a file. */
function quoteQuery({ problem, position, hint }: SqlError, { query }: ViewRequest): string {
  const rest =
    position &&
    query
      .split('\n')
      [position.line - 1]?.slice(position.column - 1)
      .trim()
  const place = position ? `Line ${position.line} of the query${rest ? `, at "${shorten(rest, 50)}"` : ''}: ` : ''
  return `${place}${problem}${hint === undefined ? '' : ` ${hint}`}`
}

function plan(request: ViewRequest, context: PlanContext): PlannedView {
  const { name, sync, database } = request
  const translation: Translation = { database, warnings: [], pinsIntegers: false, ordersEnums: false }
  const tables = new SourceTables(request)
  const translator = new QueryTranslator(
    tables,
    translation,
    new Planning({ ...context, isLowered: true }, 'persistent'),
  )
  const parsed = parsePostgresQuery(request.query)
  const translated = withNames(translator.translate(parsed.query), parsed.names)
  const types = translated.names.map((_, index) => translated.typeAt(index))
  const columns = types.map((type, index) => ({
    name: translated.names[index]!,
    type: type.kind === 'duration' ? INTERVAL : withoutLabels(type),
  }))
  checkColumns(columns)
  const keyIndexes = chooseKey(request.key, translated)
  if (tables.uses.size === 0) throw new SqlError('unknown-source', 'The query of a view must read a table.')
  const inputs = [...tables.uses].map(([table, use]) => toInput(table, use, request, translation))
  const catalog = inputs.reduce(
    (all, source) => all.apply({ version: VIEW_VERSION, statement: '', change: { kind: 'putSource', source } }),
    Catalog.EMPTY,
  )
  const overrides = { ...context.overrides, ...SETTINGS }
  // A view never forgets a row, whatever time to live the server gives other queries.
  const { [STATE_TTL_SETTING]: _, ...settings } = context.settings
  const planning = new Planning(
    { ...context, catalog, overrides, settings, isLowered: true, tolerate: undefined },
    'persistent',
  )
  const computed = planFlinkQuery(translated.query, { isOutermost: true }, planning)
  const withIntervals = computed.columns.map((column, index) => ({
    name: column.name,
    expression: types[index]!.kind === 'duration' ? postgres('TO_INTERVAL', referenceTo(column)) : referenceTo(column),
  }))
  const projected = projectRows(computed, withIntervals, planning)
  // A lookup of 0 must also find -0.
  const keys = keyIndexes.map((index) => toKey(referenceTo(projected.columns[index]!), types[index]!))
  const rows = withKey(projected, keys, planning)
  // A number without a scale of its own is stored with many zeros.
  const items = rows.columns.map((column, index) => {
    const { type } = columns[index]!
    const isFree = type.kind === 'numeric' && type.minScale === undefined && !keyIndexes.includes(index)
    return { name: column.name, expression: isFree ? postgres('TRIM_SCALE', referenceTo(column)) : referenceTo(column) }
  })
  const input = projectRows(rows, items, planning).step
  const step: Step = { kind: 'materialize', input, name: 'Result', key: {}, width: columns.length }
  const key = keyIndexes.map((index) => columns[index]!.name)
  const view = {
    name,
    sync,
    key,
    columns,
    query: request.query,
    fingerprint: fingerprintOf([step, columns, key, request.target]),
  }
  const statement = `-- A live view of the sync ${sync}\n${request.query}`
  const target: Source = {
    name: toSqlName(name),
    type: 'TABLE',
    columns: columns.map((column, index) => ({
      name: toSqlName(column.name),
      type: storedTypeOf(column.type),
      ...(keyIndexes.includes(index) ? { role: 'key', isAlsoInValue: true } : { role: 'value' }),
    })),
    topic: `view.${sync}.${name}`,
    keyFormat: JSON_FORMAT,
    valueFormat: JSON_FORMAT,
    isReadOnly: false,
    isDerived: true,
    statement,
    view,
  }
  const id = createId('VIEW', name, context)
  const { query } = finishQuery(
    id,
    statement,
    { step, target, writesTopic: true, isRoutable: true },
    inputs[0]!,
    planning,
    false,
  )
  return {
    // The tables of a sync are not in the catalog.
    query: { ...query, sources: [] },
    view,
    tables: [...tables.uses.keys()],
    warnings: [...new Set(translation.warnings.map((warning) => quoteQuery(warning, request)))],
  }
}

function checkColumns(columns: LiveView['columns']): void {
  for (const [index, { name }] of columns.entries()) {
    const hint = 'Name it with AS.'
    if (name === UNNAMED || /^_ottla_/i.test(name))
      throw new SqlError('invalid-column', `Column ${index + 1} of the view has no name that a table can use.`, {
        hint,
      })
    if (columns.slice(0, index).some((other) => other.name.toLowerCase() === name.toLowerCase()))
      throw new SqlError('duplicate-name', `The view has two columns named ${name}.`, { hint })
  }
}

/** Returns the positions of the key's columns, in their order. Without a declared key, those of the groups are tried. */
function chooseKey(declared: ViewRequest['key'], { names, grouped, isUnique }: TranslatedQuery): number[] {
  const indexes = new Set(declared?.map((name) => names.indexOf(name)) ?? grouped)
  const missing = declared?.find((name) => !names.includes(name))
  if (missing !== undefined)
    throw new SqlError(
      'key-not-selected',
      `The key has ${missing}, but the columns of the view are ${names.join(', ')}.`,
    )
  if (indexes.size > 0 && isUnique(indexes)) return [...indexes].sort((a, b) => a - b)
  if (!declared?.length) return []
  throw new SqlError('invalid-column', `Several rows can have the same ${declared.join(' and ')}, so that is no key.`, {
    hint: "Add the columns of GROUP BY, or of the joined tables' primary keys. Only lookups need a key, so you can also leave it out.",
  })
}

function withKey(rows: Rows, keys: readonly Expression[], planning: Planning): Rows {
  const hasKey = rows.key.length === keys.length && keys.every((node, index) => isKeyColumn(rows.key[index]!, node))
  return hasKey || keys.length === 0 ? rows : regroup(rows, keys, planning)
}

/** A new label must change neither the fingerprint nor the result of a view that does not order it. */
function withoutLabels(type: PostgresType): PostgresType {
  if (type.kind === 'array') return { ...type, element: withoutLabels(type.element) }
  return type.kind === 'enum' ? { kind: 'enum' } : type
}

function toInput(
  table: DatabaseTable,
  use: TableUse,
  request: ViewRequest,
  { pinsIntegers, ordersEnums }: Translation,
): Source {
  const used = [...use.columns]
  return {
    name: labelOf(table),
    type: 'TABLE',
    columns: used.map(([index, type]) => ({ name: columnName(index), type: storedTypeOf(type), role: 'value' })),
    topic: table.topic,
    keyFormat: JSON_FORMAT,
    valueFormat: JSON_FORMAT,
    isReadOnly: true,
    isDerived: false,
    statement: '',
    synced: {
      label: labelOf(table),
      columns: used.map(([index, type]) => ({
        name: table.columns[index]!.name,
        type: ordersEnums ? type : withoutLabels(type),
      })),
      key: use.reliesOnKey ? table.key : undefined,
      pinsIntegers,
      placeholder: request.placeholder,
      start: table.start ?? 0,
    },
  }
}

/** The positions of a table's columns are left out, because a migration can change them without a new result. */
function fingerprintOf(parts: unknown): string {
  const text = JSON.stringify(parts, (key, value) =>
    key === 'source' ? { topic: value.topic, synced: { ...value.synced, start: undefined } } : value,
  )
  return createHash('sha256').update(text).digest('hex').slice(0, 16)
}
