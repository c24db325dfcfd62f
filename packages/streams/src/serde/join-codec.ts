import type { Serde, SerdeContext } from '@ottla/client'
import { inOrder, type MaybePromise, whenReady } from '../maybe-promise.ts'
import { prefixedSchemaIdOf, serializeNow } from '../serde-calls.ts'
import { withCurrentHeaders, withoutSchemaIds } from '../state/record-context.ts'
import type { RecordContext } from '../state/state-store.ts'
import { murmur3 } from './murmur3.ts'

export interface JoinSerdes<K, V, F, R> {
  readonly key: Serde<K>
  readonly value: Serde<V>
  readonly foreignKey: Serde<F>
  readonly other: Serde<R>
}

/** The internal topics of a foreign-key join, without the application id. */
export interface JoinTopics {
  readonly registrations: string
  readonly responses: string
}

/**
 * Wraps the key serde for the response topic of a foreign-key join. The left side of the join serialized these keys
 * without headers, under the schema registry subject of its subscriptions. They are deserialized the same way, because
 * a schema id in the headers of a response belongs to another record.
 */
export function responseKeySerde<K>(key: Serde<K>, registrations: string, responses: string): Serde<K> {
  if (key.prepare === undefined) return key
  return {
    serialize: (value, context, headers) => key.serialize(value, context, headers),
    deserialize: (bytes, context, headers) => {
      const topic = `${context.topic.slice(0, -responses.length)}${registrations}-pk`
      return key.deserialize(bytes, { ...context, topic }, key.usesHeaders ? withoutSchemaIds(headers) : [])
    },
  }
}

const roles = ['key', 'value', 'foreignKey', 'other'] as const

/** Serializes the parts of a foreign-key join's messages. Each part has its own topic name, and so its own subject. */
export class JoinCodec<K, V, F, R> {
  isPrepared = false
  /** True once rows were hashed with two schemas. A serde that follows the registry can switch when any task starts. */
  hasSwitchedSchema = false
  #schemaId: number | undefined
  readonly #serdes: JoinSerdes<K, V, F, R>
  readonly #contexts: Record<(typeof roles)[number], SerdeContext>

  constructor(
    serdes: JoinSerdes<K, V, F, R>,
    applicationId: string,
    { registrations, responses }: JoinTopics,
    current: () => RecordContext,
  ) {
    this.#serdes = {
      key: withCurrentHeaders(serdes.key, current),
      // This serde only computes hashes, which must be the same whichever record causes a response.
      value: serdes.value,
      foreignKey: withCurrentHeaders(serdes.foreignKey, current),
      other: withCurrentHeaders(serdes.other, current),
    }
    this.#contexts = {
      key: { topic: `${applicationId}-${registrations}-pk`, part: 'key' },
      value: { topic: `${applicationId}-${registrations}-vh`, part: 'value' },
      foreignKey: { topic: `${applicationId}-${registrations}-fk`, part: 'key' },
      other: { topic: `${applicationId}-${responses}`, part: 'value' },
    }
  }

  prepare(): MaybePromise<void> {
    const prepared = inOrder(roles, (role) => this.#serdes[role].prepare?.(this.#contexts[role]))
    return whenReady(prepared, () => {
      this.isPrepared = true
    })
  }

  keyBytes(key: K): Uint8Array {
    return serializeNow(this.#serdes.key, key, this.#contexts.key)!
  }

  hashOf(value: V | null): Uint8Array | null {
    if (value === null) return null
    const bytes = serializeNow(this.#serdes.value, value, this.#contexts.value)!
    const id = this.#serdes.value.prepare && prefixedSchemaIdOf(bytes)
    this.#schemaId ??= id
    this.hasSwitchedSchema ||= id !== this.#schemaId
    return murmur3(bytes)
  }

  foreignKeyBytes(key: F): Uint8Array {
    return serializeNow(this.#serdes.foreignKey, key, this.#contexts.foreignKey)!
  }

  isSameKey(a: F, b: F | null): boolean {
    return b !== null && Buffer.compare(this.foreignKeyBytes(a), this.foreignKeyBytes(b)) === 0
  }

  otherBytes(value: R): Uint8Array {
    return serializeNow(this.#serdes.other, value, this.#contexts.other)!
  }

  readOther(bytes: Uint8Array | null): MaybePromise<R | null> {
    return bytes === null ? null : this.#serdes.other.deserialize(bytes, this.#contexts.other, [])
  }
}
