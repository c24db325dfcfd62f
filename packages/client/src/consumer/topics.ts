import { ClientError } from '../errors.ts'
import type { Deserializer, Topic } from '../serde/index.ts'
import type { ConsumedRecord } from './records/consumed-record.ts'

// biome-ignore lint/suspicious/noExplicitAny: the key and value types are inferred from each topic
type AnyTopic = Topic<any, any>

/** What a consumer subscribes to: typed topics, topic names and patterns. */
export type TopicSelection = string | AnyTopic | RegExp | readonly (string | AnyTopic | RegExp)[]

type RecordOfOne<One, K, V> =
  One extends Topic<infer TopicKey, infer TopicValue> ? ConsumedRecord<TopicKey, TopicValue> : ConsumedRecord<K, V>

/**
 * The type of the records that a consumer gets for a `TopicSelection`. Topics given by name or pattern take their types
 * from the `key` and `value` options. With several typed topics, comparing `topic` narrows the key and value.
 */
export type RecordOf<Selection, K, V> = Selection extends readonly [AnyTopic, AnyTopic, ...AnyTopic[]]
  ? NamedRecordOf<Selection[number]>
  : Selection extends readonly (infer One)[]
    ? RecordOfOne<One, K, V>
    : RecordOfOne<Selection, K, V>

type NamedRecordOf<One> =
  One extends Topic<infer K, infer V, infer Name> ? ConsumedRecord<K, V> & { readonly topic: Name } : never

/** A record that may come from a retry topic. Its key and value types therefore cannot be narrowed by `topic`. */
export type RetriedRecord<R> = R extends ConsumedRecord<infer K, infer V> ? ConsumedRecord<K, V> : never

export interface TopicDeserializers {
  readonly key: Deserializer<unknown>
  readonly value: Deserializer<unknown>
}

/** Splits a `TopicSelection` into its topic names or pattern, and the deserializers of its typed topics. */
export function readSelection(selection: TopicSelection): {
  readonly wanted: readonly string[] | RegExp
  readonly deserializers: ReadonlyMap<string, TopicDeserializers>
} {
  const all = (Array.isArray(selection) ? selection : [selection]) as readonly (string | AnyTopic | RegExp)[]
  const patterns = all.filter((one) => one instanceof RegExp)
  const list = all.filter((one): one is string | AnyTopic => !(one instanceof RegExp))
  const names = list.map((one) => (typeof one === 'string' ? one : one.name))
  return {
    wanted: patterns.length === 0 ? names : joinPatterns(patterns, names),
    deserializers: new Map(list.flatMap((one) => (typeof one === 'string' ? [] : [[one.name, one] as const]))),
  }
}

/** Returns one pattern for all of these, because a group member can have only one. */
export function joinPatterns(patterns: readonly RegExp[], names: readonly string[]): RegExp {
  const flags = new Set(patterns.map((one) => one.flags.replace(/[gy]/g, '')))
  if (flags.size > 1)
    throw new ClientError('invalid-argument', `the patterns ${patterns.join(', ')} must have the same flags`)
  const quoted = names.length === 0 ? [] : [`^(?:${names.map((name) => name.replaceAll('.', '\\.')).join('|')})$`]
  return new RegExp([...patterns.map(({ source }) => source), ...quoted].join('|'), [...flags][0])
}
