import { describeMisspeltOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'
import { bytes } from './bytes.ts'
import type { Serde } from './serde.ts'
import type { ValidatedSerde } from './validation/standard-schema.ts'

/**
 * A topic name with the serdes of its keys and values. Producers and consumers take their types from it. `_Name` only
 * types the `topic` of consumed records. No member uses it, so that topics with different names stay interchangeable.
 * `_Input` likewise types the values of `send`, if a validator has defaults or transforms.
 */
export interface Topic<K = Uint8Array, V = Uint8Array, _Name extends string = string, _Input = never> {
  /** The name of the topic. */
  readonly name: string
  /** The serde of the keys. */
  readonly key: Serde<K>
  /** The serde of the values. */
  readonly value: Serde<V>
}

/** The serdes of a topic's keys and values. Each defaults to raw bytes. */
export interface TopicSerdes<K, V> {
  /** The serde of the keys. Default: `bytes()`. */
  readonly key?: Serde<K>
  /** The serde of the values. Default: `bytes()`. */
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
export function topic<K = Uint8Array, V = Uint8Array, Name extends string = string, Input = V>(
  name: Name,
  serdes: {
    /** The serde of the keys. Default: `bytes()`. */
    readonly key?: Serde<K>
    /** The serde of the values, with its validator. */
    readonly value: ValidatedSerde<Input, V>
  },
): Topic<K, V, Name, Input>
/** Declares a typed topic whose producers and consumers have the same type of values. */
export function topic<K = Uint8Array, V = Uint8Array, Name extends string = string>(
  name: Name,
  serdes?: TopicSerdes<K, V>,
): Topic<K, V, Name>
export function topic<K, V, Name extends string>(name: Name, serdes: TopicSerdes<K, V> = {}): Topic<K, V, Name> {
  const problem = describeMistake(`topic ${name}`, serdes)
  if (problem !== undefined) throw new ClientError('invalid-argument', problem)
  return {
    name,
    key: serdes.key ?? (bytes() as unknown as Serde<K>),
    value: serdes.value ?? (bytes() as unknown as Serde<V>),
  }
}

/** Without types, these mistakes would deliver raw bytes, or make every record look undecodable. */
function describeMistake<K, V>(owner: string, serdes: TopicSerdes<K, V>): string | undefined {
  const isSerde = (given: unknown) => 'serialize' in Object(given) || 'deserialize' in Object(given)
  const parts = ['key', 'value'] as const
  if (isSerde(serdes)) return `${owner} takes { key, value }, not a serde, as in { value: json() }`
  const uncalled = parts.find((part) => typeof serdes[part] === 'function' && !isSerde(serdes[part]))
  if (uncalled !== undefined) return `the ${uncalled} of ${owner} is a function, not a serde: call it, as in json()`
  return describeMisspeltOptions(owner, serdes, parts)
}
