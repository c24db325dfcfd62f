import { Reader, Writer } from '@ottla/protocol'
import { highOf, lowOf, writeVarlong } from '@ottla/protocol/record'

/** The fields that `custom.metadata.fields.include` can name. A field's index is its tag. */
export const CUSTOM_FIELDS = ['REMOTE_SIZE', 'OBJECT_PREFIX', 'OBJECT_KEY'] as const
export type CustomField = (typeof CUSTOM_FIELDS)[number]

/** Encodes the chosen fields as tagged fields. Returns `null` if none is chosen. */
export function encodeCustomMetadata(
  fields: readonly CustomField[],
  values: { readonly remoteBytes: number; readonly prefix: string; readonly name: string },
): Uint8Array | null {
  const chosen = CUSTOM_FIELDS.filter((field) => fields.includes(field))
  if (chosen.length === 0) return null
  const writer = new Writer(160)
  writer.unsignedVarint(chosen.length)
  for (const field of chosen) {
    const mark = writer.beginTag(CUSTOM_FIELDS.indexOf(field))
    if (field === 'REMOTE_SIZE') {
      const bytes = new Uint8Array(10)
      writer.raw(bytes.subarray(0, writeVarlong(bytes, 0, highOf(values.remoteBytes), lowOf(values.remoteBytes))))
    } else {
      writer.compactString(field === 'OBJECT_PREFIX' ? values.prefix : values.name)
    }
    writer.endTag(mark)
  }
  return writer.finish()
}

/** Returns the parts of a segment's key that its custom metadata overrides. Throws `DecodeError`. */
export function decodeCustomMetadata(bytes: Uint8Array): { prefix?: string; name?: string } {
  const found: { prefix?: string; name?: string } = {}
  if (bytes.length === 0) return found
  for (const field of new Reader(bytes).unknownTags() ?? []) {
    if (CUSTOM_FIELDS[field.tag] === 'OBJECT_PREFIX') found.prefix = new Reader(field.bytes).compactString()
    if (CUSTOM_FIELDS[field.tag] === 'OBJECT_KEY') found.name = new Reader(field.bytes).compactString()
  }
  return found
}
