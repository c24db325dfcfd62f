import { type Duration, toMs } from '../../duration.ts'
import { changelogOf, checkStoreOptions, type StoreOptions } from '../key-value-stores.ts'
import { ExpiringRows } from '../rows/expiring-rows.ts'
import { MemoryRows } from '../rows/memory-rows.ts'
import type { RowKey } from '../rows/rows.ts'
import { StoredRows } from '../rows/stored-rows.ts'
import type { ChangelogSpec, StoreBuilder, StoreHost } from '../store-builder.ts'
import { sessionEndOf, windowStartOf } from '../time-key.ts'
import {
  type AggregationWithHeaders,
  headersForm,
  plainForm,
  sessionHeadersForm,
  timestampedForm,
  type ValueAndTimestamp,
  type ValueForm,
  type ValueTimestampHeaders,
} from '../value-form.ts'
import { SerdeSessionStore, type SessionStore } from './session-store.ts'
import { SerdeWindowStore, type WindowStore, type WindowStoreParts } from './window-store.ts'

/** Options of a session store. */
export interface SessionStoreOptions<K, V> extends StoreOptions<K, V> {
  /** How long a session is retained after its end. */
  readonly retention: Duration
}

/** Options of a window store. */
export interface WindowStoreOptions<K, V> extends StoreOptions<K, V> {
  /** How long a window is retained after its start. */
  readonly retention: Duration
  /** The length of each window. */
  readonly size: Duration
  /** Keeps several entries for one key and timestamp instead of overwriting. Default: false. */
  readonly hasDuplicates?: boolean | undefined
}

/** Creates the builder of a window store, which holds an entry for each key and window start. */
export function windowStore<K, V>(name: string, options: WindowStoreOptions<K, V>): StoreBuilder<WindowStore<K, V>> {
  return windowBuilder(name, options, plainForm(options.value))
}

/** Creates the builder of a window store that keeps a timestamp with each value. */
export function timestampedWindowStore<K, V>(
  name: string,
  options: WindowStoreOptions<K, V>,
): StoreBuilder<WindowStore<K, ValueAndTimestamp<V>>> {
  return windowBuilder(name, options, timestampedForm(options.value))
}

/** Creates the builder of a window store that keeps a timestamp and headers with each value. */
export function timestampedWindowStoreWithHeaders<K, V>(
  name: string,
  options: WindowStoreOptions<K, V>,
): StoreBuilder<WindowStore<K, ValueTimestampHeaders<V>>> {
  return windowBuilder(name, options, headersForm(options.value))
}

/**
 * Creates the window store for one side of a stream join. Unlike other stores, it writes record headers to its
 * changelog.
 */
export function joinWindowStore<K, V>(
  name: string,
  options: WindowStoreOptions<K, V>,
): StoreBuilder<WindowStore<K, V>> {
  const toLogged: ValueForm<V>['toLogged'] = (value, { timestamp, headers }) => ({ value, timestamp, headers })
  const builder = windowBuilder(name, { ...options, hasDuplicates: true }, { ...plainForm(options.value), toLogged })
  return { ...builder, logsWindowTime: true }
}

/** Creates the builder of a session store, which holds an entry for each key and session. */
export function sessionStore<K, V>(name: string, options: SessionStoreOptions<K, V>): StoreBuilder<SessionStore<K, V>> {
  return sessionBuilder(name, options, plainForm(options.value))
}

/** Creates the builder of a session store that keeps headers with each value. */
export function sessionStoreWithHeaders<K, V>(
  name: string,
  options: SessionStoreOptions<K, V>,
): StoreBuilder<SessionStore<K, AggregationWithHeaders<V>>> {
  return sessionBuilder(name, options, sessionHeadersForm(options.value))
}

export function windowBuilder<K, V, E>(
  name: string,
  options: WindowStoreOptions<K, V>,
  form: ValueForm<E>,
  create = (parts: WindowStoreParts<K, E>) => new SerdeWindowStore(parts),
): StoreBuilder<SerdeWindowStore<K, E>> {
  checkStoreOptions(name, options, 'retention', 'size', 'hasDuplicates')
  const { key, isInMemory = false, hasDuplicates = false, size } = options
  const cleanupPolicy = hasDuplicates ? 'delete' : 'compact,delete'
  const { changelog, openRows } = expiring(name, options, windowStartOf, cleanupPolicy, form)
  const windowMs = toMs(size, `${name}: the size of a window`)
  return {
    name,
    changelog,
    timeOfKey: windowStartOf,
    queryable: { kind: 'window', hasTimestamps: form.name !== 'plain', key },
    build: (host) => create({ name, isPersistent: !isInMemory, ...openRows(host), key, form, windowMs, hasDuplicates }),
  }
}

export function sessionBuilder<K, V, E>(
  name: string,
  options: SessionStoreOptions<K, V>,
  form: ValueForm<E>,
): StoreBuilder<SerdeSessionStore<K, E>> {
  checkStoreOptions(name, options, 'retention')
  const { key, isInMemory = false } = options
  const { changelog, openRows } = expiring(name, options, sessionEndOf, 'compact,delete', form)
  return {
    name,
    changelog,
    timeOfKey: sessionEndOf,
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
    const times = new ExpiringRows({ retentionMs, timeOf, open, expiry: host.expiry })
    const rows = new StoredRows({
      name,
      rows: times,
      isLogged: changelog !== undefined,
      // As in Kafka, a store that keeps duplicates has no record cache: each duplicate has its own stored key, so the
      // cache would have nothing to merge.
      isCached: isCached && !hasDuplicates && host.cacheMaxBytes > 0,
      toLogged: form.toLogged,
      // As in Kafka, a deletion advances the store's stream time, except in persistent stores that keep duplicates.
      onDelete: hasDuplicates && !isInMemory ? undefined : (key) => times.advanceTo(timeOf(key)),
    })
    return { rows, times }
  }
  return { changelog, openRows }
}
