import {
  bootstrapRecords,
  hasMetadataTransactions,
  isElrEnabled,
  METADATA_VERSION,
  MetadataError,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  newestFeatures,
  supportedFeatures,
} from '@ottla/metadata'
import { decodeCheckpoint } from '@ottla/metadata/log'
import { clusterMinInsyncReplicas } from './features.ts'
import type { ControllerState, Outcome } from './operation.ts'

export interface ActivationFacts {
  readonly hasOpenTransaction: boolean
  /** What a new cluster begins with; undefined where the log had begun when this node started. */
  readonly bootstrap: readonly MetadataRecord[] | undefined
}

/** The records that an empty log begins with. `checkpoint` is the content of `bootstrap.checkpoint`. */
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
    const detail = `bootstrap.checkpoint, with which the cluster is to begin, is damaged: ${cause.detail}`
    throw new MetadataError('damaged', `${detail}. Nothing is in the folder yet: remove it and format it again`, {
      cause,
    })
  }
}

/**
 * The first records of a new epoch: those that a new cluster begins with, or the end of what a controller
 * before us left undone.
 */
export function activate(state: ControllerState, facts: ActivationFacts): Outcome<void> {
  const abort = facts.hasOpenTransaction
    ? [metadataRecord('abortTransaction', 0, { reason: 'the controller that began it is gone' })]
    : []
  // Nothing is committed without a feature level, so there is one as soon as the cluster has begun.
  if (facts.bootstrap === undefined || state.image.features.size > 0) return { records: abort, response: undefined }
  const records = facts.bootstrap
  const features = finalizedBy(records)
  const all = [...records, ...(isElrEnabled(features) ? clusterMinInsyncReplicas(state) : [])]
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

/** Refuses by name what this version does not know how to run at. */
export function checkFeatures(features: MetadataImage['features']): void {
  if (!features.has(METADATA_VERSION)) throw new MetadataError('unsupported', `the folder has no ${METADATA_VERSION}`)
  for (const [name, level] of features) {
    const range = supportedFeatures.get(name)
    if (range === undefined) {
      throw new MetadataError('unsupported', `the folder uses the feature ${name} (level ${level}), which is unknown`)
    }
    if (level < range.min || level > range.max) {
      throw new MetadataError(
        'unsupported',
        `the folder is at level ${level} of ${name}, and ${range.min} to ${range.max} are known`,
      )
    }
  }
}
