/**
 * Decodes and encodes the consumer protocol that classic members embed in JoinGroup and SyncGroup. The coordinator
 * normally treats it as opaque, but needs it for static members and for groups that migrate between protocols.
 */
import { DecodeError, Reader, Writer } from '@ottla/protocol'
import {
  type ConsumerProtocolAssignment,
  type ConsumerProtocolSubscription,
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '@ottla/protocol/records'
import { embeddedReader } from './subscription.ts'

/** Decodes a subscription, ignoring fields of newer versions. Returns `undefined` if the bytes are malformed. */
export function readSubscription(metadata: Uint8Array): ConsumerProtocolSubscription | undefined {
  return readWith(consumerProtocolSubscription, metadata)
}

/** Decodes an assignment. Returns `undefined` if the bytes are malformed. */
export function readAssignment(assignment: Uint8Array): ConsumerProtocolAssignment | undefined {
  return readWith(consumerProtocolAssignment, assignment)
}

/** Encodes an assignment in the version of the member's own subscription, so that the member can read it. */
export function writeAssignment(
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  metadata: Uint8Array,
): Uint8Array {
  const version = versionOf(consumerProtocolAssignment, metadata) ?? consumerProtocolAssignment.lowestVersion
  const writer = new Writer()
  writer.int16(version)
  consumerProtocolAssignment.write(writer, { assignedPartitions: topics, userData: null }, version)
  return writer.finish()
}

interface Versioned<Value> {
  readonly lowestVersion: number
  readonly highestVersion: number
  read(reader: Reader, version: number): Value
}

function readWith<Value>(codec: Versioned<Value>, bytes: Uint8Array): Value | undefined {
  const version = versionOf(codec, bytes)
  if (version === undefined) return undefined
  try {
    const reader = embeddedReader(bytes)
    reader.int16()
    return codec.read(reader, version)
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

/**
 * Returns the version with which to decode. A newer version is read as the highest known one, because versions only
 * append fields.
 */
function versionOf({ lowestVersion, highestVersion }: Versioned<unknown>, bytes: Uint8Array): number | undefined {
  if (bytes.length < 2) return undefined
  const version = new Reader(bytes).int16()
  return version < lowestVersion ? undefined : Math.min(version, highestVersion)
}
