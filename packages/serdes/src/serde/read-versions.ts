import type { PropertyWatch } from '../unknown-properties.ts'
import type { Decoder, Encoder } from './format.ts'
import { type PrefixedWriter, prefixOf } from './prefix.ts'

interface Version {
  readonly id: number
  readonly encoder: Encoder
  readonly prefix: Uint8Array
}

const VERSIONS_MAX = 100

/**
 * The versions in which a serde without a schema has read a topic. Streams stores these values again, with the version
 * that was the latest at its start. That version may lack their fields, or require others.
 */
export class ReadVersions {
  /** The version that stores and internal topics try first. Undefined if the serde writes neither. */
  preferredId: number | undefined
  /** By schema id and record name, because a Protobuf schema can have several messages. */
  readonly #read = new Map<number, Map<string | undefined, { readonly decoder: Decoder; version?: Version }>>()
  readonly #watch: PropertyWatch | undefined

  constructor(watch: PropertyWatch | undefined) {
    this.#watch = watch
  }

  add(id: number, decoder: Decoder): void {
    if (!this.#read.has(id) && this.#read.size < VERSIONS_MAX) this.#read.set(id, new Map())
    const types = this.#read.get(id)
    if (types?.has(decoder.recordName) === false) types.set(decoder.recordName, { decoder })
  }

  /** Encodes a value with the version that loses least. Returns undefined if none accepts it, or there is no choice. */
  encode(value: unknown, preferred: Version, decoder: Decoder, output: PrefixedWriter): Uint8Array | undefined {
    if (this.#read.size === Number(this.#read.has(preferred.id))) return undefined
    const choose = () => this.#choose(value, preferred, decoder, output)
    if (!this.#watch?.isActive) return choose().bytes
    const { bytes, lossCount, version } = this.#watch.withoutWarning(choose)
    // Only a property that even the best version drops deserves the warning.
    return bytes === undefined || lossCount === 0 ? bytes : version.encoder.encode(value, output, version.prefix)
  }

  #choose(value: unknown, preferred: Version, decoder: Decoder, output: PrefixedWriter) {
    let best = tryVersion(value, preferred, decoder, output)
    for (const [id, types] of this.#read) {
      if (best.lossCount === 0) break
      if (id === preferred.id) continue
      // An Avro record may have been renamed.
      const read = decoder.message === undefined ? types.values().next().value : types.get(decoder.recordName)
      if (read === undefined) continue
      const encoder = read.version?.encoder ?? read.decoder.encoder!()
      read.version ??= { id, encoder, prefix: prefixOf(id, encoder.path) }
      const other = tryVersion(value, read.version, read.decoder, output)
      if (other.lossCount < best.lossCount) best = other
    }
    return best
  }
}

function tryVersion(value: unknown, version: Version, decoder: Decoder, output: PrefixedWriter) {
  const { encoder, prefix } = version
  try {
    const bytes = encoder.encode(value, output, prefix)
    return { version, bytes, lossCount: countLosses(decoder.decode(bytes, prefix.length), value) }
  } catch {
    // If no version accepts the value, the serde encodes it again and reports that error.
    return { version, bytes: undefined, lossCount: Number.POSITIVE_INFINITY }
  }
}

/** A missing field can be a whole record, so it outweighs any changes inside that record. */
const MISSING_WEIGHT = 2 ** 24

/** Counts the parts of a value that its copy lacks or has changed. Even the right version may round a float. */
function countLosses(copy: unknown, value: unknown): number {
  if (value === undefined || Object.is(copy, value)) return 0
  if (copy === undefined && value !== null) return MISSING_WEIGHT
  if (typeof value !== 'object' || value === null || typeof copy !== 'object' || copy === null) return 1
  if (value instanceof Uint8Array) return 0
  let count = 0
  for (const name in value) count += countLosses(copy[name as never], value[name as never])
  return count
}
