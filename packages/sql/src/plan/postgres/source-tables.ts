/** Finds the tables and views of the source by their names, and notes what a query uses of each table. */
import type { DatabaseTable, DatabaseView, ViewRequest } from '../../catalog/live-view.ts'
import { type Position, SqlError, suggestName } from '../../errors.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import { type PostgresType, parsePostgresType } from '../../types/postgres-type.ts'
import type { Relation } from './scope.ts'

/** What a query uses of one table. */
export interface TableUse {
  /** The types of its columns, by their positions in the table. */
  readonly columns: Map<number, PostgresType>
  reliesOnKey: boolean
}

export const labelOf = ({ schema, name }: Pick<DatabaseTable, 'schema' | 'name'>) => `${schema}.${name}`

export class SourceTables {
  readonly uses = new Map<DatabaseTable, TableUse>()
  readonly #all: readonly (DatabaseTable | DatabaseView)[]
  readonly #searchPath: readonly string[]

  constructor({ tables, views = [], database }: ViewRequest) {
    this.#all = [...views, ...tables]
    this.#searchPath = database.searchPath
  }

  find(name: string, position: Position): DatabaseTable | DatabaseView {
    const labels = [name, ...this.#searchPath.map((schema) => `${schema}.${name}`)]
    const [table] = labels.flatMap((label) => this.#all.find((one) => labelOf(one) === label) ?? [])
    if (table === undefined) {
      const other = this.#all.find((one) => one.name.toLowerCase() === name.toLowerCase())
      const hint = other
        ? `Did you mean "${other.schema}"."${other.name}"?`
        : suggestName(
            name,
            this.#all.map((one) => one.name),
          )
      throw new SqlError('unknown-source', `The source has no table ${name}.`, { position, hint })
    }
    if ('definition' in table || table.problem === undefined) return table
    throw new SqlError('unsupported', `A live view cannot read ${labelOf(table)}, because ${table.problem}.`, {
      position,
    })
  }

  use(table: DatabaseTable): Relation {
    const use = this.uses.get(table) ?? { columns: new Map(), reliesOnKey: false }
    this.uses.set(table, use)
    const names = table.columns.map(({ name }) => name)
    const key = table.key.map((name) => names.indexOf(name))
    return {
      names,
      key,
      typeAt(index) {
        const { name, type: declared, collation, labels } = table.columns[index]!
        const parsed = labels ? ({ kind: 'enum', labels } as const) : parsePostgresType(declared)
        if (parsed === undefined)
          throw rejectDifference('other', undefined, `The type ${declared} of ${table.name}.${name}`)
        const collate = (one: PostgresType): PostgresType =>
          one.kind === 'text' || one.kind === 'opaque'
            ? { ...one, collation }
            : one.kind === 'array'
              ? { ...one, element: collate(one.element) }
              : one
        use.columns.set(index, collate(parsed))
        return collate(parsed)
      },
      isUnique(indexes) {
        const hasKey = key.length > 0 && key.every((index) => indexes.has(index))
        use.reliesOnKey ||= hasKey
        return hasKey
      },
    }
  }
}
