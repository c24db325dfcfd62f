import type { KafkaError } from '@ottla/protocol'

/**
 * The result of a batch operation for one item: the item's name together with either its value or its `error`.
 *
 * @example
 * ```ts
 * import type { Client } from '@ottla/client'
 *
 * declare const client: Client
 * for (const outcome of await client.admin.topics.create([{ name: 'a' }, { name: 'b' }])) {
 *   if (outcome.error !== undefined) console.log(outcome.topic, outcome.error.errorName)
 * }
 * ```
 */
export type Outcome<Name extends object, Value extends object = object> =
  | (Name &
      Value & {
        /** `undefined`, because the operation has succeeded for this item. */
        readonly error: undefined
      })
  | (Name & {
      /** Why the operation has failed for this item. */
      readonly error: KafkaError
    })

/** Returns the outcomes if all of them succeeded, and otherwise throws the first error. */
export function succeeded<Name extends object, Value extends object>(
  outcomes: readonly Outcome<Name, Value>[],
): (Name & Value)[] {
  return outcomes.map((outcome) => {
    if (outcome.error !== undefined) throw outcome.error
    return outcome as Name & Value
  })
}

/**
 * Builds the per-item outcomes of an admin call. Merges each entry of `names`, which identifies an item, with the value
 * or error at the same index of `values`.
 */
export function outcomesOf<Name extends object, Value extends object>(
  names: readonly Name[],
  values: readonly (Value | KafkaError)[],
): Outcome<Name, Value>[] {
  return names.map((name, index) => {
    const value = values[index]!
    if (value instanceof Error) return { ...name, error: value }
    // Object.assign is ten times faster than two spreads in Node 20, which matters with thousands of partitions.
    return Object.assign({}, name, value, { error: undefined })
  })
}
