import { type Duration, toMs } from '../duration.ts'
import { changelogOf, type StoreOptions } from './key-value-stores.ts'
import { ExpiringRows } from './rows/expiring-rows.ts'
import { MemoryRows } from './rows/memory-rows.ts'
import type { RowKey } from './rows/rows.ts'
import { StoredRows } from './rows/stored-rows.ts'
import { SerdeSessionStore, type SessionStore } from './session-store.ts'
import type { ChangelogSpec, StoreBuilder, StoreHost } from './store-builder.ts'
import { sessionEndOf, windowStartOf } from './time-key.ts'
import { plainForm, timestampedForm, type ValueAndTimestamp, type ValueForm } from './value-form.ts'
import { SerdeWindowStore, type WindowStore } from './window-store.ts'

export interface SessionStoreOptions<K, V> extends StoreOptions<K, V> {
  /** How long a session stays after its end. */
  readonly retention: Duration
}

export interface WindowStoreOptions<K, V> extends StoreOptions<K, V> {
  /** How long a window stays after its start. */
  readonly retention: Duration
  readonly size: Duration
  /** Keeps several entries of one key at one time. */
  readonly hasDuplicates?: boolean | undefined
}

/** Entries by key and start of a window. */
export function windowStore<K, V>(name: string, options: WindowStoreOptions<K, V>): StoreBuilder<WindowStore<K, V>> {
  return windowBuilder(name, options, plainForm(options.value))
}

/** Entries by key and start of a window, with the time of each. */
export function timestampedWindowStore<K, V>(
  name: string,
  options: WindowStoreOptions<K, V>,
): StoreBuilder<WindowStore<K, ValueAndTimestamp<V>>> {
  return windowBuilder(name, options, timestampedForm(options.value))
}

/** The records of one side of a stream join. Unlike other stores, it writes their headers to its changelog. */
export function joinWindowStore<K, V>(
  name: string,
  options: WindowStoreOptions<K, V>,
): StoreBuilder<WindowStore<K, V>> {
  const toLogged: ValueForm<V>['toLogged'] = (value, { timestamp, headers }) => ({ value, timestamp, headers })
  return windowBuilder(name, { ...options, hasDuplicates: true }, { ...plainForm(options.value), toLogged })
}

/** Entries by key, start and end of a session. */
export function sessionStore<K, V>(name: string, options: SessionStoreOptions<K, V>): StoreBuilder<SessionStore<K, V>> {
  return sessionBuilder(name, options, plainForm(options.value))
}

export function windowBuilder<K, V, E>(
  name: string,
  options: WindowStoreOptions<K, V>,
  form: ValueForm<E>,
): StoreBuilder<SerdeWindowStore<K, E>> {
  const { key, isInMemory = false, hasDuplicates = false, size } = options
  const cleanupPolicy = hasDuplicates ? 'delete' : 'compact,delete'
  const { changelog, openRows } = expiring(name, options, windowStartOf, cleanupPolicy, form)
  const windowMs = toMs(size, `${name}: the size of a window`)
  return {
    name,
    changelog,
    queryable: { kind: 'window', hasTimestamps: form.name !== 'plain', key },
    build: (host) => {
      return new SerdeWindowStore({
        name,
        isPersistent: !isInMemory,
        ...openRows(host),
        key,
        form,
        windowMs,
        hasDuplicates,
      })
    },
  }
}

export function sessionBuilder<K, V, E>(
  name: string,
  options: SessionStoreOptions<K, V>,
  form: ValueForm<E>,
): StoreBuilder<SerdeSessionStore<K, E>> {
  const { key, isInMemory = false } = options
  const { changelog, openRows } = expiring(name, options, sessionEndOf, 'compact,delete', form)
  return {
    name,
    changelog,
    queryable: { kind: 'session', hasTimestamps: false, key },
    build: (host) => new SerdeSessionStore({ name, isPersistent: !isInMemory, ...openRows(host), key, form }),
  }
}

function expiring<K, V, E>(
  name: string,
  { retention, isInMemory, isCached = false, logging, hasDuplicates }: Omit<WindowStoreOptions<K, V>, 'size'>,
  timeOf: (key: RowKey) => number,
  cleanupPolicy: ChangelogSpec['cleanupPolicy'],
  form: ValueForm<E>,
): { changelog: ChangelogSpec | undefined; openRows: (host: StoreHost) => { rows: StoredRows; times: ExpiringRows } } {
  const retentionMs = toMs(retention, `${name}: its retention`)
  const changelog = changelogOf(logging, { cleanupPolicy, retentionMs })
  const openRows = (host: StoreHost) => {
    const open = (part: string) => (isInMemory ? new MemoryRows() : host.persistentRows(`${name}/${form.name}/${part}`))
    const times = new ExpiringRows({ retentionMs, timeOf, open })
    const rows = new StoredRows({
      name,
      rows: times,
      isLogged: changelog !== undefined,
      // As in Kafka: a cache would have no changes to merge, because every duplicate has a key of its own.
      isCached: isCached && !hasDuplicates && host.cacheMaxBytes > 0,
      toLogged: form.toLogged,
      // As in Kafka, a deletion advances the time of the store. Stores on disk that keep duplicates ignore deletions.
      onDelete: hasDuplicates && !isInMemory ? undefined : (key) => times.advanceTo(timeOf(key)),
    })
    return { rows, times }
  }
  return { changelog, openRows }
}
