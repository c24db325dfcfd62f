/**
 * Decides what a user may learn about streams, tables and queries. The rule is that of the brokers: nothing about a topic
 * that the user may not describe.
 */
import { type Catalog, topicsOf } from '../../catalog/catalog.ts'
import type { PersistentQuery } from '../../catalog/command.ts'
import { SqlError } from '../../errors.ts'
import { formatName } from '../../syntax/format-expression.ts'
import type { Query } from '../../syntax/query.ts'
import type { Statement } from '../../syntax/statement.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import type { ServiceContext } from '../service-context.ts'
import { ServiceError } from '../service-error.ts'

type Access = Pick<ServiceContext, 'permissions' | 'hasLogins'>

/** Returns the part of the catalog that a user may see. Every listing and description is made from it. */
export async function viewCatalog(catalog: Catalog, access: Access, caller: SqlCaller): Promise<Catalog> {
  if (!access.hasLogins) return catalog
  const topics = [
    ...[...catalog.sources.values()].map(({ topic }) => topic),
    ...[...catalog.queries.values()].flatMap(topicsOf),
  ]
  return catalog.restrictTo(await access.permissions.filterDescribable(caller, topics))
}

/** Returns what the messages of a command may name. Only a change of an existing stream or table mentions its queries. */
export function viewForCommand(
  statement: Statement,
  catalog: Catalog,
  access: Access,
  caller: SqlCaller,
): Promise<Catalog | undefined> {
  const isChange = listChangedNames(statement).some((name) => catalog.sources.has(name))
  return isChange ? viewCatalog(catalog, access, caller) : Promise.resolve(undefined)
}

/** Rejects a statement that uses a hidden stream, table or query. Plans and later errors would show its topics and columns. */
export async function requireVisible(
  statement: Statement,
  catalog: Catalog,
  access: Access,
  caller: SqlCaller,
): Promise<void> {
  if (!access.hasLogins) return
  const planned = statement.kind === 'explainStatement' ? statement.statement : statement
  const isVisible = (name: string) => {
    const sources = catalog.views.get(name)?.sources ?? [name]
    const topics = sources.flatMap((source) => catalog.sources.get(source)?.topic ?? [])
    return access.permissions.allowsDescribing(caller, topics)
  }
  // IF NOT EXISTS must not succeed, because the user would take another's stream for their own.
  const created = findCreatedName(planned)
  if (created !== undefined && !(await isVisible(created))) {
    throw new SqlError(
      'already-exists',
      `The name ${formatName(created)} is taken, and all users share one set of names.`,
      {
        hint: 'Choose another name.',
      },
    )
  }
  for (const name of listUsedNames(planned))
    if (!(await isVisible(name))) throw deny(`the topic of ${formatName(name)}`)
  // These include the sources of views, which the statement does not name.
  for (const name of 'reads' in planned ? planned.reads : [])
    if (!(await isVisible(name))) throw deny('the topics that this would read')
  const topics = listChangedQueries(planned, catalog).flatMap(topicsOf)
  if (!(await access.permissions.allowsDescribing(caller, topics)))
    throw deny('the topics of a query that this would change')
}

/** Removes a suggested name from an error, because it may be that of a hidden stream, table or query. */
export function hideSuggestion(error: unknown, { hasLogins }: Access): unknown {
  const isUnknown = error instanceof SqlError && ['unknown-source', 'unknown-query'].includes(error.code)
  if (!hasLogins || !isUnknown || !error.hint?.startsWith('Did you mean')) return error
  return new SqlError(error.code, error.problem, { position: error.position })
}

function deny(what: string): ServiceError {
  return new ServiceError('deniedByKafka', `The brokers' ACLs do not allow this user to describe ${what}.`)
}

function findCreatedName(statement: Statement): string | undefined {
  if ('orReplace' in statement && statement.orReplace) return undefined
  const { kind } = statement
  const isNew = kind === 'createSource' || kind === 'createAs' || kind === 'flinkTable' || kind === 'createView'
  return isNew ? statement.name : undefined
}

export function listUsedNames(statement: Statement): string[] {
  return [
    ...('query' in statement ? listSourceNames(statement.query, []) : []),
    ...(statement.kind === 'rebuildTable' && statement.definition
      ? listSourceNames(statement.definition.query, [])
      : []),
    ...(statement.kind === 'dropView' ? [statement.name] : []),
    ...listChangedNames(statement),
  ]
}

function listChangedNames(statement: Statement): string[] {
  if ('target' in statement) return [statement.target]
  if (statement.kind === 'swapSources') return [statement.name, statement.otherName]
  const isChange =
    statement.kind === 'rebuildTable' ||
    statement.kind === 'alterSource' ||
    statement.kind === 'dropSource' ||
    statement.kind === 'applyView' ||
    statement.kind === 'previewView'
  return isChange || ('orReplace' in statement && statement.orReplace) ? [statement.name] : []
}

function listChangedQueries(statement: Statement, catalog: Catalog): PersistentQuery[] {
  if (statement.kind !== 'controlQuery' && statement.kind !== 'alterQuery')
    return 'target' in statement ? [] : listChangedNames(statement).flatMap((name) => catalog.writersOf(name))
  const wanted = statement.queryId?.toUpperCase()
  return [...catalog.queries.values()].filter(({ id }) => wanted === undefined || id.toUpperCase() === wanted)
}

/** `outer` has the names that enclosing WITH clauses define. */
function listSourceNames(query: Query, outer: readonly ReadonlySet<string>[]): string[] {
  const defined = new Set<string>()
  const scopes = [...outer, defined]
  const inDefinitions = query.with.flatMap((definition) => {
    const names = listSourceNames(definition.query, scopes)
    defined.add(definition.name)
    return names
  })
  return query.selects
    .flatMap(({ from, joins }) => [from, ...joins.map(({ relation }) => relation)])
    .flatMap((relation) => {
      if (relation.kind === 'subquery') return listSourceNames(relation.query, scopes)
      return scopes.some((names) => names.has(relation.name)) ? [] : relation.name
    })
    .concat(inDefinitions)
}
