import type { Properties } from '@ottla/connect'
import type { Platform } from '@ottla/platform'
import { normalizeWarehouse } from '../files/locations.ts'
import { StoreFiles } from '../files/store-files.ts'
import type { TableFiles } from '../files/table-files.ts'
import { PermanentError } from '../format/permanent-error.ts'
import { BuiltInCatalog } from './built-in-catalog.ts'
import type { Catalog } from './catalog.ts'
import { RestCatalog } from './rest-catalog.ts'
import { findCatalogProblems, readCatalogProperties } from './settings.ts'

export interface Warehouse {
  readonly catalog: Catalog
  readonly files: TableFiles
  close(): void | Promise<void>
}

/**
 * Opens the catalog and the store that a connector's settings name, without a request. They take no signal from the
 * task, which still commits after it was asked to stop. `close` ends the catalog's requests.
 */
export async function openWarehouse(
  settings: Properties,
  { platform }: { readonly platform: Pick<Platform, 'clock' | 'disk' | 'random' | 'logger'> },
): Promise<Warehouse> {
  const problems = Object.values(findCatalogProblems(settings))
  if (problems.length > 0) throw new PermanentError(problems.join('; '))
  const properties = readCatalogProperties(settings)
  const closing = new AbortController()
  const rest = properties.uri === undefined ? undefined : new RestCatalog(properties, platform, closing.signal)
  const warehouse = rest ? '' : normalizeWarehouse(properties.warehouse!)
  const files = new StoreFiles(platform, rest ?? { properties: { ...properties, warehouse } })
  return {
    catalog: rest ?? new BuiltInCatalog({ files, warehouse, platform, signal: closing.signal }),
    files,
    close() {
      closing.abort()
      return files.close()
    },
  }
}
