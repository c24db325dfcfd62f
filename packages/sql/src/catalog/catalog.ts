import { type Position, SqlError, suggestName } from '../errors.ts'
import { formatName } from '../syntax/format-expression.ts'
import type { SqlType } from '../types/sql-type.ts'
import { type Command, isShadow, type PersistentQuery, type Rebuild } from './command.ts'
import { listSteps } from './query-plan.ts'
import type { Source, View } from './source.ts'

/** The streams, tables, types and persistent queries that exist. It is immutable, so a request can try its statements on it. */
export class Catalog {
  static readonly EMPTY = new Catalog(new Map(), new Map(), new Map())

  readonly sources: ReadonlyMap<string, Source>
  readonly types: ReadonlyMap<string, SqlType>
  /** The queries by id, in the order of their creation. */
  readonly queries: ReadonlyMap<string, PersistentQuery>
  #views: ReadonlyMap<string, View> = new Map()
  #writtenTopics: ReadonlySet<string> = new Set()

  private constructor(sources: Catalog['sources'], types: Catalog['types'], queries: Catalog['queries']) {
    this.sources = sources
    this.types = types
    this.queries = queries
  }

  get views(): ReadonlyMap<string, View> {
    return this.#views
  }

  /** The topics that queries write or have written. Their records stay out of time order when a query has ended. */
  get writtenTopics(): ReadonlySet<string> {
    return this.#writtenTopics
  }

  /** Returns the catalog after a command. */
  apply({ change }: Command): Catalog {
    const next: Catalog | undefined = this.change(change)
    if (next === undefined) throw new TypeError('its change is of an unknown kind')
    const plan = 'query' in change ? change.query?.plan : undefined
    next.#writtenTopics = plan?.writesTopic ? new Set(this.#writtenTopics).add(plan.target.topic) : this.#writtenTopics
    next.#views = this.#views
    if (change.kind === 'putView') next.#views = withEntry(this.#views, change.view.name, change.view)
    if (change.kind === 'dropView') next.#views = withoutKeys(this.#views, [change.name])
    return next
  }

  private change(change: Command['change']): Catalog {
    const { sources, types, queries } = this
    switch (change.kind) {
      case 'putSource': {
        const { query } = change
        const originalName = sources.get(change.source.name)?.originalName
        const source = originalName === undefined ? change.source : { ...change.source, originalName }
        return new Catalog(
          withEntry(sources, source.name, source),
          types,
          query ? withEntry(queries, query.id, query) : queries,
        )
      }
      case 'putQuery':
        return new Catalog(sources, types, withEntry(queries, change.query.id, change.query))
      case 'advanceRebuild':
        return new Catalog(...this.#advance(queries.get(change.id)!, change.rebuild))
      case 'dropSource':
        return new Catalog(
          withoutKeys(sources, [change.name]),
          types,
          withoutKeys(
            queries,
            this.writersOf(change.name).map(({ id }) => id),
          ),
        )
      case 'swapSources':
        return new Catalog(...this.#swap(...change.names))
      case 'putView':
      case 'dropView':
        return new Catalog(sources, types, queries)
      case 'putType':
        return new Catalog(sources, withEntry(types, change.name, change.type), queries)
      case 'dropType':
        return new Catalog(sources, withoutKeys(types, [change.name]), queries)
      case 'controlQueries': {
        if (change.action === 'TERMINATE') return new Catalog(sources, types, withoutKeys(queries, change.ids))
        const changed = new Map(queries)
        for (const id of change.ids) {
          const query = queries.get(id)
          if (query !== undefined) changed.set(id, { ...query, isPaused: change.action === 'PAUSE' })
        }
        return new Catalog(sources, types, changed)
      }
    }
  }

  /** Returns the streams and tables on these topics, and the queries and views that use no others. */
  restrictTo(topics: ReadonlySet<string>): Catalog {
    const queries = new Map([...this.queries].filter(([, query]) => topicsOf(query).every((one) => topics.has(one))))
    const sources = new Map<string, Source>()
    for (const [name, source] of this.sources) {
      if (!topics.has(source.topic)) continue
      // The statement of a query names the columns of its inputs.
      const creator = this.creatorOf(name)
      sources.set(name, creator === undefined || queries.has(creator.id) ? source : { ...source, statement: '' })
    }
    const restricted = new Catalog(sources, this.types, queries)
    restricted.#views = new Map([...this.#views].filter(([, view]) => view.sources.every((name) => sources.has(name))))
    return restricted
  }

  /** Returns a stream or table, or throws an error that suggests a similar name. */
  requireSource(name: string, position?: Position): Source {
    const source = this.sources.get(name)
    if (source !== undefined) return source
    const hint = suggestName(name, this.sources.keys()) ?? 'SHOW STREAMS and SHOW TABLES list the existing ones.'
    throw new SqlError('unknown-source', `There is no stream or table ${formatName(name)}.`, { position, hint })
  }

  originalNameOf(name: string): string {
    return this.sources.get(name)?.originalName ?? name
  }

  /** Returns the queries that read a stream or table. */
  readersOf(name: string): PersistentQuery[] {
    return [...this.queries.values()].filter((query) => query.sources.includes(name) && query.plan.writesTopic)
  }

  /** Returns the queries that compute a stream or table, or insert into it. */
  writersOf(name: string): PersistentQuery[] {
    return [...this.queries.values()].filter((query) => query.sink === name)
  }

  /** Returns the query that the source's CREATE statement started. Pull queries on a table read its store. */
  creatorOf(name: string): PersistentQuery | undefined {
    return this.writersOf(name).findLast((query) => !query.isInsert && !isShadow(query))
  }

  /** Returns the query that is rebuilding a table. */
  rebuilderOf(name: string): PersistentQuery | undefined {
    return this.writersOf(name).find(({ rebuild }) => rebuild !== undefined)
  }

  #advance(old: PersistentQuery, rebuild: Rebuild | undefined) {
    const query = { ...old, rebuild }
    const { name, originalName, creator } = this.requireSource(query.sink)
    const source = { ...query.plan.target, name, originalName, creator }
    const sources = isShadow(old) && !isShadow(query) ? withEntry(this.sources, name, source) : this.sources
    return [sources, this.types, withEntry(this.queries, query.id, query)] as const
  }

  /** The queries keep their plans, and so continue on their topics without a restart. */
  #swap(a: string, b: string) {
    const rename = (name: string) => (name === a ? b : name === b ? a : name)
    const sources = new Map(this.sources)
    for (const name of [a, b])
      sources.set(rename(name), {
        ...this.requireSource(name),
        name: rename(name),
        originalName: this.originalNameOf(name),
      })
    const queries = new Map<string, PersistentQuery>()
    for (const [id, query] of this.queries)
      queries.set(id, { ...query, sink: rename(query.sink), sources: query.sources.map(rename) })
    return [sources, this.types, queries] as const
  }
}

/** Returns the topics that a query reads or writes. */
export function topicsOf({ plan }: PersistentQuery): string[] {
  return [
    plan.target.topic,
    ...listSteps(plan.step).flatMap((step) => (step.kind === 'source' ? step.source.topic : [])),
  ]
}

function withEntry<V>(map: ReadonlyMap<string, V>, key: string, value: V): Map<string, V> {
  return new Map(map).set(key, value)
}

function withoutKeys<V>(map: ReadonlyMap<string, V>, keys: readonly string[]): Map<string, V> {
  const copy = new Map(map)
  for (const key of keys) copy.delete(key)
  return copy
}
