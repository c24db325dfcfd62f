import type { Serde } from '@ottla/client'
import { bufferOf } from '@ottla/platform'
import { deserializeNow, serializeNow, traitsOf } from '../serde-calls.ts'

const LENGTH_SIZE = 4

/** The serde of a record's key together with an id: the key's bytes, the id in UTF-8, and the size of the key. */
export function identitySerde<K>(key: Serde<K>): Serde<readonly [key: K, id: string]> {
  return {
    ...traitsOf(key),
    serialize: ([own, id], context, headers) => {
      const bytes = serializeNow(key, own, context, headers) ?? new Uint8Array()
      const all = Buffer.allocUnsafe(bytes.length + Buffer.byteLength(id) + LENGTH_SIZE)
      all.set(bytes)
      all.write(id, bytes.length)
      all.writeInt32BE(bytes.length, all.length - LENGTH_SIZE)
      return all
    },
    deserialize: (bytes, context, headers) => {
      const all = bufferOf(bytes)
      const size = all.readInt32BE(all.length - LENGTH_SIZE)
      const id = all.toString('utf8', size, all.length - LENGTH_SIZE)
      return [deserializeNow(key, all.subarray(0, size), context, headers), id]
    },
  }
}
