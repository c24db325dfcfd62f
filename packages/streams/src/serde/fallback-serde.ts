import { isDeepStrictEqual } from 'node:util'
import { isTransientFailure, type Serde, type SerdeContext } from '@ottla/client'
import type { RecordHeader } from '@ottla/protocol/record'
import { StreamsError } from '../errors.ts'
import { isPromise, type MaybePromise, whenReady } from '../maybe-promise.ts'
import { serialize } from '../serde-calls.ts'

const MARK: RecordHeader = { key: 'ottla.input-serde', value: null }
const isMark = ({ key }: RecordHeader) => key === MARK.key

/**
 * The serde of a repartition that the optimizer has moved in front of a join with a global table. Kafka Streams and
 * earlier releases write the join's input with the serde of its result, so that serde stays in use for each value that
 * it preserves. Other values are written with the input's `declared` serde or else the default one, and marked
 * with a header.
 */
export function fallbackSerde(
  result: Serde<unknown>,
  declared: Serde<unknown> | undefined,
  standard: Serde<unknown> | undefined,
): Serde<unknown> {
  if (result === declared) return result
  const input = declared ?? standard ?? result
  // The two schemas would be incompatible under one subject.
  const inputContext = (context: SerdeContext) => ({ ...context, topic: `${context.topic}-input` })
  const needsInput = (value: unknown, context: SerdeContext, headers: RecordHeader[]) =>
    whenReady(readBack(result, value, context, [...headers]), (byResult) => {
      if (isDeepStrictEqual(byResult, value)) return false
      const read = input === result ? byResult : readBack(input, value, inputContext(context), [...headers])
      return whenReady(read, (byInput) => {
        if (isDeepStrictEqual(byInput, value)) return true
        if (hasSameData(byResult, value)) return false
        if (declared !== undefined || hasSameData(byInput, value)) return true
        throw new StreamsError(
          'serde',
          'merge.repartition.topics has moved this repartition in front of a join with a global table, and no serde preserves the input of that join: pass a `value` serde to the step that creates the input',
        )
      })
    })
  return {
    serialize(value, context, headers) {
      return whenReady(needsInput(value, context, headers), (isNeeded) => {
        if (!isNeeded) return result.serialize(value, context, headers)
        headers.push(MARK)
        return input.serialize(value, inputContext(context), headers)
      })
    },
    deserialize: (bytes, context, headers) =>
      headers.some(isMark)
        ? input.deserialize(bytes, inputContext(context), headers)
        : result.deserialize(bytes, context, headers),
  }
}

/** Removes the mark from a record that has been read, so that it does not reach other topics. */
export function withoutFallbackMark(headers: RecordHeader[]): RecordHeader[] {
  return headers.length > 0 && headers.some(isMark) ? headers.filter((header) => !isMark(header)) : headers
}

/** Compares two values without their classes and undefined properties, which few formats keep. */
function hasSameData(a: unknown, b: unknown): boolean {
  const [kind, otherKind] = [a, b].map((one) => Object.prototype.toString.call(one))
  if (kind !== otherKind || !(kind === '[object Object]' || Array.isArray(a))) return a === b || isDeepStrictEqual(a, b)
  const [first, second] = [a as Record<string, unknown>, b as Record<string, unknown>]
  return Object.keys({ ...first, ...second }).every((name) => hasSameData(first[name], second[name]))
}

/** Serializes and deserializes a value. Returns undefined if the serde rejects it. */
function readBack(
  serde: Serde<unknown>,
  value: unknown,
  context: SerdeContext,
  headers: RecordHeader[],
): MaybePromise<unknown> {
  const onError = (error: unknown) => {
    if (isTransientFailure(error)) throw error
  }
  try {
    const read = whenReady(
      serialize(serde, value, context, headers),
      (bytes) => bytes && serde.deserialize(bytes, context, headers),
    )
    return isPromise(read) ? read.catch(onError) : read
  } catch (error) {
    return onError(error)
  }
}
