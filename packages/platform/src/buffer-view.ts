/** Returns the bytes as a `Buffer` that shares their memory. `Buffer.from(bytes)` would copy them. */
export function bufferOf(bytes: ArrayBufferView): Buffer {
  return bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}
