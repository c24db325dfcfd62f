import type { PersistentQuery } from '../catalog/command.ts'
import type { PlanContext } from './context.ts'

/** The catalog, and the part of it that the statement's user may see. */
export type Catalogs = Pick<PlanContext, 'catalog' | 'visible'>

export function isVisible({ id }: PersistentQuery, { visible }: Catalogs): boolean {
  return visible?.queries.has(id) ?? true
}

/** Lists queries for a message. Those that SHOW QUERIES would hide from the user are only counted. */
export function nameQueries(queries: readonly PersistentQuery[], catalogs: Catalogs): string {
  const ids = queries.filter((query) => isVisible(query, catalogs)).map(({ id }) => id)
  const hiddenCount = queries.length - ids.length
  if (hiddenCount > 0) ids.push(`${hiddenCount === 1 ? 'a query' : `${hiddenCount} queries`} that you may not see`)
  return ids.join(', ')
}
