import type { Serde } from '@ottla/client'
import { Reader } from '@ottla/protocol'
import { sizeOfVarint, writeVarint } from '@ottla/protocol/record'
import { StreamsError } from '../errors.ts'
import { whenReady } from '../maybe-promise.ts'
import type { Change } from '../record.ts'
import { serialize, traitsOf } from '../serde-calls.ts'

/** Values of the last byte, which says whether the record has the old value, the new value or both. */
const OLD = 0
const NEW = 1
const BOTH = 2

/** The serde for updates of a regrouped table in its repartition topic. */
export function changeSerde<V>(inner: Serde<V>): Serde<Change<V>> {
  return {
    ...traitsOf(inner),
    serialize: ({ newValue, oldValue }, context, headers) =>
      whenReady(serialize(inner, newValue, context, headers), (added) =>
        whenReady(serialize(inner, oldValue, context, headers), (removed) => pack(added, removed, context.topic)),
      ),
    deserialize: (bytes, context, headers) => {
      const [added, removed] = unpack(bytes, context.topic)
      const read = (part: Bytes) => (part === null ? null : inner.deserialize(part, context, headers))
      return whenReady<V | null, Change<V>>(read(added), (newValue) =>
        whenReady<V | null, Change<V>>(read(removed), (oldValue) => ({ newValue, oldValue, isLatest: true })),
      )
    },
  }
}

type Bytes = Uint8Array | null

function pack(added: Bytes, removed: Bytes, topic: string): Uint8Array {
  if (added === null && removed === null) {
    throw new StreamsError('serde', `a change for ${topic} has neither an old nor a new value`)
  }
  if (removed === null) return Buffer.concat([added!, Uint8Array.of(NEW)])
  if (added === null) return Buffer.concat([removed, Uint8Array.of(OLD)])
  const size = new Uint8Array(sizeOfVarint(added.length))
  writeVarint(size, 0, added.length)
  return Buffer.concat([size, added, removed, Uint8Array.of(BOTH)])
}

function unpack(bytes: Uint8Array, topic: string): [added: Bytes, removed: Bytes] {
  const data = bytes.subarray(0, -1)
  switch (bytes.at(-1)) {
    case OLD:
      return [null, data]
    case NEW:
      return [data, null]
    case BOTH: {
      const reader = new Reader(data)
      return [reader.view(reader.varint()), data.subarray(reader.position)]
    }
    default:
      throw new StreamsError('serde', `${topic} has a record that is not a change of a grouped table`)
  }
}
