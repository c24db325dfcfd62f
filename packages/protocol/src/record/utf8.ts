/** Encodes header keys as UTF-8 in place. A lone surrogate becomes U+FFFD, as with `TextEncoder`. */

const encoder = new TextEncoder()

/** Returns the size of `text` in UTF-8 bytes. */
export function sizeOfUtf8(text: string): number {
  let size = text.length
  for (let index = 0; index < text.length; index += 1) {
    const unit = text.charCodeAt(index)
    if (unit < 0x80) continue
    if (unit < 0x800) {
      size += 1
    } else {
      size += 2
      // A surrogate pair is two UTF-16 code units, and takes four bytes in UTF-8.
      if (unit >= 0xd800 && unit < 0xdc00 && (text.charCodeAt(index + 1) & 0xfc00) === 0xdc00) index += 1
    }
  }
  return size
}

/** Writes `text` as UTF-8. `size` must be its `sizeOfUtf8`. */
export function writeUtf8(bytes: Uint8Array, position: number, text: string, size: number): void {
  if (size !== text.length) {
    encoder.encodeInto(text, bytes.subarray(position, position + size))
    return
  }
  for (let index = 0; index < size; index += 1) bytes[position + index] = text.charCodeAt(index)
}
