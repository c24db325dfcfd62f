import type { Catalog } from '../catalog/catalog.ts'
import type { CatalogChange, PersistentQuery } from '../catalog/command.ts'
import { isShadow } from '../catalog/command.ts'
import { recordPartOf, type Source } from '../catalog/source.ts'
import { type Position, SqlError, suggestName } from '../errors.ts'
import { checkRecordPart, isUnwrapped } from '../formats/formats.ts'
import { formatName } from '../syntax/format-expression.ts'
import { PRIMITIVE_TYPES } from '../syntax/parse-type.ts'
import type { StatementOf } from '../syntax/statement.ts'
import { formatType } from '../types/sql-type.ts'
import type { PlanContext } from './context.ts'
import { isVisible, nameQueries } from './query-names.ts'
import { checkColumns, toColumn } from './source-definition.ts'

/** The outcome of a statement. It has no change if IF EXISTS or IF NOT EXISTS applied. */
export interface Outcome {
  readonly change?: CatalogChange | undefined
  readonly message: string
}

function requireType(
  source: Source,
  { type, position }: StatementOf<'dropSource' | 'alterSource' | 'swapSources'>,
  verb: string,
): void {
  if (source.type === type) return
  throw new SqlError('wrong-source-type', `${formatName(source.name)} is a ${source.type.toLowerCase()}.`, {
    position,
    hint: `Write ${verb} ${source.type}.`,
  })
}

export function planDropSource(statement: StatementOf<'dropSource'>, context: PlanContext): Outcome {
  const { catalog } = context
  const { name, position } = statement
  if (statement.ifExists && !catalog.sources.has(name)) return { message: `Source \`${name}\` does not exist.` }
  const source = catalog.requireSource(name, position)
  requireType(source, statement, 'DROP')
  if (statement.deletesTopic && source.isReadOnly) {
    throw new SqlError('read-only', `${formatName(name)} is read-only, so its topic cannot be deleted.`, {
      position,
      hint: 'Remove DELETE TOPIC.',
    })
  }
  const users = [...catalog.readersOf(name), ...catalog.writersOf(name).filter(({ isInsert }) => isInsert)]
  if (users.length > 0) {
    const hint = !users.every((query) => isVisible(query, context))
      ? 'Ask an administrator, whose DESCRIBE EXTENDED lists them all.'
      : `First run ${users.map((query) => (query.isInsert ? `TERMINATE ${query.id};` : `DROP ${query.plan.target.type} ${formatName(query.sink)};`)).join(' ')}`
    throw new SqlError('in-use', `${formatName(name)} is used by ${nameQueries(users, context)}.`, {
      position,
      hint,
    })
  }
  const sharer = statement.deletesTopic
    ? [...catalog.sources.values()].find((other) => other.topic === source.topic && other !== source)
    : undefined
  if (sharer !== undefined) {
    throw new SqlError(
      'in-use',
      `The topic ${source.topic} cannot be deleted, because ${formatName(sharer.name)} uses it too.`,
      { position },
    )
  }
  return { change: { kind: 'dropSource', name }, message: `Source \`${name}\` (topic: ${source.topic}) was dropped.` }
}

export function planAlterSource(statement: StatementOf<'alterSource'>, { catalog }: PlanContext): Outcome {
  const { position } = statement
  const old = catalog.requireSource(statement.name, position)
  const name = formatName(old.name)
  requireType(old, statement, 'ALTER')
  if (old.isReadOnly) throw new SqlError('read-only', `${name} is read-only, so it cannot be altered.`, { position })
  if (old.declaration !== undefined)
    throw new SqlError('unsupported', `${name} was declared in Flink's dialect.`, {
      position,
      hint: 'Drop it, and create it again.',
    })
  if (old.isDerived)
    throw new SqlError('invalid-replace', `A query defines the columns of ${name}.`, {
      position,
      hint: `Change it with CREATE OR REPLACE ${old.type}.`,
    })
  const constrained = statement.columns.find(({ constraint }) => constraint !== undefined)
  if (constrained !== undefined)
    throw new SqlError('invalid-column', 'ALTER can add only value columns.', { position: constrained.position })
  if (
    old.valueFormat.schemaId !== undefined ||
    (isUnwrapped(recordPartOf(old, 'value')) && old.valueFormat.name !== 'DELIMITED')
  ) {
    throw new SqlError(
      'invalid-replace',
      `The value of ${name} has a fixed schema or a single bare column, so no column can be added.`,
      { position },
    )
  }
  const columns = [...old.columns, ...statement.columns.map((column) => toColumn(column, old.type))]
  checkColumns(columns, position)
  const source = { ...old, columns, valueFormat: { ...old.valueFormat, isWrapped: undefined } }
  checkRecordPart(recordPartOf(source, 'value'))
  return {
    change: { kind: 'putSource', source },
    message: `${old.type === 'STREAM' ? 'Stream' : 'Table'} ${old.name} altered.`,
  }
}

export function planSwapSources(statement: StatementOf<'swapSources'>, context: PlanContext): Outcome {
  const { catalog } = context
  const { name, otherName, position } = statement
  const [source, other] = [catalog.requireSource(name, position), catalog.requireSource(otherName, position)]
  requireType(source, statement, 'ALTER')
  if (source === other || source.type !== other.type) {
    const problem = `${formatName(name)} can be swapped only with another ${source.type.toLowerCase()}.`
    throw new SqlError('wrong-source-type', problem, { position })
  }
  const readers = catalog.readersOf(name)
  const notice =
    readers.length === 0 ? '' : ` These queries still read ${source.topic}: ${nameQueries(readers, context)}.`
  return {
    change: { kind: 'swapSources', names: [name, otherName] },
    message: `${formatName(name)} now has the topic ${other.topic}, and ${formatName(otherName)} has ${source.topic}.${notice}`,
  }
}

export function planCreateType(
  { name, type, ifNotExists, position }: StatementOf<'createType'>,
  { catalog }: PlanContext,
): Outcome {
  if (PRIMITIVE_TYPES.has(name) || ['ARRAY', 'MAP', 'STRUCT', 'DECIMAL'].includes(name))
    throw new SqlError('reserved-name', `${name} is a built-in type.`, { position })
  if (!catalog.types.has(name))
    return {
      change: { kind: 'putType', name, type },
      message: `Registered the type ${formatName(name)} as ${formatType(type)}.`,
    }
  const message = `The type ${formatName(name)} exists already.`
  if (ifNotExists) return { message }
  throw new SqlError('already-exists', message, { position })
}

export function planDropType({ name, ifExists, position }: StatementOf<'dropType'>, { catalog }: PlanContext): Outcome {
  if (catalog.types.has(name))
    return { change: { kind: 'dropType', name }, message: `Dropped the type ${formatName(name)}.` }
  const message = `There is no type ${formatName(name)}.`
  if (ifExists) return { message }
  throw new SqlError('unknown-type', message, { position, hint: suggestName(name, catalog.types.keys()) })
}

function requireQuery({ queries }: Catalog, id: string, position: Position): PersistentQuery {
  const query = queries.get(id) ?? queries.get(id.toUpperCase())
  if (query !== undefined) return query
  throw new SqlError('unknown-query', `There is no persistent query ${id}.`, {
    position,
    hint: suggestName(id, queries.keys()) ?? 'SHOW QUERIES lists their ids.',
  })
}

/** The settings that a query reads at each start. Another `auto.offset.reset` could skip records. */
const ALTERABLE_SETTING = /^ksql\.(fail\.on|functions|preaggregate|timestamp|streams)\.(?!auto\.offset\.reset)/

export function planAlterQuery(statement: StatementOf<'alterQuery'>, { catalog, checkOverride }: PlanContext): Outcome {
  const old = requireQuery(catalog, statement.queryId, statement.position)
  const settings = { ...old.settings }
  for (const written of statement.settings) {
    const { name, value } = checkOverride?.(written) ?? written
    if (!ALTERABLE_SETTING.test(name))
      throw new SqlError('invalid-property', `${written.name} cannot be changed in a running query.`)
    if (value === undefined) delete settings[name]
    else settings[name] = value
  }
  // A query restarts when it gets another plan object.
  const query = { ...old, plan: { ...old.plan }, settings }
  return { change: { kind: 'putQuery', query }, message: `Query ${old.id} altered.` }
}

export function planControlQuery(
  { action, queryId, position }: StatementOf<'controlQuery'>,
  { catalog }: PlanContext,
): Outcome {
  const query = queryId === undefined ? undefined : requireQuery(catalog, queryId, position)
  if (action === 'TERMINATE' && query?.plan.writesTopic === false) {
    throw new SqlError('in-use', `The query ${query.id} belongs to a SOURCE TABLE.`, {
      position,
      hint: `End it with DROP TABLE ${formatName(query.sink)};`,
    })
  }
  const queries = query
    ? [query]
    : [...catalog.queries.values()].filter(({ plan }) => action !== 'TERMINATE' || plan.writesTopic)
  const switching = action === 'TERMINATE' && queries.find((one) => one.rebuild && !isShadow(one))
  if (switching)
    throw new SqlError('in-use', `The query ${switching.id} is taking over the topic of its table.`, {
      position,
      hint: 'Wait until it has, or drop the table.',
    })
  const message = `${query ? 'Query' : 'All queries'} ${{ TERMINATE: 'terminated', PAUSE: 'paused', RESUME: 'resumed' }[action]}.`
  return { change: { kind: 'controlQueries', action, ids: queries.map(({ id }) => id) }, message }
}
