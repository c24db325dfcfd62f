import { maskUrlPasswords } from '@ottla/platform'
import { RemoteStorageError } from '../errors.ts'

export const URL_SETTING = 'remote.log.storage.url'

export type StoreKind = 'directory' | 's3' | 'azure'

/** A storage URL, expressed as the settings that it stands for. */
export interface StorageUrl {
  readonly kind: StoreKind
  readonly prefix: string
  readonly settings: Readonly<Record<string, string>>
}

interface Scheme {
  readonly kind: StoreKind
  readonly hostSetting: string
  /** The setting that each query parameter stands for. */
  readonly parameters: Readonly<Record<string, string>>
  readonly defaults?: Readonly<Record<string, string>>
}

const s3: Scheme = {
  kind: 's3',
  hostSetting: 'storage.s3.bucket.name',
  parameters: { endpoint: 'storage.s3.endpoint.url', region: 'storage.s3.region' },
}

const schemes = new Map<string, Scheme>([
  ['s3:', s3],
  [
    'gs:',
    { ...s3, defaults: { 'storage.s3.endpoint.url': 'https://storage.googleapis.com', 'storage.s3.region': 'auto' } },
  ],
  [
    'azure:',
    {
      kind: 'azure',
      hostSetting: 'storage.azure.container.name',
      parameters: { account: 'storage.azure.account.name', endpoint: 'storage.azure.endpoint.url' },
    },
  ],
])

/** Parses `remote.log.storage.url`. `isSet` reports whether a setting is configured, and then the scheme's default is left out. */
export function parseStorageUrl(text: string, isSet: (name: string) => boolean): StorageUrl {
  // The query is left out of messages, because a user may have put a secret there.
  const invalid = (problem: string) =>
    new RemoteStorageError('settings', `${URL_SETTING}=${maskUrlPasswords(text.split('?')[0]!)}: ${problem}`)
  if (!/^[a-z][a-z\d+.-]+:/i.test(text)) return { kind: 'directory', prefix: '', settings: { 'storage.root': text } }
  let url: URL
  let path: string
  try {
    url = new URL(text)
    path = decodeURIComponent(url.pathname)
  } catch {
    throw invalid('this is not a valid URL')
  }
  if (url.protocol === 'file:') {
    if (url.host !== '' || url.search !== '' || url.hash !== '') throw invalid('expected file:///absolute/path')
    return { kind: 'directory', prefix: '', settings: { 'storage.root': path } }
  }
  const scheme = schemes.get(url.protocol)
  if (scheme === undefined)
    throw invalid('expected s3://bucket/prefix, gs://bucket/prefix, azure://container/prefix or a directory')
  if (url.username !== '' || url.password !== '')
    throw invalid('credentials belong in the environment or in rsm.config.storage.*')
  if (url.hostname === '' || url.port !== '' || url.hash !== '') {
    throw invalid(`expected ${url.protocol}//bucket/prefix, and ?endpoint=http://host:port for another server`)
  }
  const settings = Object.fromEntries(Object.entries(scheme.defaults ?? {}).filter(([name]) => !isSet(name)))
  settings[scheme.hostSetting] = url.hostname
  for (const [parameter, value] of url.searchParams) {
    if (!Object.hasOwn(scheme.parameters, parameter)) {
      throw invalid(`unknown parameter ${parameter}; expected ${Object.keys(scheme.parameters).join(' or ')}`)
    }
    settings[scheme.parameters[parameter]!] = value
  }
  const prefix = path
    .split('/')
    .filter((part) => part !== '')
    .map((part) => `${part}/`)
    .join('')
  return { kind: scheme.kind, prefix, settings }
}
