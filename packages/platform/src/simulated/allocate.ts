const SLAB_BYTES = 65_536

let slab = new ArrayBuffer(SLAB_BYTES)
let usedBytes = 0

/** Returns zeroed bytes. Small arrays share an `ArrayBuffer`, because creating one costs more than a simulated event. */
export function allocate(sizeBytes: number): Uint8Array {
  if (sizeBytes > SLAB_BYTES / 8) return new Uint8Array(sizeBytes)
  if (usedBytes + sizeBytes > slab.byteLength) {
    slab = new ArrayBuffer(SLAB_BYTES)
    usedBytes = 0
  }
  usedBytes += sizeBytes
  return new Uint8Array(slab, usedBytes - sizeBytes, sizeBytes)
}
