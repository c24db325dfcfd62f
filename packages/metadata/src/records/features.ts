/**
 * This file defines the feature levels that Ottla supports and the behaviour that depends on them. `metadata.version`
 * determines the version of every record that is written, and only this file maps its levels to record versions.
 */

import { LATER_RELEASE_REMEDY, MetadataError } from './errors.ts'

export const METADATA_VERSION = 'metadata.version'
export const ELR_VERSION = 'eligible.leader.replicas.version'
export const TRANSACTION_VERSION = 'transaction.version'
export const GROUP_VERSION = 'group.version'
/** Level 1 enables share groups (KIP-932). At level 2, Kafka's brokers also write dead letters (KIP-1191). */
export const SHARE_VERSION = 'share.version'
/** Level 1 enables streams groups (KIP-1071). */
export const STREAMS_VERSION = 'streams.version'
/** Level 1 stores the quorum's voters in the metadata log, so that they can change (KIP-853). */
export const KRAFT_VERSION = 'kraft.version'

/** The levels of metadata.version that Ottla's behaviour depends on, named after the Kafka release that added them. */
export const MetadataVersion = {
  /** Kafka 3.3, the lowest level that a 4.x cluster supports. */
  V3_3: 7,
  /** Adds migration from ZooKeeper and RegisterBrokerRecord version 2. */
  V3_4: 8,
  /** Adds UserScramCredentialRecord. */
  V3_5_SCRAM: 11,
  /** Adds the records that begin, end and abort metadata transactions. */
  V3_6_TRANSACTIONS: 13,
  /** Adds DelegationTokenRecord. */
  V3_6_TOKENS: 14,
  /** Adds RegisterControllerRecord. */
  V3_7_CONTROLLERS: 15,
  /** Adds the log directory ids of replicas (KIP-858). */
  V3_7_DIRECTORIES: 17,
  V3_9: 21,
  /** Adds eligible leader replicas (KIP-966). */
  V4_0_ELR: 23,
  /** Adds cordoned log directories. */
  V4_3: 30,
  /** Adds UnregisterControllerRecord. */
  V4_4: 33,
} as const

export interface FeatureRange {
  readonly min: number
  readonly max: number
}

/**
 * The feature levels that this release supports, as advertised in ApiVersions. Metadata at any other level is rejected.
 */
export const supportedFeatures: ReadonlyMap<string, FeatureRange> = new Map([
  [METADATA_VERSION, { min: MetadataVersion.V3_3, max: MetadataVersion.V4_4 }],
  [ELR_VERSION, { min: 0, max: 1 }],
  [TRANSACTION_VERSION, { min: 0, max: 2 }],
  [GROUP_VERSION, { min: 0, max: 1 }],
  [SHARE_VERSION, { min: 0, max: 2 }],
  [KRAFT_VERSION, { min: 0, max: 1 }],
  [STREAMS_VERSION, { min: 0, max: 1 }],
])

/** Marks the nodes that support cluster links. It is never finalized, because Apache Kafka could then not start. */
export const LINKS_FEATURE = 'ottla.cluster.links'

/** Returns the features with which a node registers. */
export function registeredFeatures(): ReadonlyMap<string, FeatureRange> {
  return new Map([...supportedFeatures, [LINKS_FEATURE, { min: 0, max: 1 }]])
}

/** The feature levels of a new cluster: those of the newest Kafka release. */
export const newestFeatures: ReadonlyMap<string, number> = new Map([
  [METADATA_VERSION, MetadataVersion.V4_4],
  [ELR_VERSION, 1],
  [TRANSACTION_VERSION, 2],
  [SHARE_VERSION, 2],
  [GROUP_VERSION, 1],
  [STREAMS_VERSION, 1],
])

/** The finalized feature levels. A feature that is absent is at level 0. */
export type Features = ReadonlyMap<string, number>

/** Returns an error that names the first feature or level that this release does not support. */
export function findUnsupportedFeature(features: Features): MetadataError | undefined {
  for (const [name, level] of features) {
    const range = supportedFeatures.get(name)
    const { min, max } = range ?? { min: 0, max: 0 }
    if (level >= min && level <= max) continue
    const support = range === undefined ? 'does not know that feature' : `supports ${min} to ${max}`
    const remedy = level < min ? 'Raise the level with kafka-features while Apache Kafka runs' : LATER_RELEASE_REMEDY
    return new MetadataError(
      'unsupported',
      `the cluster is at level ${level} of ${name}, and this release ${support}. ${remedy}`,
    )
  }
  return undefined
}

export function metadataVersionOf(features: Features): number {
  return features.get(METADATA_VERSION) ?? 0
}

export function isElrEnabled(features: Features): boolean {
  return (features.get(ELR_VERSION) ?? 0) >= 1
}

/**
 * Returns `transaction.version`. Level 1 adds tagged fields to the transaction log; level 2 bumps the producer epoch
 * for each transaction (KIP-890).
 */
export function transactionVersionOf(features: Features): number {
  return features.get(TRANSACTION_VERSION) ?? 0
}

/** Returns `group.version`. Level 1 enables the consumer group protocol (KIP-848). */
export function groupVersionOf(features: Features): number {
  return features.get(GROUP_VERSION) ?? 0
}

export function hasScramCredentials(features: Features): boolean {
  return metadataVersionOf(features) >= MetadataVersion.V3_5_SCRAM
}

export function hasMetadataTransactions(features: Features): boolean {
  return metadataVersionOf(features) >= MetadataVersion.V3_6_TRANSACTIONS
}

export function hasControllerRegistration(features: Features): boolean {
  return metadataVersionOf(features) >= MetadataVersion.V3_7_CONTROLLERS
}

export function hasDirectories(features: Features): boolean {
  return metadataVersionOf(features) >= MetadataVersion.V3_7_DIRECTORIES
}

/** Whether broker registrations list cordoned log directories, as they do from Kafka 4.3. */
export function hasCordonedDirectories(features: Features): boolean {
  return metadataVersionOf(features) >= MetadataVersion.V4_3
}

/**
 * Selects the version of each record type that has more than one; all other types are at version 0. Both the log and
 * snapshots use only this table.
 */
export const recordVersions = {
  registerBroker(features: Features): number {
    const level = metadataVersionOf(features)
    if (level >= MetadataVersion.V4_3) return 4
    if (level >= MetadataVersion.V3_7_DIRECTORIES) return 3
    if (level >= MetadataVersion.V3_4) return 2
    return 1
  },
  /** The version of both PartitionRecord and PartitionChangeRecord. */
  partition(features: Features): number {
    const level = metadataVersionOf(features)
    if (level >= MetadataVersion.V4_0_ELR) return 2
    if (level >= MetadataVersion.V3_7_DIRECTORIES) return 1
    return 0
  },
  /**
   * Returns the lowest record version that has all fields of the change. The caller includes only fields that the
   * metadata version supports.
   */
  brokerRegistrationChange(change: {
    readonly inControlledShutdown?: unknown
    readonly logDirs?: unknown
    readonly cordonedLogDirs?: unknown
  }): number {
    if (change.cordonedLogDirs !== undefined) return 3
    if (change.logDirs !== undefined) return 2
    return change.inControlledShutdown !== undefined ? 1 : 0
  },
}

/** Converts feature ranges to the form that registration records and requests use. */
export function featureEntries(features: ReadonlyMap<string, FeatureRange>) {
  return [...features].map(([name, { min, max }]) => ({ name, minSupportedVersion: min, maxSupportedVersion: max }))
}
