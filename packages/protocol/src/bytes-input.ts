/** Bytes to write: one buffer, or a list of buffers that are written in order without being concatenated. */
export type BytesInput = Uint8Array | readonly Uint8Array[]

export const NO_BYTES: Uint8Array = new Uint8Array(0)

export function sizeOfBytes(bytes: BytesInput): number {
  if (bytes instanceof Uint8Array) return bytes.byteLength
  let size = 0
  for (const chunk of bytes) size += chunk.byteLength
  return size
}

/** Returns the bytes as one array, copying only if there are several chunks. */
export function joinBytes(bytes: BytesInput): Uint8Array {
  if (bytes instanceof Uint8Array) return bytes
  if (bytes.length === 1) return bytes[0]!
  const joined = new Uint8Array(sizeOfBytes(bytes))
  let position = 0
  for (const chunk of bytes) {
    joined.set(chunk, position)
    position += chunk.byteLength
  }
  return joined
}
