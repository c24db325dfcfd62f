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
  readonly #read = new Map<number, { readonly decoder: Decoder; version?: Version }>()

  add(id: number, decoder: Decoder): void {
    if (!this.#read.has(id) && this.#read.size < VERSIONS_MAX) this.#read.set(id, { decoder })
  }

  /** Encodes a value with the first version that preserves it. Returns undefined if there is no such version, or no choice. */
  encode(value: unknown, preferred: Version, decoder: Decoder, output: PrefixedWriter): Uint8Array | undefined {
    if (this.#read.size === Number(this.#read.has(preferred.id))) return undefined
    let bytes = encodeWhole(value, preferred, decoder, output)
    for (const [id, read] of this.#read) {
      if (bytes !== undefined) break
      if (id === preferred.id) continue
      const encoder = read.version?.encoder ?? read.decoder.encoder!()
      read.version ??= { id, encoder, prefix: prefixOf(id, encoder.path) }
      bytes = encodeWhole(value, read.version, read.decoder, output)
    }
    return bytes
  }
}

function encodeWhole(value: unknown, { encoder, prefix }: Version, decoder: Decoder, output: PrefixedWriter) {
  try {
    const bytes = encoder.encode(value, output, prefix)
    return contains(decoder.decode(bytes, prefix.length), value) ? bytes : undefined
  } catch {
    // If no version accepts the value, the serde encodes it again and reports that error.
    return undefined
  }
}

/** Returns whether a copy has all of a value. It may also have the defaults of further fields. */
function contains(copy: unknown, value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return value === undefined || Object.is(copy, value)
  if (typeof copy !== 'object' || copy === null) return false
  if (value instanceof Uint8Array) return true
  for (const name in value) if (!contains(copy[name as never], value[name as never])) return false
  return true
}
