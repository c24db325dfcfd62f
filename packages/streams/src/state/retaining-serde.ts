import type { Serde } from '@ottla/client'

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
}
