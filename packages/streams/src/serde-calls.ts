import type { Serde, SerdeContext } from '@ottla/client'
import { bufferOf } from '@ottla/platform'
import type { RecordHeader } from '@ottla/protocol/record'
import { StreamsError } from './errors.ts'
import { inOrder, isPromise, type MaybePromise, whenReady } from './maybe-promise.ts'

export function toBytes(data: Uint8Array | string): Uint8Array {
  return typeof data === 'string' ? Buffer.from(data) : data
}

/**
 * The one place where Streams takes a serializer's result. Types cannot check it: a number that falls back to the default
 * string serde compiles, and would corrupt the buffers into which it is copied.
 */
export function callSerializer<T>(
  serde: Serde<T>,
  value: T,
  context: SerdeContext,
  headers: RecordHeader[],
): MaybePromise<Uint8Array | string | null> {
  const data = serde.serialize(value, context, headers)
  return isPromise(data) ? data.then((later) => checkData(later, context)) : checkData(data, context)
}

function checkData(data: unknown, { topic, part }: SerdeContext): Uint8Array | string | null {
  // Jest runs code in a context with its own `Uint8Array`.
  if (typeof data === 'string' || data === null || ArrayBuffer.isView(data)) return data as Uint8Array | string | null
  throw new StreamsError(
    'serde',
    `the serde for the ${part}s of ${topic} returned a value of the type ${typeof data}, not a string or bytes: give this step a serde for the type of its ${part}s`,
  )
}

/** Serializes a value where a promise cannot be awaited, and throws if the serde returns one. Null stays null. */
export function serializeNow<T>(
  serde: Serde<T>,
  value: T,
  context: SerdeContext,
  headers: RecordHeader[] = [],
): Uint8Array | null {
  if (value === null || value === undefined) return null
  const data = callSerializer(serde, value, context, headers)
  if (isPromise(data)) throw asyncSerdeError(data, context)
  return data === null ? null : toBytes(data)
}

export function deserializeNow<T>(
  serde: Serde<T>,
  bytes: Uint8Array,
  context: SerdeContext,
  headers: readonly RecordHeader[] = [],
): T {
  const value = serde.deserialize(bytes, context, headers)
  if (isPromise(value)) throw asyncSerdeError(value, context)
  return value
}

/** Like `serializeNow`, but allows an asynchronous serde. */
export function serialize<T>(
  serde: Serde<T>,
  value: T | null,
  context: SerdeContext,
  headers: RecordHeader[],
): MaybePromise<Uint8Array | null> {
  if (value === null || value === undefined) return null
  return whenReady(callSerializer(serde, value, context, headers), toBytesOrNull)
}

function toBytesOrNull(data: Uint8Array | string | null): Uint8Array | null {
  return data === null ? null : toBytes(data)
}

/** Lets the serdes of a store load their schemas, so that later calls are synchronous. */
export function prepareSerdes(
  topic: string,
  key: Serde<unknown>,
  ...values: readonly Serde<unknown>[]
): MaybePromise<void> {
  return whenReady(key.prepare?.({ topic, part: 'key' }), () =>
    inOrder(values, (value) => value.prepare?.({ topic, part: 'value' })),
  )
}

/** Returns the properties that a wrapping serde inherits from the inner serde. */
export function traitsOf(inner: Serde<unknown>): Pick<Serde<unknown>, 'isImmediate' | 'usesHeaders' | 'prepare'> {
  return {
    ...(inner.isImmediate && { isImmediate: true }),
    ...(inner.usesHeaders && { usesHeaders: true }),
    prepare: (context) => inner.prepare?.(context),
  }
}

export function asyncSerdeError(promise: Promise<unknown>, { topic, part }: SerdeContext): StreamsError {
  // The caller gets the error that is thrown below. Ignore a later rejection of the serde's promise, so that it is not
  // reported as unhandled.
  promise.catch(() => {})
  return new StreamsError(
    'serde',
    `the serde for the ${part}s of ${topic} returned a promise, which a store cannot wait for`,
  )
}

/** Returns the schema id that a registry serde has put in front of its data. */
export function prefixedSchemaIdOf(bytes: Uint8Array): number | undefined {
  return bytes[0] === 0 && bytes.length >= 5 ? bufferOf(bytes).readInt32BE(1) : undefined
}
