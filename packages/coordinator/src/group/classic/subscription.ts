import { DecodeError, Reader } from '@ottla/protocol'
import { consumerProtocolSubscription } from '@ottla/protocol/records'

/**
 * The maximum number of elements to decode from a member's metadata. Two bytes of input can become an object of a
 * hundred bytes, so the limit bounds memory use.
 */
const ELEMENTS_MAX = 500_000

/**
 * Creates a reader for member metadata that is embedded in a request. The reader has its own limit on decoded elements,
 * separate from the request's limit.
 */
export function embeddedReader(bytes: Uint8Array): Reader {
  const reader = new Reader(bytes)
  reader.elementsLeft = ELEMENTS_MAX
  return reader
}

/**
 * Decodes the topics of a consumer's subscription, or returns `undefined` if the bytes are not one. Every version
 * starts with the fields of version 0, so future versions can be read too.
 */
export function subscribedTopics(metadata: Uint8Array): readonly string[] | undefined {
  try {
    const reader = embeddedReader(metadata)
    if (reader.int16() < 0) return undefined
    return consumerProtocolSubscription.read(reader, 0).topics
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}
