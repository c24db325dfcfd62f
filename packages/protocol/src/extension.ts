import type { MessageCodec, MessageInput } from './message.ts'
import { Reader } from './reader.ts'
import type { UnknownTag } from './unknown-tag.ts'
import { Writer } from './writer.ts'

/** The tag of Ottla's protocol extensions: "ot" in ASCII. Kafka numbers its tags from 0 and skips unknown ones. */
const EXTENSION_TAG = 0x6f74

/** Some messages can carry several extensions, so the later ones have the next tags. */
function tagOf({ name }: { readonly name: string }): number {
  if (name.startsWith('Link')) return EXTENSION_TAG + 2
  if (name === 'FenceCondition') return EXTENSION_TAG + 3
  return name === 'LogEndReport' || name === 'Padding' ? EXTENSION_TAG + 1 : EXTENSION_TAG
}

/**
 * Encodes one of Ottla's protocol extensions as a tagged field, for a message's `unknownTags`. The message's version
 * must be flexible.
 */
export function asExtension<T>(codec: MessageCodec<T>, value: MessageInput<T>): UnknownTag[] {
  const writer = new Writer()
  codec.write(writer, value, 0)
  return [{ tag: tagOf(codec), bytes: writer.finish() }]
}

/** Whether a message has an extension. It is not decoded, so the caller can be authorized first. */
export function hasExtension(
  codec: { readonly name: string },
  { unknownTags }: { readonly unknownTags?: readonly UnknownTag[] | undefined },
): boolean {
  return unknownTags?.some(({ tag }) => tag === tagOf(codec)) ?? false
}

/** Decodes the Ottla extension of a message, or returns `undefined` if it has none. Throws `DecodeError`. */
export function extensionIn<T>(
  codec: MessageCodec<T>,
  { unknownTags }: { readonly unknownTags?: readonly UnknownTag[] | undefined },
  elementsMax = Number.POSITIVE_INFINITY,
): T | undefined {
  const found = unknownTags?.find(({ tag }) => tag === tagOf(codec))
  if (found === undefined) return undefined
  const reader = new Reader(found.bytes)
  reader.elementsLeft = Math.min(reader.elementsLeft, elementsMax)
  return codec.read(reader, 0)
}
