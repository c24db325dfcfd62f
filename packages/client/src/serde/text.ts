import type { Serde } from './serde.ts'

const decoder = new TextDecoder()

/** A serde for UTF-8 strings, compatible with Kafka's StringSerializer. */
export function string(): Serde<string> {
  return {
    serialize: (value) => value,
    deserialize: (bytes) => decoder.decode(bytes),
    isImmediate: true,
  }
}

/** A serde for JSON. `T` is only a compile-time type: values are not validated against it. */
export function json<T>(): Serde<T> {
  return {
    serialize: (value) => {
      const text = JSON.stringify(value) as string | undefined
      if (text === undefined) throw new TypeError(`a ${typeof value} cannot be serialized as JSON`)
      return text
    },
    deserialize: (bytes) => JSON.parse(decoder.decode(bytes)) as T,
    isImmediate: true,
  }
}
