import {
  bootstrapRecords,
  findUnsupportedFeature,
  hasMetadataTransactions,
  isElrEnabled,
  METADATA_VERSION,
  MetadataError,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  newestFeatures,
} from '@ottla/metadata'
import { decodeCheckpoint } from '@ottla/metadata/log'
import { followMinInsyncReplicas } from './configs.ts'
import { clusterMinInsyncReplicas } from './features.ts'
import type { ControllerState, Outcome } from './operation.ts'

export interface ActivationFacts {
  readonly hasOpenTransaction: boolean
  /** The bootstrap records of a new cluster. Undefined if the log already had records when this node started. */
  readonly bootstrap: readonly MetadataRecord[] | undefined
}

/** Returns the bootstrap records for an empty log. `checkpoint` is the content of `bootstrap.checkpoint`. */
export function firstRecords(checkpoint: Uint8Array | undefined): readonly MetadataRecord[] {
  const records = checkpoint === undefined ? bootstrapRecords(newestFeatures) : recordsIn(checkpoint)
  checkFeatures(finalizedBy(records))
  return records
}

function recordsIn(checkpoint: Uint8Array): readonly MetadataRecord[] {
  try {
    return decodeCheckpoint(checkpoint)
  } catch (cause) {
    if (!(cause instanceof MetadataError) || cause.kind !== 'damaged') throw cause
    const detail = `bootstrap.checkpoint, which holds the cluster's first records, is damaged: ${cause.detail}`
    throw new MetadataError('damaged', `${detail}. The directory has no data yet: remove it and format it again`, {
      cause,
    })
  }
}

/**
 * Returns the first records that a newly active controller writes: an abort of the metadata transaction that its
 * predecessor left open, the bootstrap records of a new cluster, and a changed `min.insync.replicas`.
 */
export function activate(state: ControllerState, facts: ActivationFacts): Outcome<void> {
  const abort = facts.hasOpenTransaction
    ? [metadataRecord('abortTransaction', 0, { reason: 'the controller that began it is no longer active' })]
    : []
  // The bootstrap records include a feature level, so an image with features is already bootstrapped.
  if (facts.bootstrap === undefined || state.image.features.size > 0)
    return { records: [...abort, ...followMinInsyncReplicas(state)], response: undefined }
  const records = facts.bootstrap
  const features = finalizedBy(records)
  const all = [
    ...records,
    ...(isElrEnabled(features) ? clusterMinInsyncReplicas(state) : []),
    ...followMinInsyncReplicas(state),
  ]
  if (!hasMetadataTransactions(features)) return { records: [...abort, ...all], response: undefined }
  return {
    records: [
      ...abort,
      metadataRecord('beginTransaction', 0, { name: 'Bootstrap records' }),
      ...all,
      metadataRecord('endTransaction', 0, {}),
    ],
    response: undefined,
  }
}

function finalizedBy(records: readonly MetadataRecord[]): ReadonlyMap<string, number> {
  const features = new Map<string, number>()
  for (const { kind, value } of records) if (kind === 'featureLevel') features.set(value.name, value.featureLevel)
  return features
}

/** Throws an error that names the first feature or feature level that this release does not support. */
export function checkFeatures(features: MetadataImage['features']): void {
  if (!features.has(METADATA_VERSION))
    throw new MetadataError('unsupported', `the metadata log directory has no ${METADATA_VERSION}`)
  const error = findUnsupportedFeature(features)
  if (error !== undefined) throw error
}
