import { listSafeNames, parseDefaultsName } from '@ottla/platform/internal/defaults'
import { DEFAULTS_SETTING } from '../../catalog/command.ts'
import type { Column, Declaration, DeclaredColumn, Source } from '../../catalog/source.ts'
import { recordPartOf } from '../../catalog/source.ts'
import { ROWOFFSET, ROWPARTITION, ROWTIME, SYSTEM_COLUMNS } from '../../catalog/source-row.ts'
import { isVolatile } from '../../catalog/volatility.ts'
import { type Position, SqlError, suggestName } from '../../errors.ts'
import { listSlots } from '../../expressions/bound.ts'
import { CHANGE_COLUMNS } from '../../formats/debezium/change-serde.ts'
import { checkRecordPart } from '../../formats/formats.ts'
import type { Format } from '../../formats/record-part.ts'
import { callOf, type Expression, mapChildren, stringOf } from '../../syntax/expression.ts'
import { findIntervalMs } from '../../syntax/flink/parse-interval.ts'
import { CHOOSE_PARTITIONS } from '../../syntax/flink/parse-table.ts'
import { unsupported } from '../../syntax/flink/tokens.ts'
import type { TableColumn, TableDefinition } from '../../syntax/flink/tree.ts'
import { formatName } from '../../syntax/format-expression.ts'
import { parseStatement } from '../../syntax/parse-statement.ts'
import type { StatementOf } from '../../syntax/statement.ts'
import { type Field, TIMESTAMP } from '../../types/sql-type.ts'
import { bindTyped, Columns } from '../columns.ts'
import type { PlanContext } from '../context.ts'
import { Planning } from '../planning.ts'
import { referenceTo } from '../relation.ts'
import { checkColumns, checkTopicName } from '../source-definition.ts'
import { plainCast } from './casts.ts'
import { type DefinedTable, defineConnectorTable } from './connectors/connector-table.ts'
import { Lowering } from './lowering.ts'
import { isNow, toColumn } from './rows.ts'
import { TableOptions } from './table-options.ts'
import { INSTANT, isInstant, readZone, toLocal } from './zones.ts'

const ofSource = (name: string): Expression => ({
  kind: 'field',
  base: referenceTo({ source: '', name: 'ROWSOURCE' }),
  name,
})
const EVENT_METADATA = new Map([
  ['ingestion-timestamp', referenceTo({ source: '', name: 'ROWCAPTURED' })],
  ['source.timestamp', ofSource('ts_ms')],
  ['source.database', ofSource('db')],
  ['source.schema', ofSource('schema')],
  ['source.table', ofSource('table')],
])

/** Builds the source that CREATE TABLE defines: a table if it has a PRIMARY KEY, and otherwise a stream. */
export function defineTable(
  name: string,
  table: TableDefinition,
  text: string,
  position: Position,
  context: PlanContext,
): DefinedTable {
  const defineTopic = (plain: TableDefinition) => defineTable(name, plain, text, position, context).source
  const lowered = defineConnectorTable(name, table, position, context, defineTopic)
  if (lowered !== undefined) return lowered
  if (table.partitionedBy) throw unsupported('PARTITIONED BY is not supported.', position, CHOOSE_PARTITIONS)
  const options = new TableOptions(table.options, position)
  const connector = options.choice('connector', ['kafka', 'upsert-kafka'])
  // A headless server declares its tables at each start, and its queries may have state from the earlier rules.
  const isSafe = listSafeNames(parseDefaultsName(context.settings[DEFAULTS_SETTING])).length > 0
  const hasFlinkRules = context.tolerate === undefined || isSafe
  const json = { name: 'JSON', isWrapped: true, times: 'SQL', badFields: hasFlinkRules ? 'fail' : undefined } as const
  const valueFormat: Format =
    options.format('value.format', hasFlinkRules, table.primaryKey) ??
    options.format('format', hasFlinkRules, table.primaryKey) ??
    json
  // A changelog is a stream of added and retracted rows, of which each query makes a table.
  const isChangelog = valueFormat.changes !== undefined
  const isTable = table.primaryKey.length > 0 && !isChangelog
  if (isChangelog && connector === 'upsert-kafka')
    throw options.invalid("A Debezium format needs the connector 'kafka'.")
  if (connector === (isTable ? 'kafka' : 'upsert-kafka'))
    throw options.invalid(
      "A table needs a PRIMARY KEY if its connector is 'upsert-kafka'. With 'kafka', only a Debezium format can have one.",
    )
  const topic = checkTopicName(options.take('topic') ?? name, position, "'topic'")
  const keyNames = isTable ? table.primaryKey : (options.take('key.fields')?.split(';') ?? [])
  const isAlsoInValue = options.choice('value.fields-include', ['ALL', 'EXCEPT_KEY']) !== 'EXCEPT_KEY'
  const physical = table.columns.filter((column) => column.kind === 'physical')
  for (const key of [...keyNames, ...table.primaryKey]) requireColumn(physical, key, position)
  const hidden = isChangelog ? CHANGE_COLUMNS : []
  const columns = [...physical, ...hidden].map(
    ({ name, type }): Column =>
      keyNames.includes(name) ? { name, type, role: 'key', isAlsoInValue } : { name, type, role: 'value' },
  )
  const givenKeyFormat = options.format('key.format', hasFlinkRules) ?? (keyNames.length > 0 ? json : { name: 'NONE' })
  const isInOrder = columns.filter(({ role }) => role === 'key').every(({ name }, index) => name === keyNames[index])
  const keyFormat = isInOrder ? givenKeyFormat : { ...givenKeyFormat, order: keyNames }

  checkColumns(
    [...table.columns, ...hidden].map((column) => ({ name: column.name, type: TIMESTAMP, role: 'value' })),
    position,
  )
  const declared = declareColumns(table.columns, hidden, topic, context)
  const watermark = table.watermark && readWatermark(table.watermark, declared, context)
  const declaration: Declaration = {
    columns: declared,
    watermark,
    startup: options.startup() ?? (isChangelog ? 'earliest' : undefined),
    zone: readZone(context),
  }
  const time = declared.find((column) => column.name === watermark?.column)
  const isOwnTime = time === undefined || (time.expression.kind === 'slot' && time.expression.index === ROWTIME)
  const source: Source = {
    name,
    type: isTable ? 'TABLE' : 'STREAM',
    columns,
    topic,
    keyFormat,
    valueFormat,
    timestamp: isOwnTime
      ? undefined
      : {
          name: time.name,
          expression: time.kind === 'physical' && !keyNames.includes(time.name) ? undefined : time.expression,
        },
    declaration,
    isReadOnly: false,
    isDerived: false,
    statement: text,
  }
  for (const part of ['key', 'value'] as const) checkRecordPart(recordPartOf(source, part))
  if (recordPartOf(source, 'value').columns.length === 0)
    throw new SqlError('no-value-columns', `${formatName(name)} has no columns in the values of its records.`, {
      position,
    })
  const hasStore = isTable && options.choice('lookup.store', ['true', 'false']) === 'true'
  return { source, hasStore, ignored: options.finish() }
}

/** Returns a table with its computed columns in the time zone of a query, which may not be that of its declaration. */
export function inZoneOf(context: PlanContext, source: Source, position: Position): Source {
  const { declaration: old, name, statement: text } = source
  if (old === undefined || old.zone === readZone(context) || old.columns.every(({ kind }) => kind === 'physical'))
    return source
  const { table } = parseDeclaration(text, position, context)
  const { declaration, timestamp } = defineTable(name, table, text, position, context).source
  return { ...source, declaration, timestamp }
}

/** Parses the stored statement of a table that has a `declaration`. */
export function parseDeclaration(
  text: string,
  position: Position,
  { catalog }: PlanContext,
): StatementOf<'flinkTable'> {
  return parseStatement({ text, position }, { flink: catalog }) as StatementOf<'flinkTable'>
}

function requireColumn<T extends { readonly name: string }>(
  columns: readonly T[],
  name: string,
  position: Position | undefined,
): T {
  const column = columns.find((one) => one.name === name)
  if (column !== undefined) return column
  const hint = suggestName(
    name,
    columns.map((one) => one.name),
  )
  throw new SqlError('unknown-column', `The table has no column ${formatName(name)} that can be used here.`, {
    position,
    hint,
  })
}

/** Binds each column over the full row of the source. A computed column can use all columns that are not computed. */
function declareColumns(
  columns: readonly TableColumn[],
  hidden: readonly Field[],
  topic: string,
  context: PlanContext,
): DeclaredColumn[] {
  const { functions } = context
  const zone = readZone(context)
  const stored = columns.filter((column) => column.kind !== 'computed')
  const physical = stored.filter(({ kind }) => kind === 'physical')
  const full = [
    ...SYSTEM_COLUMNS.map(({ name, type }, index) =>
      toColumn(name, index === ROWTIME ? (zone ? INSTANT : TIMESTAMP) : type, index, 'record'),
    ),
    ...[...physical, ...hidden].map(({ name, type }, index) => toColumn(name, type, SYSTEM_COLUMNS.length + index, '')),
  ]
  const { scope } = new Columns(full)
  const bind = (node: Expression) => bindTyped(node, scope, functions)
  const definitionOf = (column: (typeof stored)[number]): Expression => {
    if (column.kind === 'physical') return referenceTo({ source: '', name: column.name })
    const field = new Map([
      ['timestamp', ROWTIME],
      ['partition', ROWPARTITION],
      ['offset', ROWOFFSET],
    ]).get(column.key)
    if (field === ROWTIME && column.type.kind === 'TIMESTAMP')
      return toLocal(referenceTo(full[field]!), isInstant(column.type) ? undefined : zone)
    if (field === ROWTIME && column.type.kind === 'BIGINT') return callOf('UNIX_TIMESTAMP', referenceTo(full[field]!))
    if (field !== undefined) return plainCast(referenceTo(full[field]!), column.type)
    if (column.key === 'topic') return plainCast(stringOf(topic), column.type)
    const ofEvent = hidden.length > 0 ? EVENT_METADATA.get(column.key.replace(/^value\./, '')) : undefined
    if (ofEvent !== undefined && column.type.kind === 'TIMESTAMP')
      return toLocal(
        plainCast(callOf('FROM_UNIXTIME', ofEvent), zone ? INSTANT : TIMESTAMP),
        isInstant(column.type) ? undefined : zone,
      )
    if (ofEvent !== undefined) return plainCast(ofEvent, column.type)
    throw unsupported(
      `The metadata '${column.key}' is not supported.`,
      column.position,
      'Use timestamp, partition, offset or topic.',
    )
  }
  const inputs = stored.map((column) => bind(definitionOf(column)))
  const { lower } = new Lowering(
    stored.map(({ name, type }, index) => toColumn(name, type, index, '')),
    new Planning(context, 'persistent'),
  )
  return columns.map((column): DeclaredColumn => {
    const { name } = column
    if (column.kind !== 'computed') {
      const isWritten =
        column.kind === 'metadata' &&
        column.key === 'timestamp' &&
        column.type.kind === 'TIMESTAMP' &&
        !column.isVirtual
      const kind = column.kind === 'physical' ? 'physical' : isWritten ? 'timestamp' : 'virtual'
      return { name, type: column.type, kind, expression: inputs[stored.indexOf(column)]! }
    }
    const lowered = lower(column.expression)
    const inline = (node: Expression): Expression =>
      node.kind === 'column' ? definitionOf(requireColumn(stored, node.name, node.position)) : mapChildren(node, inline)
    const expression = bind(inline(lowered))
    return { name, type: expression.type, kind: isNow(lowered) ? 'proctime' : 'virtual', expression }
  })
}

function readWatermark(
  { column: name, expression }: NonNullable<TableDefinition['watermark']>,
  declared: readonly DeclaredColumn[],
  { functions }: PlanContext,
): Declaration['watermark'] {
  const { position } = expression
  const column = requireColumn(declared, name, position)
  const [base, delayMs] =
    expression.kind === 'arithmetic' && expression.operator === '-'
      ? [expression.left, findIntervalMs(expression.right)]
      : [expression, 0]
  const invalid = (problem: string, hint?: string) =>
    new SqlError('invalid-timestamp-column', problem, { position, hint })
  if (base.kind !== 'column' || base.name !== name || delayMs === undefined || delayMs < 0)
    throw invalid(
      'A watermark must be its column, less an optional interval.',
      `Write ${formatName(name)} - INTERVAL '5' SECOND.`,
    )
  if (column.type.kind !== 'TIMESTAMP')
    throw invalid(
      'The column of a watermark must be a TIMESTAMP.',
      'Compute one with TO_TIMESTAMP_LTZ or TO_TIMESTAMP.',
    )
  if (
    isVolatile(column.expression, functions) ||
    listSlots(column.expression).some((field) => field === ROWPARTITION || field === ROWOFFSET)
  ) {
    const hint =
      "For the time at which a record was written, declare the column as TIMESTAMP(3) METADATA FROM 'timestamp'."
    throw invalid('The column of a watermark must depend only on the contents of its record.', hint)
  }
  return { column: name, delayMs }
}
