import { partitionForKey } from '@ottla/protocol'
import { recordPartOf, type Source } from '../catalog/source.ts'
import { FORMATS } from '../formats/formats.ts'
import { createKeySerde, type RecordKey } from './record-key.ts'

/** The magic byte and the schema id. */
const REGISTRY_PREFIX_BYTES = 5
const CONTEXT = { topic: '', part: 'key' } as const

/**
 * Creates a function that returns the partition in which plans expect a key of a source. Equal keys get one partition,
 * even if their bytes differ in spelling or in the schema id. It returns undefined for a key that cannot be read.
 */
export function createKeyLocator(source: Source): (bytes: Uint8Array, partitionCount: number) => number | undefined {
  const windowBytes = source.window === undefined ? 0 : source.window.type === 'SESSION' ? 16 : 8
  const normalize = FORMATS[source.keyFormat.name].usesRegistry ? withFirstSchemaId() : inOwnSpelling(source)
  return (bytes, partitionCount) => {
    const normal = normalize(bytes.subarray(0, bytes.length - windowBytes))
    return normal && partitionForKey(normal, partitionCount)
  }
}

function withFirstSchemaId(): (bytes: Uint8Array) => Uint8Array {
  let prefix: Uint8Array | undefined
  return (bytes) => {
    // The schema id can also be in a header.
    if (bytes[0] !== 0 || bytes.length < REGISTRY_PREFIX_BYTES) return bytes
    prefix ??= Buffer.from(bytes.subarray(0, REGISTRY_PREFIX_BYTES))
    return Buffer.concat([prefix, bytes.subarray(REGISTRY_PREFIX_BYTES)])
  }
}

function inOwnSpelling(source: Source): (bytes: Uint8Array) => Uint8Array | undefined {
  // Its serde loads asynchronously. Protobuf's libraries agree on the bytes of a message without maps.
  if (source.keyFormat.name === 'PROTOBUF_NOSR') return (bytes) => bytes
  const serde = createKeySerde({ part: recordPartOf(source, 'key') })
  return (bytes) => {
    try {
      const key = serde.deserialize(bytes, CONTEXT, []) as RecordKey
      const written = key && (serde.serialize(key, CONTEXT, []) as Uint8Array | string | null)
      return typeof written === 'string' ? Buffer.from(written) : (written ?? undefined)
    } catch {
      // A query reports and skips such a record, so its partition does not matter.
      return undefined
    }
  }
}
