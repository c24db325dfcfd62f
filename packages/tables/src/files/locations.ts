/** The locations of files as Iceberg writes them. Unlike in a URL, the path is not percent-encoded. */
import { maskUrlPasswords } from '@ottla/platform'
import type { StringMap } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'

export interface Location {
  readonly kind: 'directory' | 's3' | 'azure'
  /** The start of the location, up to the key. */
  readonly root: string
  readonly key: string
  /** The settings of tiered storage that the location implies. */
  readonly settings: StringMap
}

/** Iceberg's names for the settings of tiered storage. */
export const STORAGE_NAMES: ReadonlyMap<string, string> = new Map([
  ['client.region', 'storage.s3.region'],
  ['s3.region', 'storage.s3.region'],
  ['s3.endpoint', 'storage.s3.endpoint.url'],
  ['s3.path-style-access', 'storage.s3.path.style.access.enabled'],
  ['s3.write.storage-class', 'storage.s3.storage.class'],
  ['s3.access-key-id', 'storage.aws.access.key.id'],
  ['s3.secret-access-key', 'storage.aws.secret.access.key'],
  ['s3.session-token', 'storage.aws.session.token'],
  ['adls.auth.shared-key.account.name', 'storage.azure.account.name'],
  ['adls.auth.shared-key.account.key', 'storage.azure.account.key'],
])

const GOOGLE = { 'storage.s3.endpoint.url': 'https://storage.googleapis.com', 'storage.s3.region': 'auto' }

export function parseLocation(uri: string): Location {
  const split = (kind: Location['kind'], root: string, settings: StringMap) => ({
    kind,
    root,
    key: uri.slice(root.length),
    settings,
  })
  const file = /^(?:file:(?:\/\/)?)?\/(?!\/)/.exec(uri)
  if (file) return split('directory', file[0], {})
  const s3 = /^(s3[an]?|gs):\/\/([\w.-]+)\//.exec(uri)
  if (s3) return split('s3', s3[0], { ...(s3[1] === 'gs' && GOOGLE), 'storage.s3.bucket.name': s3[2]! })
  const azure = /^(?:abfs|wasb)s?:\/\/([\w-]+)@(\w+)\.[\w.]+\//.exec(uri)
  if (azure)
    return split('azure', azure[0], {
      'storage.azure.container.name': azure[1]!,
      'storage.azure.account.name': azure[2]!,
    })
  throw new PermanentError(
    `${maskUrlPasswords(uri)} is not a supported location; use an absolute path, s3://BUCKET/PATH, gs://BUCKET/PATH or abfss://CONTAINER@ACCOUNT.dfs.core.windows.net/PATH`,
  )
}

/** Returns the location of the built-in catalog's warehouse with a scheme, and without a final slash. */
export function normalizeWarehouse(warehouse: string): string {
  // Some readers parse a location as a URL, and would then look for another file.
  if (/[?#%]|\/\.\.?(\/|$)/.test(warehouse))
    throw new PermanentError('the warehouse must not contain ?, #, % or a relative part')
  const { kind, root, key } = parseLocation(`${warehouse}/`)
  return `${kind === 'directory' ? 'file:///' : root}${key.replace(/\/+/g, '/')}`.replace(/\/+$/, '')
}
