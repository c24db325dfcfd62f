import { copyData } from './copy-data.ts'
import { jsonLossListeners, stringifyChecked } from './json-loss.ts'
import type { Serde } from './serde.ts'

const decoder = new TextDecoder()
/** Up to this length, V8 copies concatenated strings into one, and that is faster than a call to the native decoder. */
const SHORT_BYTES_MAX = 12

function decode(bytes: Uint8Array): string {
  return (bytes.length <= SHORT_BYTES_MAX ? decodeAscii(bytes) : undefined) ?? decoder.decode(bytes)
}

/** Returns `undefined` if a byte is not ASCII. */
function decodeAscii(bytes: Uint8Array): string | undefined {
  const { length } = bytes
  let text = ''
  let bits = 0
  let at = 0
  for (; at + 4 <= length; at += 4) {
    bits |= bytes[at]! | bytes[at + 1]! | bytes[at + 2]! | bytes[at + 3]!
    text += String.fromCharCode(bytes[at]!, bytes[at + 1]!, bytes[at + 2]!, bytes[at + 3]!)
  }
  for (; at < length; at += 1) {
    bits |= bytes[at]!
    text += String.fromCharCode(bytes[at]!)
  }
  return bits < 0x80 ? text : undefined
}

/** A serde for UTF-8 strings, compatible with Kafka's StringSerializer. Reading drops a leading byte order mark. */
export function string(): Serde<string> {
  return {
    serialize: (value) => value,
    deserialize: decode,
    isImmediate: true,
  }
}

/**
 * A serde for JSON. `T` is only a compile-time type: values are not validated against it. With `strict`, writing rejects
 * a value that JSON cannot hold, such as `NaN` or a `Map`, which would otherwise become `null` or `{}`.
 */
export function json<T>({ strict = false }: { readonly strict?: boolean } = {}): Serde<T> {
  const report = (problem: string) => {
    if (strict) throw new TypeError(problem)
    for (const listener of jsonLossListeners) listener(problem)
  }
  return {
    serialize: (value) => {
      const text = strict || jsonLossListeners.size > 0 ? stringifyChecked(value, report) : JSON.stringify(value)
      if (text === undefined) throw new TypeError(`a ${typeof value} cannot be serialized as JSON`)
      return text
    },
    deserialize: (bytes) => JSON.parse(decoder.decode(bytes)) as T,
    copyValue: copyData,
    isImmediate: true,
  }
}
