import { type Column, isStoredIn, type KeyWindow, type Source, type TimestampColumn } from '../catalog/source.ts'
import { isSystemColumn } from '../catalog/source-row.ts'
import { type Position, SqlError, type SqlErrorDetails, suggestName } from '../errors.ts'
import { FORMATS } from '../formats/formats.ts'
import type { Format } from '../formats/record-part.ts'
import { createTimestampParser } from '../functions/time-patterns.ts'
import { parseDurationText } from '../syntax/duration.ts'
import { formatName } from '../syntax/format-expression.ts'
import { MAX_COLUMNS } from '../syntax/limits.ts'
import { replacing } from '../syntax/older-forms.ts'
import type { ColumnDefinition, SourceType, StatementOf } from '../syntax/statement.ts'
import { arrayType, BYTES, type Field, formatType, isSameType, STRING, structType } from '../types/sql-type.ts'
import { type PlanContext, readFlag } from './context.ts'
import { completeFormat, findFormatProperty, readFormat } from './format-properties.ts'
import type { Properties } from './properties.ts'

const HEADERS_TYPE = arrayType(
  structType([
    { name: 'KEY', type: STRING },
    { name: 'VALUE', type: BYTES },
  ]),
)

export function toColumn(
  { name, type, constraint, headerKey, position }: ColumnDefinition,
  sourceType: SourceType,
): Column {
  const invalid = (problem: string, hint?: string, rewrite?: SqlErrorDetails['rewrite']) =>
    new SqlError('invalid-column', `The column ${formatName(name)} ${problem}`, { position, hint, rewrite })
  if (isSystemColumn(name))
    throw new SqlError('reserved-name', `${name} is a system column, which every stream and table has already.`, {
      position,
    })
  if (constraint === undefined) return { name, type, role: 'value' }
  if (constraint === 'KEY' && sourceType === 'TABLE')
    throw invalid(
      'belongs to a table, so it cannot be a KEY.',
      'Write PRIMARY KEY.',
      replacing(/(?<=\s)KEY\b/i, 'PRIMARY KEY'),
    )
  if (constraint === 'PRIMARY KEY' && sourceType === 'STREAM')
    throw invalid('belongs to a stream, so it cannot be a PRIMARY KEY.', 'Write KEY.')
  if (constraint === 'KEY' || constraint === 'PRIMARY KEY') return { name, type, role: 'key' }
  const wanted = constraint === 'HEADERS' ? HEADERS_TYPE : BYTES
  if (isSameType(type, wanted)) return { name, type, role: 'header', headerKey }
  throw invalid(
    `holds ${constraint === 'HEADERS' ? 'the headers' : 'a header'}, so its type must be ${formatType(wanted)}.`,
  )
}

export function checkColumns(columns: readonly Column[], position: Position): void {
  if (columns.length > MAX_COLUMNS)
    throw new SqlError('limit-exceeded', `A stream or table may have at most ${MAX_COLUMNS} columns.`, { position })
  const names = new Set<string>()
  for (const { name } of columns) {
    if (isSystemColumn(name))
      throw new SqlError('reserved-name', `The schema has a field ${name}, which is the name of a system column.`, {
        position,
        hint: 'List the other columns in the statement.',
      })
    if (names.has(name))
      throw new SqlError('duplicate-name', `There are two columns named ${formatName(name)}.`, { position })
    names.add(name)
  }
  const headerKeys = columns.filter(({ role }) => role === 'header').map(({ headerKey }) => headerKey)
  if (new Set(headerKeys).size < headerKeys.length || (headerKeys.length > 1 && headerKeys.includes(undefined))) {
    throw new SqlError('invalid-column', 'Two columns hold the same header.', {
      position,
      hint: "Use either one HEADERS column, or one HEADER('name') column for each name.",
    })
  }
}

/** The columns that the statement lists or the registry has for the key or the value, and the format of that part. */
export interface PartDefinition {
  readonly format: Format
  readonly inferred: readonly Field[]
}

/** Builds the source that a CREATE statement without a query defines. */
export function defineSource(
  statement: StatementOf<'createSource'>,
  text: string,
  properties: Properties,
  parts: Readonly<Record<'key' | 'value', PartDefinition>>,
  context: PlanContext,
): Source {
  const { name, type, position, isReadOnly } = statement
  const listed = [
    ...parts.key.inferred.map((field): Column => ({ ...field, role: 'key' })),
    ...statement.columns.map((column) => toColumn(column, type)),
    ...parts.value.inferred.map((field): Column => ({ ...field, role: 'value' })),
  ]
  const columns = applyKeyProperty(listed, properties)
  checkColumns(columns, position)
  const columnsOf = (part: 'key' | 'value') => columns.filter((column) => isStoredIn(column, part))
  if (columns.length === 0) {
    const hint = `List them after the name, such as CREATE ${type} ${formatName(name)} (id INT, ...).`
    const { name: format } = parts.value.format
    const cause = FORMATS[format].usesRegistry
      ? 'its schema has no fields'
      : `the format ${format} has no schema to take them from`
    throw new SqlError('no-value-columns', `${formatName(name)} has no columns, and ${cause}.`, { position, hint })
  }
  if (type === 'TABLE' && columnsOf('key').length === 0) {
    throw new SqlError('invalid-column', 'A table needs a PRIMARY KEY column.', {
      position,
      hint: "Declare the column that is in the records' keys, such as (id STRING PRIMARY KEY, ...).",
      rewrite: (rest) =>
        rest.replace(/\(|\bWITH\b/i, (next) => `(ROWKEY STRING PRIMARY KEY${next === '(' ? ', ' : `) ${next}`}`),
    })
  }
  // With the KEY property, the record key is the column as a string, which is how DELIMITED writes a number.
  const isTextKey =
    columns.some((column) => column.isAlsoInValue && column.type.kind !== 'STRING') &&
    findFormatProperty('key', properties) === undefined
  const { isExact, schemaId } = parts.value.format
  return {
    name,
    type,
    columns,
    topic: readTopic(properties),
    keyFormat: completeFormat(
      'key',
      isTextKey ? { name: 'DELIMITED' } : parts.key.format,
      columnsOf('key'),
      name,
      properties,
      context,
    ),
    valueFormat: completeFormat('value', parts.value.format, columnsOf('value'), name, properties, context),
    window: readWindow(properties, columnsOf('key').length),
    timestamp: readTimestampColumn(properties, columns),
    isReadOnly,
    isDerived: false,
    ...(isExact && schemaId === undefined && parts.value.inferred.length > 0 && { followsSchema: true }),
    statement: text,
  }
}

/** Reads the format of a part, and returns whether its columns must come from the registry. */
export function readDeclaredFormat(
  part: 'key' | 'value',
  statement: StatementOf<'createSource'>,
  properties: Properties,
  context: PlanContext,
): [Format, boolean] {
  const format = readFormat(part, properties, undefined, context)
  const hasColumns =
    statement.columns.some((column) => toColumn(column, statement.type).role === part) ||
    (part === 'key' && properties.has('KEY'))
  if (hasColumns && format.schemaId !== undefined) {
    throw properties.invalid(
      `${part.toUpperCase()}_SCHEMA_ID`,
      `defines the ${part} columns, so the statement cannot list them too.`,
    )
  }
  // A replacement keeps its types, because queries read it.
  const old = context.catalog.sources.get(statement.name)
  const isExactByDefault =
    part === 'value' &&
    FORMATS[format.name].usesRegistry &&
    !properties.has('EXACT_TYPES') &&
    (old === undefined ? readFlag(context.settings, 'ksql.persistence.exact.types') : old.valueFormat.isExact)
  return [isExactByDefault ? { ...format, isExact: true } : format, !hasColumns]
}

export function readTopic(properties: Properties, fallback?: string): string {
  const topic = properties.string('KAFKA_TOPIC') ?? fallback
  if (topic === undefined)
    throw properties.invalid(
      'KAFKA_TOPIC',
      'is missing.',
      "Add it to the WITH clause, such as WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON').",
    )
  return checkTopicName(topic, properties.positionOf('KAFKA_TOPIC'), 'KAFKA_TOPIC')
}

export function checkTopicName(topic: string, position: Position, property: string): string {
  if (/^[\w.-]{1,249}$/.test(topic) && topic !== '.' && topic !== '..') return topic
  throw new SqlError('invalid-topic', `${JSON.stringify(topic)} is not a valid topic name.`, {
    position,
    hint: `Set ${property} to a name of up to 249 letters, digits, dots, underscores and dashes.`,
  })
}

/** Applies `KEY='column'`, with which early releases of ksqlDB named the value column that equals the record key. */
function applyKeyProperty(columns: readonly Column[], properties: Properties): readonly Column[] {
  const name = properties.columnName('KEY')
  if (name === undefined) return columns
  if (columns.some(({ role }) => role === 'key'))
    throw properties.invalid('KEY', 'cannot be combined with a key column.')
  const index = columns.findIndex((column) => column.name === name && column.role === 'value')
  if (index >= 0) return columns.with(index, { ...columns[index]!, role: 'key', isAlsoInValue: true })
  throw properties.invalid(
    'KEY',
    `names ${formatName(name)}, which is not a column.`,
    suggestName(
      name,
      columns.map((column) => column.name),
    ),
  )
}

function readWindow(properties: Properties, keyCount: number): KeyWindow | undefined {
  const type = properties.choice('WINDOW_TYPE', ['TUMBLING', 'HOPPING', 'SESSION'])
  const size = properties.string('WINDOW_SIZE')
  if (type !== undefined && keyCount === 0) throw properties.invalid('WINDOW_TYPE', 'needs a key column.')
  if (type === undefined || type === 'SESSION') {
    if (size !== undefined)
      throw properties.invalid('WINDOW_SIZE', 'applies only if WINDOW_TYPE is TUMBLING or HOPPING.')
    return type && { type }
  }
  const sizeMs = size === undefined ? undefined : parseDurationText(size)
  if (sizeMs) return { type, sizeMs }
  throw properties.invalid('WINDOW_SIZE', `must be the size of the ${type} windows, such as '30 SECONDS'.`)
}

export function readTimestampColumn(properties: Properties, columns: readonly Column[]): TimestampColumn | undefined {
  const [name, format] = [properties.columnName('TIMESTAMP'), properties.string('TIMESTAMP_FORMAT')]
  if (name === undefined && format !== undefined)
    throw properties.invalid('TIMESTAMP_FORMAT', 'needs the property TIMESTAMP.')
  if (name === undefined) return undefined
  const invalid = (problem: string, hint?: string, cause?: unknown) =>
    new SqlError('invalid-timestamp-column', `The TIMESTAMP column ${formatName(name)} ${problem}`, {
      position: properties.positionOf('TIMESTAMP'),
      hint,
      cause,
    })
  const type = columns.find((column) => column.name === name)?.type
  if (type === undefined)
    throw invalid(
      'does not exist.',
      suggestName(
        name,
        columns.map((column) => column.name),
      ),
    )
  if (type.kind === 'BIGINT' || type.kind === 'TIMESTAMP') {
    if (format !== undefined) throw invalid('is not a STRING, so TIMESTAMP_FORMAT does not apply.')
    return { name }
  }
  if (type.kind !== 'STRING')
    throw invalid(`has the type ${formatType(type)}, but must be a BIGINT, a TIMESTAMP or a STRING.`)
  if (format === undefined)
    throw invalid(
      'is a STRING, so it needs a TIMESTAMP_FORMAT.',
      "For example, add TIMESTAMP_FORMAT='yyyy-MM-dd HH:mm:ssX'.",
    )
  try {
    createTimestampParser(format)
  } catch (cause) {
    throw invalid(`has a TIMESTAMP_FORMAT that is not valid: ${(cause as Error).message}`, undefined, cause)
  }
  return { name, format }
}
