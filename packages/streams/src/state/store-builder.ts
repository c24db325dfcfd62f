import type { Serde } from '@ottla/client'
import type { RowTable } from './rows/rows.ts'
import type { StateStore } from './state-store.ts'

/** What the topic is made with that a store writes its changes to. */
export interface ChangelogSpec {
  readonly cleanupPolicy: 'compact' | 'delete' | 'compact,delete'
  /** How long the store keeps its entries, where it forgets them by time. */
  readonly retentionMs?: number
  /** How far back a versioned store can be asked. */
  readonly historyMs?: number
  /** Settings of the program's own. */
  readonly config: Readonly<Record<string, string>>
}

export interface QueryableSpec {
  readonly kind: 'keyValue' | 'window' | 'session' | 'versioned'
  readonly hasTimestamps: boolean
  readonly key: Serde<unknown>
}

/** Where the stores of a task keep what shall outlive the process. */
export interface StoreHost {
  /** What all caches of a task may hold together; 0 for none. */
  readonly cacheMaxBytes: number
  /** Opens a table on disk. Its name is that of the store, or `STORE/PART`. */
  persistentRows(table: string): RowTable
}

/** Makes a store for each task that has a step connected to it. */
export interface StoreBuilder<S extends StateStore = StateStore> {
  readonly name: string
  /** Undefined where the store keeps no changelog. */
  readonly changelog: ChangelogSpec | undefined
  /** What interactive queries must know even on an instance that has no partition of the store. */
  readonly queryable?: QueryableSpec | undefined
  build(host: StoreHost): S
}
