/** Finds repeated records within a time. The DSL's `deduplicate` and SQL share it, each with its own serdes. */
import type { Serde } from '@ottla/client'
import type { StoreBuilder } from '../state/store-builder.ts'
import type { SerdeWindowStore } from '../state/windows/window-store.ts'
import { type WindowStoreOptions, windowStore } from '../state/windows/window-stores.ts'

/** `overtaken` is a duplicate that is older than the record that has passed. */
export type DuplicateVerdict = 'first' | 'duplicate' | 'overtaken' | 'late'

/** Creates the store of the identities that have passed. */
export function seenStore<I, M>(
  name: string,
  withinMs: number,
  options: { readonly key: Serde<I>; readonly value: Serde<M> } & Pick<WindowStoreOptions<I, M>, 'isInMemory'>,
): StoreBuilder {
  // A record may be twice `withinMs` behind, and is then compared with those up to `withinMs` before it.
  return windowStore(name, { ...options, size: withinMs, retention: 3 * withinMs })
}

/**
 * Creates the test of a record. It is a duplicate if one that passed has the same identity, and a timestamp at most
 * `withinMs` away. With `renewOnDuplicate`, an earlier duplicate counts like one that passed. The store needs only its
 * keys, and gets `marker` as their value.
 */
export function rememberingWithin<I, M>(
  seen: SerdeWindowStore<I, M>,
  withinMs: number,
  marker: M,
  renewOnDuplicate = false,
): (identity: I, timestamp: number) => DuplicateVerdict {
  return (identity, timestamp) => {
    const [earlier] = seen.fetch(identity, Math.max(0, timestamp - withinMs), timestamp + withinMs)
    if (earlier !== undefined) {
      if (renewOnDuplicate && !seen.hasExpired(timestamp)) seen.put(identity, marker, timestamp)
      return earlier[0] > timestamp ? 'overtaken' : 'duplicate'
    }
    // The record that this one repeats may have been forgotten.
    if (seen.hasExpired(timestamp - withinMs)) return 'late'
    seen.put(identity, marker, timestamp)
    return 'first'
  }
}
