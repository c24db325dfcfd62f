/** The length of the longest cached string. It covers most client ids, topic names, group ids and member ids. */
export const SHORT_STRING_BYTES_MAX = 96

const SLOT_COUNT = 1024
const slots: string[] = new Array<string>(SLOT_COUNT).fill('')

/**
 * Returns the cached string that equals these ASCII bytes, or `undefined` if there is none.
 *
 * Every request repeats the same few names. Comparing their bytes costs less than a call to the native decoder, and V8
 * has already computed a cached string's hash for the map lookups that follow. A collision only replaces an entry.
 */
export function findShortString(bytes: Uint8Array, start: number, size: number): string | undefined {
  const cached = slots[slotOf(bytes, start, size)] ?? ''
  if (cached.length !== size) return undefined
  for (let index = 0; index < size; index += 1) if (cached.charCodeAt(index) !== bytes[start + index]) return undefined
  return cached
}

/** Caches the string that was decoded from these bytes, unless it has characters beyond ASCII. */
export function keepShortString(text: string, bytes: Uint8Array, start: number, size: number): void {
  if (text.length === size) slots[slotOf(bytes, start, size)] = text
}

/** Hashes the length and the last eight bytes, because related names usually differ at their end. */
function slotOf(bytes: Uint8Array, start: number, size: number): number {
  const end = start + size
  let hash = size
  for (let at = Math.max(start, end - 8); at < end; at += 1) hash = (hash * 31 + (bytes[at] ?? 0)) & 0xfffff
  return (hash ^ (hash >> 10)) & (SLOT_COUNT - 1)
}
