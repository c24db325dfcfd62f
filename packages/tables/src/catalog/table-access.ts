import type { Clock } from '@ottla/platform'
import { STORAGE_NAMES } from '../files/locations.ts'
import type { StoreAccess } from '../files/store-files.ts'
import type { StringMap, TableMetadata } from '../format/metadata.ts'
import type { TableName } from './catalog.ts'

export interface AccessResponse {
  readonly metadata?: TableMetadata
  readonly config?: StringMap
  readonly 'storage-credentials'?: readonly { readonly prefix: string; readonly config: StringMap }[]
}

/** Each response has new credentials, and using them needs new connections. AWS issues none for less than 15 minutes. */
const REUSE_MS = 300_000
const EXPIRY_MARGIN_MS = 60_000

/** The settings and credentials for the store that a REST catalog sends with its tables. */
export class TableAccess {
  readonly #clock: Clock
  readonly #byPrefix = new Map<string, StoreAccess & { readonly table: TableName; readonly untilMs: number }>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  note(table: TableName, { metadata, config, 'storage-credentials': credentials }: AccessResponse): void {
    const nowMs = this.#clock.now()
    const { 'write.data.path': data, 'write.metadata.path': manifests } = metadata!.properties ?? {}
    const directories = [metadata!.location, data, manifests].flatMap((path) => path?.replace(/\/*$/, '/') ?? [])
    const longestFirst = (credentials ?? []).toSorted((one, other) => other.prefix.length - one.prefix.length)
    // A prefix can be as short as "s3", although its credentials are valid for only this table.
    const inner = longestFirst
      .map(({ prefix }) => prefix)
      .filter((prefix) => directories.some((path) => prefix.startsWith(path)))
    for (const prefix of [...directories, ...inner]) {
      if (nowMs < (this.#byPrefix.get(prefix)?.untilMs ?? 0)) continue
      const all = { ...config, ...longestFirst.find((one) => prefix.startsWith(one.prefix))?.config }
      const known = Object.entries(all).filter(([name]) => STORAGE_NAMES.has(name))
      const untilMs = Math.min(
        nowMs + REUSE_MS,
        (Number(all['s3.session-token-expires-at-ms']) || Infinity) - EXPIRY_MARGIN_MS,
      )
      if (known.length === 0) this.#byPrefix.delete(prefix)
      else this.#byPrefix.set(prefix, { prefix, properties: Object.fromEntries(known), table, untilMs })
    }
  }

  /** Returns the access for a file, after loading its table again if the credentials are old. */
  async find(uri: string, load: (table: TableName) => Promise<unknown>): Promise<StoreAccess | undefined> {
    const [found] = [...this.#byPrefix.values()]
      .filter(({ prefix }) => uri.startsWith(prefix))
      .sort((one, other) => other.prefix.length - one.prefix.length)
    if (found !== undefined && this.#clock.now() >= found.untilMs) await load(found.table)
    return found && this.#byPrefix.get(found.prefix)
  }
}
