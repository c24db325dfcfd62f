import type { Serde } from '@ottla/client'
import { StreamsError } from '../errors.ts'

/** The action that a left row's subscription requests from the right side of a foreign-key join. */
export const Instruction = {
  /** Delete the subscription, because the row's foreign key has changed. */
  forget: 0,
  /** Delete the subscription and respond with null. */
  forgetAndAnswer: 1,
  /** Respond, with null if there is no match. */
  answer: 2,
  /** Respond only if there is a match. */
  answerIfFound: 3,
} as const
export type Instruction = (typeof Instruction)[keyof typeof Instruction]

/** A message from a left row to the right table, keyed by the row's foreign key. */
export interface Subscription {
  readonly instruction: Instruction
  /** The hash of the row's value, with which the left side detects stale responses. Null for a delete. */
  readonly hash: Uint8Array | null
  /** The primary key of the left row. */
  readonly key: Uint8Array
  /** The partition to which the response must be sent. */
  readonly partition: number
}

/** The right side's response to a subscription, keyed by the left row's primary key. */
export interface SubscriptionResponse {
  readonly hash: Uint8Array | null
  readonly value: Uint8Array | null
  /** The target partition. It is not serialized. */
  readonly partition: number
}

const VERSION = 1
const RESPONSE_VERSION = 0
const WITHOUT_HASH = 0x80
const HASH_SIZE = 16

export const subscriptionSerde: Serde<Subscription> = {
  isImmediate: true,
  serialize: ({ instruction, hash, key, partition }) => {
    const place = Buffer.alloc(4)
    place.writeInt32BE(partition)
    const version = VERSION | (hash === null ? WITHOUT_HASH : 0)
    return Buffer.concat([Uint8Array.of(version, instruction), hash ?? new Uint8Array(), key, place])
  },
  deserialize: (bytes, { topic }) => {
    const version = bytes[0]! & ~WITHOUT_HASH
    const instruction = bytes[1]!
    if (version > VERSION || instruction > Instruction.answerIfFound) {
      throw new StreamsError('serde', `${topic} has a subscription of version ${version}, newer than this application`)
    }
    const hashSize = bytes[0]! & WITHOUT_HASH ? 0 : HASH_SIZE
    const end = version === 0 ? bytes.length : bytes.length - 4
    return {
      instruction: instruction as Instruction,
      hash: hashSize === 0 ? null : bytes.subarray(2, 2 + hashSize),
      key: bytes.subarray(2 + hashSize, end),
      partition: version === 0 ? -1 : Buffer.from(bytes).readInt32BE(end),
    }
  },
}

export const responseSerde: Serde<SubscriptionResponse> = {
  isImmediate: true,
  serialize: ({ hash, value }) => {
    const version = RESPONSE_VERSION | (hash === null ? WITHOUT_HASH : 0)
    return Buffer.concat([Uint8Array.of(version), hash ?? new Uint8Array(), value ?? new Uint8Array()])
  },
  deserialize: (bytes) => {
    const hashSize = bytes[0]! & WITHOUT_HASH ? 0 : HASH_SIZE
    const value = bytes.subarray(1 + hashSize)
    return {
      hash: hashSize === 0 ? null : bytes.subarray(1, 1 + hashSize),
      value: value.length === 0 ? null : value,
      partition: -1,
    }
  },
}

/**
 * Builds a subscription store key: foreign key size, foreign key, primary key. Rows of one foreign key are adjacent.
 */
export function subscriptionKey(foreignKey: Uint8Array, key: Uint8Array): Uint8Array {
  const size = Buffer.alloc(4)
  size.writeInt32BE(foreignKey.length)
  return Buffer.concat([size, foreignKey, key])
}

export function ownKeyOf(subscription: Uint8Array): Uint8Array {
  return subscription.subarray(4 + Buffer.from(subscription).readInt32BE(0))
}
