import { bufferOf } from '@ottla/platform'

const C1 = 0x87c37b91114253d5n
const C2 = 0x4cf5ad432745937fn
const SEED = 104729n
const BLOCK_SIZE = 16

const uint64 = (value: bigint) => BigInt.asUintN(64, value)
const rotate = (value: bigint, by: bigint) => uint64((value << by) | (value >> (64n - by)))

/** The 128-bit x64 variant of Murmur3, with which foreign-key joins detect changed values. */
export function murmur3(bytes: Uint8Array): Buffer {
  const data = bufferOf(bytes)
  let h1 = SEED
  let h2 = SEED
  let position = 0
  for (; position + BLOCK_SIZE <= data.length; position += BLOCK_SIZE) {
    h1 ^= mixed(data.readBigUInt64LE(position), C1, 31n, C2)
    h1 = uint64(uint64(rotate(h1, 27n) + h2) * 5n + 0x52dce729n)
    h2 ^= mixed(data.readBigUInt64LE(position + 8), C2, 33n, C1)
    h2 = uint64(uint64(rotate(h2, 31n) + h1) * 5n + 0x38495ab5n)
  }
  const rest = Buffer.alloc(BLOCK_SIZE)
  data.copy(rest, 0, position)
  h2 ^= mixed(rest.readBigUInt64LE(8), C2, 33n, C1)
  h1 ^= mixed(rest.readBigUInt64LE(0), C1, 31n, C2)
  h1 ^= BigInt(data.length)
  h2 ^= BigInt(data.length)
  h1 = uint64(h1 + h2)
  h2 = uint64(h2 + h1)
  h1 = spread(h1)
  h2 = spread(h2)
  h1 = uint64(h1 + h2)
  const hash = Buffer.alloc(BLOCK_SIZE)
  hash.writeBigUInt64BE(h1, 0)
  hash.writeBigUInt64BE(uint64(h2 + h1), 8)
  return hash
}

function mixed(block: bigint, first: bigint, by: bigint, second: bigint): bigint {
  return uint64(rotate(uint64(block * first), by) * second)
}

function spread(hash: bigint): bigint {
  let value = hash
  value = uint64((value ^ (value >> 33n)) * 0xff51afd7ed558ccdn)
  value = uint64((value ^ (value >> 33n)) * 0xc4ceb9fe1a85ec53n)
  return value ^ (value >> 33n)
}
