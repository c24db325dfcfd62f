/**
 * Counts distinct values. Up to 2,048 of them, the state is the sorted array of their hashes, and the count is exact.
 * After that it is a HyperLogLog sketch with 2^14 registers, whose standard error is 0.8%. States are stored in
 * changelog topics, so the hash must not change.
 */
import { identityOf } from '../../types/compare.ts'
import type { Value } from '../../types/value.ts'
import type { Accumulator } from '../definition.ts'

const REGISTER_COUNT = 2 ** 14
const MAX_EXACT_COUNT = 2048

/** A hash has 46 bits: 14 select a register, and the register keeps the most leading zeros of the other 32. */
const RANK_RANGE = 2 ** 32

type State = readonly number[] | Uint8Array

export function createDistinctCount(): Accumulator<State> {
  return {
    init: () => [],
    add: (state, value: Value) => (value === null ? state : addHash(state, hashValue(value))),
    merge,
    result: (state) => (state instanceof Uint8Array ? estimate(state) : state.length),
  }
}

function mix(value: number): number {
  let hash = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}

function hashValue(value: Value): number {
  const text = String(identityOf(value))
  let high = 0x2545f491
  let low = text.length
  for (let i = 0; i < text.length; i++) {
    high = mix(high + text.charCodeAt(i))
    low = mix(low ^ high)
  }
  return (mix(high + low) % REGISTER_COUNT) * RANK_RANGE + low
}

const registerOf = (hash: number) => Math.floor(hash / RANK_RANGE)
const rankOf = (hash: number) => Math.clz32(hash) + 1

function addHash(state: State, hash: number): State {
  if (state instanceof Uint8Array) {
    return state[registerOf(hash)]! >= rankOf(hash) ? state : raiseRegisters(new Uint8Array(state), [hash])
  }
  let [low, high] = [0, state.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (state[middle]! < hash) low = middle + 1
    else high = middle
  }
  return state[low] === hash ? state : limitSize(state.toSpliced(low, 0, hash))
}

function raiseRegisters(registers: Uint8Array, hashes: readonly number[]): Uint8Array {
  for (const hash of hashes) registers[registerOf(hash)] = Math.max(registers[registerOf(hash)]!, rankOf(hash))
  return registers
}

function limitSize(hashes: readonly number[]): State {
  return hashes.length <= MAX_EXACT_COUNT ? hashes : raiseRegisters(new Uint8Array(REGISTER_COUNT), hashes)
}

function merge(a: State, b: State): State {
  if (a instanceof Uint8Array) {
    const registers = new Uint8Array(a)
    return b instanceof Uint8Array
      ? registers.map((rank, index) => Math.max(rank, b[index]!))
      : raiseRegisters(registers, b)
  }
  return b instanceof Uint8Array ? merge(b, a) : limitSize([...new Set([...a, ...b])].sort((x, y) => x - y))
}

const RANK_WEIGHTS = Float64Array.from({ length: 34 }, (_, rank) => (rank === 0 ? 0 : 2 ** -rank))

/** Most rows leave a sketch unchanged, so its estimate is computed only once. */
const estimates = new WeakMap<Uint8Array, number>()

/** Uses Ertl's correction for empty registers, which needs no separate formula for small counts. */
function estimate(registers: Uint8Array): number {
  const known = estimates.get(registers)
  if (known !== undefined) return known
  let sum = 0
  let emptyCount = 0
  for (let i = 0; i < REGISTER_COUNT; i++) {
    sum += RANK_WEIGHTS[registers[i]!]!
    if (registers[i] === 0) emptyCount++
  }
  let power = emptyCount / REGISTER_COUNT
  let correction = power
  for (let weight = 1; power > 0 && power < 1; weight *= 2) {
    power *= power
    correction += power * weight
  }
  const count = Math.round(REGISTER_COUNT ** 2 / (2 * Math.LN2) / (sum + REGISTER_COUNT * correction))
  estimates.set(registers, count)
  return count
}
