import { compress, decompress } from '@ottla/protocol/compression'

const DESCRIPTOR_AT = 4
/** The bits of a frame's descriptor of which one is set if the header has the content size (RFC 8878, 3.1.1.1.1). */
const CONTENT_SIZE_BITS = 0xe0
const FOUR_BYTE_CONTENT_SIZE = 0x80
const CONTENT_SIZE_AT = 6

/** Compresses bytes into one zstd frame whose header has the content size, which Aiven's reader requires. */
export async function compressChunk(bytes: Uint8Array): Promise<Uint8Array> {
  return withContentSize(await compress('zstd', bytes), bytes.length)
}

export async function decompressChunk(frame: Uint8Array, limitBytes: number): Promise<Uint8Array> {
  return decompress('zstd', frame, { limitBytes })
}

/** Adds the content size to a frame that lacks it. The streaming compressor of `node:zlib` writes such frames. */
export function withContentSize(frame: Uint8Array, sizeBytes: number): Uint8Array {
  if ((frame[DESCRIPTOR_AT]! & CONTENT_SIZE_BITS) !== 0) return frame
  const sized = new Uint8Array(frame.length + 4)
  sized.set(frame.subarray(0, CONTENT_SIZE_AT))
  sized[DESCRIPTOR_AT] = frame[DESCRIPTOR_AT]! | FOUR_BYTE_CONTENT_SIZE
  new DataView(sized.buffer).setUint32(CONTENT_SIZE_AT, sizeBytes, true)
  sized.set(frame.subarray(CONTENT_SIZE_AT), CONTENT_SIZE_AT + 4)
  return sized
}
