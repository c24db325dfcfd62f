import type { Platform } from '@ottla/platform'
import {
  type ByteRange,
  DirectoryObjectStore,
  type ObjectContent,
  type ObjectEntry,
  type ObjectStore,
  openObjectStore,
  parseStoreSettings,
  RemoteStorageError,
} from '@ottla/tiered-storage'
import type { StringMap } from '../format/metadata.ts'
import { PermanentError, RejectedLoginError } from '../format/permanent-error.ts'
import { type Location, parseLocation, STORAGE_NAMES } from './locations.ts'
import type { TableFiles } from './table-files.ts'

type StorePlatform = Pick<Platform, 'clock' | 'disk' | 'logger'>

const PREFIX = 'iceberg.catalog.'

const CREDENTIAL = /^storage\.aws\.(access|secret|session|credentials)\./

/** Iceberg's properties for the files under a prefix. The object is replaced when they change. */
export interface StoreAccess {
  readonly prefix: string
  readonly properties: StringMap
}

interface StoreCatalog {
  readonly properties: StringMap
  findAccess?(uri: string): Promise<StoreAccess | undefined>
}

interface OpenStore {
  readonly access: StoreAccess | undefined
  readonly store: Promise<ObjectStore>
  /** The store with the previous credentials, which may still have requests in flight. */
  readonly retired: Promise<ObjectStore> | undefined
}

/** Files in directories and buckets. A bucket's store is opened when a location first names it. */
export class StoreFiles implements TableFiles {
  readonly #platform: StorePlatform
  readonly #catalog: StoreCatalog
  readonly #stores = new Map<string, OpenStore>()

  /** The properties are read late, because a REST catalog adds its own when it is first asked. */
  constructor(platform: StorePlatform, catalog: StoreCatalog) {
    this.#platform = platform
    this.#catalog = catalog
  }

  put(uri: string, content: ObjectContent, signal?: AbortSignal): Promise<void> {
    return this.#call(uri, (store, key) => store.put(key, content, signal))
  }

  create(uri: string, bytes: Uint8Array, signal?: AbortSignal): Promise<boolean> {
    return this.#call(uri, (store, key) => store.create!(key, bytes, signal))
  }

  get(uri: string, range?: ByteRange, signal?: AbortSignal): Promise<Uint8Array> {
    return this.#call(uri, (store, key) => store.get(key, range, signal))
  }

  delete(uri: string, signal?: AbortSignal): Promise<void> {
    return this.#call(uri, (store, key) => store.delete(key, signal))
  }

  /** The keys of the entries are spelled like the prefix: `file:/a` and `file:///a` are the same directory. */
  async *list(prefix: string, signal?: AbortSignal): AsyncGenerator<ObjectEntry> {
    try {
      const [store, key] = await this.#resolve(prefix)
      for await (const entry of store.list(key, signal)) yield { ...entry, key: prefix + entry.key.slice(key.length) }
    } catch (error) {
      throw classify(error)
    }
  }

  async close(): Promise<void> {
    await closeStores([...this.#stores.values()].flatMap(({ store, retired }) => [store, retired]))
  }

  async #call<T>(uri: string, work: (store: ObjectStore, key: string) => Promise<T>): Promise<T> {
    try {
      return await work(...(await this.#resolve(uri)))
    } catch (error) {
      throw classify(error)
    }
  }

  async #resolve(uri: string): Promise<[ObjectStore, key: string]> {
    const location = parseLocation(uri)
    const { kind, root, key } = location
    if (kind === 'directory') {
      // A store syncs the directories up to its own, and removes the empty ones, so it must not start at the root.
      const parts = key.split('/')
      const { warehouse } = this.#catalog.properties
      const depth = uri.startsWith(`${warehouse}/`) ? uri.slice(`${warehouse}/`.length).split('/').length : 2
      return [
        new DirectoryObjectStore(this.#platform.disk, `/${parts.slice(0, -depth).join('/')}`),
        parts.slice(-depth).join('/'),
      ]
    }
    const access = await this.#catalog.findAccess?.(uri)
    const prefix = access?.prefix ?? root
    const known = this.#stores.get(prefix)
    if (known === undefined || known.access !== access) {
      this.#stores.set(prefix, { access, store: this.#open(location, access), retired: known?.store })
      void closeStores([known?.retired])
    }
    return [await this.#stores.get(prefix)!.store, key]
  }

  /** The user's settings win over a table's. Credentials come entirely from one of the two. */
  #open({ kind, settings }: Location, access: StoreAccess | undefined): Promise<ObjectStore> {
    const translate = (properties: StringMap = {}) =>
      Object.entries(properties)
        .map(([name, value]) => [STORAGE_NAMES.get(name) ?? name, value] as const)
        .filter(([name]) => name.startsWith('storage.') && name.startsWith('storage.azure.') === (kind === 'azure'))
    const given = translate(this.#catalog.properties)
    const hasCredentials = given.some(([name]) => CREDENTIAL.test(name))
    const ofTable = translate(access?.properties).filter(([name]) => !(hasCredentials && CREDENTIAL.test(name)))
    const all = new Map(
      [...Object.entries(settings), ...ofTable, ...given].map(([name, value]) => [PREFIX + name, value]),
    )
    if (all.has(`${PREFIX}storage.azure.connection.string`)) all.delete(`${PREFIX}storage.azure.account.name`)
    return openObjectStore(this.#platform, parseStoreSettings(kind, all, PREFIX))
  }
}

async function closeStores(stores: readonly (Promise<ObjectStore> | undefined)[]): Promise<void> {
  for (const store of await Promise.allSettled(stores)) if (store.status === 'fulfilled') store.value?.close?.()
}

function classify(error: unknown): unknown {
  if (!(error instanceof RemoteStorageError)) return error
  if (error.kind === 'denied') return new RejectedLoginError(error.message, { cause: error })
  return error.kind === 'settings' ? new PermanentError(error.message, { cause: error }) : error
}
