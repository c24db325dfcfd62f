// A Map finds a string that it has seen before several times faster than an equal new one, which must be built, hashed
// and compared. These functions therefore return the same string again for a key that was used recently.
import { readInt32 } from '../bytes.ts'
import { type RowKey, toRowKey } from './rows/rows.ts'
import { windowRowKey } from './time-key.ts'

const SLOT_BITS = 11
const SLOT_COUNT = 2 ** SLOT_BITS
/** A longer string can be a slice that keeps its whole record in memory. */
const KEY_LENGTH_MAX = 12

const words = new Int32Array(2 * SLOT_COUNT)
const rowKeys = new Array<RowKey>(SLOT_COUNT).fill('')

/** Like `toRowKey`. Only keys of up to eight bytes, such as numbers, are remembered. */
export function recentRowKey(bytes: Uint8Array): RowKey {
  const { length } = bytes
  if (length < 4 || length > 8) return toRowKey(bytes)
  const first = readInt32(bytes, 0)
  const last = readInt32(bytes, length - 4)
  const slot = slotOf(Math.imul(first, 31) + last)
  if (words[2 * slot] !== first || words[2 * slot + 1] !== last || rowKeys[slot]!.length !== length) {
    words[2 * slot] = first
    words[2 * slot + 1] = last
    rowKeys[slot] = toRowKey(bytes)
  }
  return rowKeys[slot]!
}

const numbers = new Float64Array(SLOT_COUNT)
const numberOwners = new Int32Array(SLOT_COUNT)
const numberKeys = new Array<RowKey>(SLOT_COUNT).fill('')
let ownerCount = 0

/** Returns a function that works like `serialize`, but does not call it for a key whose number it has seen recently. */
export function rememberNumberedKeys<K>(serialize: (key: K) => RowKey): (key: K, number: number) => RowKey {
  const owner = ++ownerCount
  return (key, number) => {
    const slot = slotOf(number ^ (owner << 20))
    if (numbers[slot] !== number || numberOwners[slot] !== owner) {
      numberKeys[slot] = serialize(key)
      numbers[slot] = number
      numberOwners[slot] = owner
    }
    return numberKeys[slot]!
  }
}

const starts = new Float64Array(SLOT_COUNT).fill(Number.NaN)
const plainKeys = new Array<RowKey>(SLOT_COUNT).fill('')
const windowKeys = new Array<RowKey>(SLOT_COUNT).fill('')

/** Like `windowRowKey`. Long keys share one slot, which still serves an aggregate that writes the window that it has read. */
export function recentWindowRowKey(key: RowKey, startMs: number): RowKey {
  const { length } = key
  const slot = length > KEY_LENGTH_MAX || length < 2 ? 0 : slotOf(startMs ^ hashEnds(key))
  if (starts[slot] !== startMs || plainKeys[slot] !== key) {
    starts[slot] = startMs
    plainKeys[slot] = key
    windowKeys[slot] = windowRowKey(key, startMs)
  }
  return windowKeys[slot]!
}

/** Numbers differ most in their last bytes, or in their first ones if they have a variable length. */
function hashEnds(key: RowKey): number {
  return Math.imul(
    key.charCodeAt(key.length - 1) | (key.charCodeAt(key.length - 2) << 8) | (key.charCodeAt(1) << 16),
    0x85ebca6b,
  )
}

function slotOf(hash: number): number {
  return Math.imul(hash, 0x9e3779b1) >>> (32 - SLOT_BITS)
}
