import type { Serde } from '@ottla/client'
import { traitsOf } from '../serde-calls.ts'

/**
 * A serde whose objects a store may keep, which saves serializing a key twice for one record, and an aggregate on
 * each of its updates.
 */
export interface RetainingSerde<T> extends Serde<T> {
  /**
   * Returns whether a store may keep this object in place of its bytes. Return true only if nobody will change the
   * object and serializing it cannot fail. A value must also be small, because the record cache does not measure it.
   */
  canRetain?(value: T): boolean
  /** Returns a number that stands for a key, if there is one. Keys with the same number must have the same bytes. */
  numberOf?(key: T): number | undefined
  /** True if nobody changes a deserialized object, so that a join may use it for several matches. */
  readonly isImmutable?: boolean
  /** Estimates the heap bytes of a deserialized object. With `isImmutable`, it lets a table keep its values for joins. */
  sizeOf?(value: T): number
}

/** Returns a serde that works like `inner`, and lets stores keep the objects for which `canRetain` returns true. */
export function retainingSerde<T>(inner: Serde<T>, canRetain: (value: T) => boolean): RetainingSerde<T> {
  return {
    ...traitsOf(inner),
    serialize: inner.serialize.bind(inner),
    deserialize: inner.deserialize.bind(inner),
    canRetain,
  }
}
