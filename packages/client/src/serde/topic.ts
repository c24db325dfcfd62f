import { bytes } from './bytes.ts'
import type { Serde } from './serde.ts'

/**
 * A topic name with the serdes of its keys and values. Producers and consumers take their types from it. `_Name` only
 * types the `topic` of consumed records. No member uses it, so that topics with different names stay interchangeable.
 */
export interface Topic<K = Uint8Array, V = Uint8Array, _Name extends string = string> {
  readonly name: string
  readonly key: Serde<K>
  readonly value: Serde<V>
}

/** The serdes of a topic's keys and values. Each defaults to raw bytes. */
export interface TopicSerdes<K, V> {
  readonly key?: Serde<K>
  readonly value?: Serde<V>
}

/**
 * Declares a typed topic. The key and value default to raw bytes. This does not create the topic on the cluster.
 *
 * @example
 * ```ts
 * import { json, string, topic } from '@ottla/client'
 *
 * interface Order {
 *   readonly total: number
 * }
 * export const orders = topic('orders', { key: string(), value: json<Order>() })
 * ```
 */
export function topic<K = Uint8Array, V = Uint8Array, Name extends string = string>(
  name: Name,
  serdes: TopicSerdes<K, V> = {},
): Topic<K, V, Name> {
  return {
    name,
    key: serdes.key ?? (bytes() as unknown as Serde<K>),
    value: serdes.value ?? (bytes() as unknown as Serde<V>),
  }
}
