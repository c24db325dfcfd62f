import { DEFAULTS_SETTING, type PersistentQuery } from '../catalog/command.ts'
import { listSteps, type QueryPlan, type Step } from '../catalog/query-plan.ts'
import { type Column, formatColumns, type Source } from '../catalog/source.ts'
import { allFieldsOf } from '../catalog/source-row.ts'
import { hasUnreliableOldRows, skipRowSteps } from '../catalog/volatility.ts'
import { SqlError } from '../errors.ts'
import type { Format } from '../formats/record-part.ts'
import { formatName } from '../syntax/format-expression.ts'
import type { StatementOf } from '../syntax/statement.ts'
import { isSameType } from '../types/sql-type.ts'
import type { PlanContext } from './context.ts'
import { completeFormat, findFormatProperty, readFormat } from './format-properties.ts'
import { storeTable, topicInput } from './inputs.ts'
import { Planning } from './planning.ts'
import type { Properties } from './properties.ts'
import { planQuery } from './query.ts'
import type { Result } from './result.ts'
import { readTimestampColumn, readTopic } from './source-definition.ts'

/** A persistent query, with what must still be checked against the cluster. */
export interface PlannedQuery {
  readonly query: PersistentQuery
  readonly sources: readonly Source[]
  /** The source whose topic a new sink topic is modelled on. */
  readonly leftmost: Source
  readonly copartitioned: Planning['copartitioned']
}

export function planCreateAs(
  statement: StatementOf<'createAs'>,
  text: string,
  properties: Properties,
  context: PlanContext,
): PlannedQuery {
  const { name, type, position } = statement
  const planning = new Planning(context, 'persistent')
  const result = planQuery(statement.query, { kind: 'topic' }, planning)
  if (result.type !== type) {
    const hint = `Write CREATE ${result.type} instead.`
    throw new SqlError(
      'wrong-source-type',
      `The query produces a ${result.type.toLowerCase()}, not a ${type.toLowerCase()}.`,
      { position, hint },
    )
  }
  const { columns, leftmost } = result
  const columnsOf = (part: 'key' | 'value') => columns.filter(({ role }) => role === part)
  const keyFormat = readSinkKeyFormat(result, properties, context)
  const target: Source = {
    name,
    type,
    columns,
    topic: readTopic(
      properties,
      context.catalog.sources.get(name)?.topic ?? (context.settings['ksql.output.topic.name.prefix'] ?? '') + name,
    ),
    keyFormat: {
      ...completeFormat('key', keyFormat, columnsOf('key'), name, properties, context),
      ...(keepsWrappedKey(result, keyFormat, name, context) && { isWrapped: true }),
    },
    valueFormat: completeFormat(
      'value',
      readFormat('value', properties, leftmost.valueFormat, context),
      columnsOf('value'),
      name,
      properties,
      context,
    ),
    window: result.keyEncoding.window,
    timestamp: readTimestampColumn(properties, columns),
    isReadOnly: false,
    isDerived: true,
    statement: text,
  }
  const step = type === 'TABLE' ? materialize(result, columnsOf('value').length, context) : result.step
  const plan: QueryPlan = { step, target, writesTopic: true, isRoutable: result.isPartitioned }
  return finishQuery(
    createId(type === 'TABLE' ? 'CTAS' : 'CSAS', name, context),
    text,
    plan,
    result.leftmost,
    planning,
    false,
  )
}

/** The key of a table from Flink's dialect can be null. Unwrapped, that is a record without a key, which a compacted topic rejects. */
function keepsWrappedKey(
  { type, leftmost, step }: Result,
  format: Format,
  name: string,
  { catalog, tolerate }: PlanContext,
): boolean {
  const old = catalog.sources.get(name)
  if (old !== undefined) return old.keyFormat.name === format.name && old.keyFormat.isWrapped === true
  const isCopy =
    type === 'TABLE' && leftmost.type === 'TABLE' && !listSteps(step).some(({ kind }) => kind === 'aggregate')
  return (
    isCopy && tolerate === undefined && leftmost.keyFormat.name === format.name && leftmost.keyFormat.isWrapped === true
  )
}

function readSinkKeyFormat({ columns, leftmost }: Result, properties: Properties, context: PlanContext): Format {
  const inherited = leftmost.keyFormat
  if (columns.some(({ role }) => role === 'key'))
    return readFormat('key', properties, inherited.name === 'NONE' ? undefined : inherited, context)
  const property = findFormatProperty('key', properties)
  const format = readFormat('key', properties, inherited, context)
  if (property === 'KEY_FORMAT' && format.name !== 'NONE')
    throw properties.invalid(property, 'does not apply, because the result has no key columns.')
  return property === undefined && leftmost.columns.some(({ role }) => role === 'key') ? { name: 'NONE' } : format
}

/**
 * Stores the rows of a table for pull queries. They can be computed from the store of an aggregate instead, unless that
 * would return other values than the topic has. Windows are never stored twice, because this store does not expire.
 */
function materialize({ step, keyEncoding }: Result, width: number, { functions }: PlanContext): Step {
  const last = skipRowSteps(step)
  return last.kind === 'aggregate' && (last.window !== undefined || !hasUnreliableOldRows(step, functions))
    ? step
    : { kind: 'materialize', input: step, name: 'Result', key: keyEncoding, width }
}

export function planInsertInto(
  statement: StatementOf<'insertInto'>,
  text: string,
  properties: Properties,
  context: PlanContext,
): PlannedQuery {
  const { position } = statement
  const target = context.catalog.requireSource(statement.target, position)
  const name = formatName(target.name)
  if (target.type === 'TABLE')
    throw new SqlError('wrong-source-type', `INSERT INTO with a query needs a stream, but ${name} is a table.`, {
      position,
    })
  if (target.isReadOnly)
    throw new SqlError('read-only', `${name} is a SOURCE STREAM, which is read-only.`, { position })
  if (target.columns.some(({ role }) => role === 'header'))
    throw new SqlError('invalid-insert', `A query cannot insert into ${name}, because it has header columns.`, {
      position,
    })
  const planning = new Planning(context, 'persistent')
  const result = planQuery(statement.query, { kind: 'topic', targetColumns: target.columns }, planning)
  if (result.type === 'TABLE')
    throw new SqlError(
      'wrong-source-type',
      `The query produces a table, which cannot be inserted into the stream ${name}.`,
      { position },
    )
  const expected = ['key', 'value'].flatMap((role) => target.columns.filter((column) => column.role === role))
  if (
    !isSameSchema(result.columns, expected) ||
    JSON.stringify(result.keyEncoding.window) !== JSON.stringify(target.window)
  ) {
    const windows = (result.keyEncoding.window ?? target.window) ? ' Their windows must be the same too.' : ''
    throw new SqlError(
      'schema-mismatch',
      `The query produces ${formatColumns(result.columns)}, but ${name} has ${formatColumns(expected)}.${windows}`,
      { position },
    )
  }
  const id = properties.string('QUERY_ID')?.toUpperCase() ?? createId('INSERTQUERY', undefined, context)
  if (
    !/^[\w-]{1,100}$/.test(id) ||
    (properties.has('QUERY_ID') && /^(CSAS|CTAS|CST|INSERTQUERY|TRANSIENT)_|^ALL$/.test(id))
  ) {
    throw properties.invalid(
      'QUERY_ID',
      'must have up to 100 letters, digits, underscores and dashes, and must not look like a generated id.',
    )
  }
  if (context.catalog.queries.has(id))
    throw new SqlError('already-exists', `A query with the id ${id} exists already.`, {
      position: properties.positionOf('QUERY_ID'),
    })
  return finishQuery(
    id,
    text,
    { step: result.step, target, writesTopic: true, isRoutable: false },
    result.leftmost,
    planning,
    true,
  )
}

/** Plans the query that keeps the rows of a SOURCE TABLE for pull queries. */
export function planSourceTable(source: Source, context: PlanContext): PersistentQuery {
  const planning = new Planning(context, 'persistent')
  planning.sources.set(source.name, source)
  const input = topicInput(source, undefined, context.scatteredTopics)
  const fields = allFieldsOf(source)
  const step = storeTable(input, { kind: 'read', input: input.step, source, fields }, fields.length, planning)
  const plan: QueryPlan = { step, target: source, writesTopic: false, isRoutable: input.isPartitioned }
  return finishQuery(createId('CST', source.name, context), source.statement, plan, source, planning, false).query
}

function isSameSchema(a: readonly Column[], b: readonly Column[]): boolean {
  return (
    a.length === b.length &&
    a.every(
      ({ name, role, type }, index) =>
        name === b[index]!.name && role === b[index]!.role && isSameType(type, b[index]!.type),
    )
  )
}

/** The id becomes part of the names of a consumer group and of topics, so it has only the characters that those allow. */
export function createId(prefix: string, name: string | undefined, { sequence = 0 }: PlanContext): string {
  return [
    prefix,
    name
      ?.replace(/[^\w-]/g, '_')
      .slice(0, 100)
      .toUpperCase(),
    sequence,
  ]
    .filter((part) => part !== undefined)
    .join('_')
}

export function finishQuery(
  id: string,
  statement: string,
  plan: QueryPlan,
  leftmost: Source,
  planning: Planning,
  isInsert: boolean,
): PlannedQuery {
  const sources = [...planning.sources.values()]
  const { target } = plan
  const loop = plan.writesTopic ? sources.find(({ topic }) => topic === target.topic) : undefined
  if (loop !== undefined) {
    throw new SqlError(
      'invalid-topic',
      `The query would write to the topic ${target.topic}, which it reads as ${formatName(loop.name)}.`,
      { hint: 'Write to another topic.' },
    )
  }
  const defaults = planning.context.settings[DEFAULTS_SETTING]
  const settings = { ...planning.context.overrides, ...(defaults && { [DEFAULTS_SETTING]: defaults }) }
  const query = {
    id,
    statement,
    plan,
    settings,
    sources: sources.map(({ name }) => name),
    sink: target.name,
    isInsert,
    isPaused: false,
  }
  return { query, sources, leftmost, copartitioned: planning.copartitioned }
}
