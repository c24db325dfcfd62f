import { ONLY_LOOKUPS, requireNoView } from '../../catalog/live-view.ts'
import type { Step } from '../../catalog/query-plan.ts'
import type { DeclaredColumn, Source } from '../../catalog/source.ts'
import { ROWTIME, SYSTEM_COLUMNS } from '../../catalog/source-row.ts'
import { listSlots, mapSlots } from '../../expressions/bound.ts'
import { unsupported } from '../../syntax/flink/tokens.ts'
import { DATE_ZONE_OPTION, type FlinkRelation, ONE_ROW } from '../../syntax/flink/tree.ts'
import { formatName } from '../../syntax/format-expression.ts'
import { BOOLEAN, STRING } from '../../types/sql-type.ts'
import { storeTable, topicInput } from '../inputs.ts'
import type { Planning } from '../planning.ts'
import { referenceTo } from '../relation.ts'
import { AS_KEYLESS_TABLE, AS_STREAM, type FlinkColumn, type Rows, toColumn } from './rows.ts'
import { inZoneOf } from './table-definition.ts'
import { readHintedStartup } from './table-options.ts'

/** Returns the columns of a source as Flink's dialect sees them, whichever dialect has created it. */
export function declaredColumnsOf({
  declaration,
  columns,
}: Pick<Source, 'declaration' | 'columns'>): readonly DeclaredColumn[] {
  return (
    declaration?.columns ??
    columns.map(({ name, type, role }, index) => ({
      name,
      type,
      kind: role === 'header' ? 'virtual' : 'physical',
      expression: { kind: 'slot', index: SYSTEM_COLUMNS.length + index, type },
    }))
  )
}

/** Every use of a table has the same step, whose store they share. */
function planSyncedTable(source: Source, planning: Planning): Rows {
  const name = `Copy${[...planning.sources.keys()].indexOf(source.name) + 1}`
  return {
    ...AS_KEYLESS_TABLE,
    step: { kind: 'copy', input: { kind: 'source', source }, name },
    columns: source.columns.map((column, index) => toColumn(column.name, column.type, index, '')),
    width: source.columns.length,
    leftmost: source,
  }
}

/** A query of Streams runs only when it has a record, so the row needs one of the view's tables. */
function planOneRow({ options }: FlinkRelation & { readonly kind: 'source' }, planning: Planning): Rows {
  const [source] = planning.context.catalog.sources.values()
  const zone = options.find(({ name }) => name === DATE_ZONE_OPTION)?.value
  const step: Step = {
    kind: 'oneRow',
    input: { kind: 'source', source: source! },
    name: zone ? 'Today' : 'OneRow',
    zone,
  }
  const columns = zone ? [toColumn('c0', STRING, 0, '')] : []
  return { ...AS_KEYLESS_TABLE, step, columns, width: columns.length, leftmost: source! }
}

/** Reads a stream or table. Only the columns whose names `isUsed` accepts are computed. */
export function planSource(
  relation: FlinkRelation & { readonly kind: 'source' },
  isUsed: (name: string) => boolean,
  planning: Planning,
): Rows {
  if (relation.name === ONE_ROW) return planOneRow(relation, planning)
  const { catalog, scatteredTopics } = planning.context
  const source = inZoneOf(planning.context, catalog.requireSource(relation.name, relation.position), relation.position)
  if (source.window !== undefined)
    throw unsupported(
      `${formatName(source.name)} has windows in its keys, which this dialect cannot read.`,
      relation.position,
    )
  if (planning.mode !== 'pull') requireNoView(source, ONLY_LOOKUPS)
  planning.sources.set(source.name, source)
  if (source.synced !== undefined) return planSyncedTable(source, planning)
  const { watermark, startup } = source.declaration ?? {}
  const { changes } = source.valueFormat
  const keyNames =
    source.type === 'TABLE'
      ? source.columns.filter(({ role }) => role === 'key').map(({ name }) => name)
      : (changes?.primaryKey ?? [])
  const declared = declaredColumnsOf(source)
  const used = declared.filter(({ name }) => isUsed(name) || keyNames.includes(name))
  const columns = declared.map(
    (column): FlinkColumn => ({
      ...toColumn(column.name, column.type, used.indexOf(column), ''),
      time:
        column.name === watermark?.column
          ? { delayMs: watermark.delayMs, stampOffsetMs: 0 }
          : column.kind === 'proctime'
            ? 'proctime'
            : undefined,
    }),
  )
  const fields = [...new Set(used.flatMap(({ expression }) => listSlots(expression)))]
  const fieldOf = (name: string) => SYSTEM_COLUMNS.length + source.columns.findIndex((one) => one.name === name)
  const flag = changes ? fields.push(fieldOf('ROWRETRACTED')) - 1 : -1
  // The key of a change comes from its value, so it can be in any partition.
  const base = changes
    ? {
        ...topicInput(source, undefined, new Set([source.topic])),
        type: 'TABLE' as const,
        keyEncoding: {},
        isPartitioned: true,
      }
    : topicInput(source, undefined, scatteredTopics)
  const input = {
    ...base,
    step: { ...base.step, flink: { startup: readHintedStartup(relation.options) ?? startup } } as Step,
  }
  const read: Step = {
    kind: 'read',
    input: input.step,
    source,
    fields,
    hasTopicTime: fields.includes(ROWTIME) || undefined,
  }
  const compute = (rows: Step): Step => ({
    kind: 'project',
    input: rows,
    expressions: used.map(({ expression }) => mapSlots(expression, (field) => fields.indexOf(field))),
  })
  const common = { columns, width: used.length, leftmost: source }
  // The filter drops the records that have no value.
  if (base.type === 'STREAM')
    return {
      ...common,
      ...AS_STREAM,
      step: compute({ kind: 'filter', input: read, condition: { kind: 'literal', type: BOOLEAN, text: 'true' } }),
    }
  if (changes?.primaryKey.length === 0) {
    const by = fields.flatMap((field, index) =>
      field >= SYSTEM_COLUMNS.length && field < fieldOf('ROWSOURCE') ? index : [],
    )
    const step = compute({ kind: 'retract', input: read, name: planning.nameStep('Rows'), by, flag })
    return { ...common, ...AS_KEYLESS_TABLE, step }
  }
  const keys = keyNames.map((name) => fields.indexOf(fieldOf(name)))
  const updates = compute(changes ? { kind: 'upsert', input: read, keys, flag } : read)
  const key = keyNames.map((name) => {
    const column = columns.find((one) => one.name === name)!
    return { type: column.type, equals: [referenceTo(column)], selectors: [referenceTo(column)], origin: 'key column' }
  })
  return {
    ...input,
    ...common,
    step: storeTable(input, updates, used.length, planning),
    key,
    versions: watermark && { step: updates, delayMs: watermark.delayMs },
  }
}
