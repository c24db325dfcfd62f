import type { Document } from 'mongodb'
import { nameFilter } from '../../sql/settings.ts'
import type { TableId } from '../events/table-selection.ts'
import type { MongodbSettings } from './mongodb-settings.ts'

const SYSTEM_DATABASES = ['admin', 'config', 'local']

/** Splits `database.collection`. Only the collection's name can contain dots. */
export function splitNamespace(namespace: string): TableId {
  const [schema = '', ...rest] = namespace.split('.')
  return { schema, name: rest.join('.') }
}

/** Selects the captured collections, with the same rules for snapshots and changes. */
export class CollectionFilter {
  readonly #settings: MongodbSettings
  readonly #hasDatabase: (name: string) => boolean
  readonly #hasCollection: (name: string) => boolean

  constructor(settings: MongodbSettings) {
    this.#settings = settings
    this.#hasDatabase = nameFilter(this.#patterns('database.include'), this.#patterns('database.exclude'))
    this.#hasCollection = nameFilter(this.#patterns('collection.include'), this.#patterns('collection.exclude'))
  }

  hasDatabase(name: string): boolean {
    return !SYSTEM_DATABASES.includes(name) && this.#hasDatabase(name)
  }

  has(namespace: string): boolean {
    const { 'capture.scope': scope, 'capture.target': target, 'signal.data.collection': signals } = this.#settings
    const { schema, name } = splitNamespace(namespace)
    if (namespace === signals) return true
    if (name.startsWith('system.') || (scope === 'collection' && namespace !== target)) return false
    return this.hasDatabase(schema) && this.#hasCollection(namespace)
  }

  /** Returns stages that keep the server from looking up and sending the documents of other collections. */
  stages(): Document[] {
    const namespace = { $concat: ['$ns.db', '.', '$ns.coll'] }
    const conditions = (
      ['database.include', 'database.exclude', 'collection.include', 'collection.exclude'] as const
    ).flatMap((list): Document[] => {
      const patterns = this.#patterns(list)
      const input = list.startsWith('database') ? '$ns.db' : namespace
      const match = { $regexMatch: { input, regex: `^(?:${patterns.join('|')})$`, options: 'i' } }
      return patterns.length === 0 ? [] : [list.endsWith('include') ? match : { $not: match }]
    })
    if (conditions.length === 0) return []
    const signals = splitNamespace(this.#settings['signal.data.collection'])
    const always = [
      { operationType: { $in: ['invalidate', 'rename'] } },
      { 'ns.db': signals.schema, 'ns.coll': signals.name },
    ]
    return [{ $match: { $or: [...always, { $expr: { $and: conditions } }] } }]
  }

  #patterns(list: `${'database' | 'collection'}.${'include' | 'exclude'}`): string[] {
    const isLiteral = this.#settings['filters.match.mode'] === 'literal'
    return this.#settings[`${list}.list`].map((entry) =>
      isLiteral ? entry.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&') : entry,
    )
  }
}
