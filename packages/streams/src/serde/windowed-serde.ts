import type { Serde } from '@ottla/client'
import { allocate, copyBytes, readInt64, writeInt64 } from '../bytes.ts'
import { type Duration, toMs } from '../duration.ts'
import { StreamsError } from '../errors.ts'
import { whenReady } from '../maybe-promise.ts'
import { serialize, traitsOf } from '../serde-calls.ts'
import { TIME_SIZE } from '../state/time-key.ts'
import { Windowed } from '../windowed.ts'

/** A serde for windowed keys. `inner` serializes the key alone, which determines the partition. */
export interface WindowedSerde<K> extends Serde<Windowed<K>> {
  /** The serde of the key inside the windowed key. */
  readonly inner: Serde<K>
}

/**
 * Creates a serde for time-windowed keys: the key followed by the window start. The size is not serialized, so it must
 * be given.
 */
export function timeWindowedSerde<K>(inner: Serde<K>, size: Duration): WindowedSerde<K> {
  const sizeMs = toMs(size, 'the size of a window')
  return {
    inner,
    ...traitsOf(inner),
    serialize: ({ key, window }, context, headers) =>
      whenReady(serialize(inner, key, context, headers), (bytes) => withTimes(bytes!, [window.startMs])),
    deserialize: (bytes, context, headers) => {
      const keySize = sizeOfKey(bytes, 1)
      const startMs = readInt64(bytes, keySize)
      return whenReady(
        inner.deserialize(bytes.subarray(0, keySize), context, headers),
        (key) => new Windowed(key, startMs, startMs + sizeMs),
      )
    },
  }
}

/** Creates a serde for session-windowed keys: the key followed by the session's end and start. */
export function sessionWindowedSerde<K>(inner: Serde<K>): WindowedSerde<K> {
  return {
    inner,
    ...traitsOf(inner),
    serialize: ({ key, window }, context, headers) =>
      whenReady(serialize(inner, key, context, headers), (bytes) => withTimes(bytes!, [window.endMs, window.startMs])),
    deserialize: (bytes, context, headers) => {
      const keySize = sizeOfKey(bytes, 2)
      const [endMs, startMs] = [readInt64(bytes, keySize), readInt64(bytes, keySize + TIME_SIZE)]
      return whenReady(
        inner.deserialize(bytes.subarray(0, keySize), context, headers),
        (key) => new Windowed(key, startMs, endMs),
      )
    },
  }
}

function withTimes(key: Uint8Array, times: readonly number[]): Uint8Array {
  const bytes = allocate(key.length + times.length * TIME_SIZE)
  copyBytes(key, bytes, 0)
  for (let index = 0; index < times.length; index++) writeInt64(bytes, key.length + index * TIME_SIZE, times[index]!)
  return bytes
}

function sizeOfKey(bytes: Uint8Array, timeCount: number): number {
  const size = bytes.length - timeCount * TIME_SIZE
  if (size < 0) throw new StreamsError('serde', `${bytes.length} bytes are too few for a windowed key`)
  return size
}
