import { bufferOf } from '@ottla/platform'
import type { DefaultsTables } from '@ottla/platform/internal/defaults'
import { applyDefaults } from '../config/other-defaults.ts'
import { describeMisspeltOptions } from '../config/unknown-options.ts'
import { copyData } from './copy-data.ts'
import { jsonLossListeners, stringifyChecked } from './json-loss.ts'
import { createRoundingCheck } from './lost-digits.ts'
import type { Serde } from './serde.ts'
import type { StandardSchema, ValidatedSerde } from './validation/standard-schema.ts'
import { withValidator } from './validation/validated-serde.ts'

const decoder = new TextDecoder()
/** Up to this length, V8 copies concatenated strings into one, and that is faster than a call to the native decoder. */
const SHORT_BYTES_MAX = 12
const BYTE_ORDER_MARK_START = 0xef

function decode(bytes: Uint8Array): string {
  return (bytes.length <= SHORT_BYTES_MAX ? decodeAscii(bytes, 0, bytes.length) : undefined) ?? decoder.decode(bytes)
}

/** Returns `undefined` if a byte is not ASCII. */
function decodeAscii(bytes: Uint8Array, start: number, end: number): string | undefined {
  let text = ''
  let bits = 0
  let at = start
  for (; at + 4 <= end; at += 4) {
    bits |= bytes[at]! | bytes[at + 1]! | bytes[at + 2]! | bytes[at + 3]!
    text += String.fromCharCode(bytes[at]!, bytes[at + 1]!, bytes[at + 2]!, bytes[at + 3]!)
  }
  for (; at < end; at += 1) {
    bits |= bytes[at]!
    text += String.fromCharCode(bytes[at]!)
  }
  return bits < 0x80 ? text : undefined
}

const batchBuffers = new WeakMap<Uint8Array, Buffer>()

/** Reads a range of a batch without creating a view of it. Returns `undefined` for a string that it leaves to `decode`. */
function decodeAt(bytes: Uint8Array, start: number, end: number): string | undefined {
  if (end - start <= SHORT_BYTES_MAX) return decodeAscii(bytes, start, end)
  if (bytes[start] === BYTE_ORDER_MARK_START) return undefined
  let buffer = batchBuffers.get(bytes)
  if (buffer === undefined) {
    buffer = bufferOf(bytes)
    batchBuffers.set(bytes, buffer)
  }
  return buffer.toString(undefined, start, end)
}

/** Returns a faster way to read from a batch if the serde reads as `string()` does. A copy of that may have its own `deserialize`. */
export function findStringReader(serde: Pick<Serde<unknown>, 'deserialize'>): typeof decodeAt | undefined {
  return serde.deserialize === decode ? decodeAt : undefined
}

/** A serde for UTF-8 strings, compatible with Kafka's StringSerializer. Reading drops a leading byte order mark. */
export function string(): Serde<string> {
  return {
    serialize: (value) => value,
    deserialize: decode,
    isImmediate: true,
  }
}

/** The options of `json`. */
export interface JsonOptions {
  /**
   * Whether writing rejects a value that JSON cannot hold, such as `NaN` or a `Map`, which would otherwise become `null` or
   * `{}`. It is on if the serde or the producer's client has the safe defaults.
   */
  readonly strict?: boolean
  /** The table of default values. */
  readonly defaults?: 'compatible' | 'safe-v1' | 'safe-v2' | undefined
}

export const jsonDefaults: DefaultsTables = {
  'safe-v1': { strict: { value: true, risk: '`NaN` is written as `null`, and a `Map` as `{}`.' } },
}

/**
 * A serde for JSON that runs a validator, such as one of zod, Valibot or ArkType, when it writes and when it reads.
 * Undeclared properties are not written, and dates are read as dates. It is always strict.
 *
 * @example
 * ```ts
 * import { json, topic } from '@ottla/client'
 * import { z } from 'zod'
 *
 * const Order = z.object({ total: z.number().positive(), placedAt: z.date() })
 * export const orders = topic('orders', { value: json({ schema: Order }) })
 * ```
 */
export function json<Input, Output = Input>(
  options: Omit<JsonOptions, 'strict'> & {
    /** A validator, such as a zod schema, that checks each value and determines its type. */
    readonly schema: StandardSchema<Input, Output>
  },
): ValidatedSerde<Input, Output>
/** A serde for JSON. `T` is only a compile-time type: values are not validated against it. */
export function json<T>(options?: JsonOptions): Serde<T>
export function json(options: JsonOptions & { readonly schema?: StandardSchema } = {}): Serde<unknown> {
  const { strict, schema } = applyDefaults(jsonDefaults, options.defaults, options)
  const problem =
    '~standard' in Object(options)
      ? 'json takes options: write json({ schema })'
      : describeMisspeltOptions('json', options, ['strict', 'schema', 'defaults'])
  if (problem !== undefined) process.emitWarning(problem, { code: 'OTTLA_UNKNOWN_OPTION' })
  if (schema === undefined) return createJson(strict)
  if (strict === false) throw new TypeError('json is always strict with a schema: remove strict')
  return withValidator(schema, createJson(false))
}

function rejectLoss(problem: string): never {
  throw new TypeError(problem)
}

function reportLoss(problem: string): void {
  for (const listener of jsonLossListeners) listener(problem)
}

function createJson<T>(strict: boolean | undefined): Serde<T> {
  const checkRounding = createRoundingCheck()
  return {
    serialize: (value, context) => {
      const isStrict = strict ?? context?.strictJson
      const text =
        isStrict || jsonLossListeners.size > 0
          ? stringifyChecked(value, isStrict ? rejectLoss : reportLoss)
          : JSON.stringify(value)
      if (text === undefined) throw new TypeError(`a ${typeof value} cannot be serialized as JSON`)
      return text
    },
    deserialize: (bytes, context) => {
      const value = JSON.parse(decoder.decode(bytes)) as T
      checkRounding(bytes, 0, context)
      return value
    },
    copyValue: copyData,
    isImmediate: true,
  }
}
