import {
  keyValueStore,
  type StoreBuilder,
  sessionStore,
  timestampedKeyValueStore,
  timestampedKeyValueStoreWithHeaders,
  timestampedWindowStore,
  versionedKeyValueStore,
  windowStore,
} from '@ottla/streams'
import { NotPlayed } from './recorded.ts'
import { serdeNamed } from './serdes.ts'

/** Creates a Processor API store from the name of Kafka's factory method. */
export function storeBuilderOf(store: Readonly<Record<string, unknown>>): StoreBuilder {
  const {
    name,
    kind,
    builder,
    key = 'string',
    value = 'string',
    caching,
    logging,
    windowMs,
    retentionMs,
    retainDuplicates,
  } = store
  const options = {
    key: serdeNamed(key)!,
    value: serdeNamed(value)!,
    isInMemory: String(kind).startsWith('inMemory'),
    maxEntries: kind === 'lruMap' ? Number(store.maxEntries ?? 2) : undefined,
    isCached: caching as boolean | undefined,
    logging: logging as boolean | undefined,
  }
  const retention = Number(retentionMs ?? 86_400_000)
  const windowed = { ...options, retention, size: Number(windowMs ?? 100), hasDuplicates: retainDuplicates === true }
  switch (builder) {
    case 'keyValue':
      return keyValueStore(String(name), options)
    case 'timestampedKeyValue':
      return timestampedKeyValueStore(String(name), options)
    case 'timestampedKeyValueWithHeaders':
      return timestampedKeyValueStoreWithHeaders(String(name), options)
    case 'window':
      return windowStore(String(name), windowed)
    case 'timestampedWindow':
      return timestampedWindowStore(String(name), windowed)
    case 'versionedKeyValue':
      return versionedKeyValueStore(String(name), { ...options, history: Number(store.historyMs) })
    case 'session':
      return sessionStore(String(name), { ...options, retention })
    default:
      throw new NotPlayed(`the store builder ${String(builder)}`)
  }
}
