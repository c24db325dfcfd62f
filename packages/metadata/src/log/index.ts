export { joinBytes as concatenated } from '@ottla/protocol'
export { type FormatClusterOptions, formatCluster, type InitialVoter, METADATA_FOLDER } from './format-cluster.ts'
export { loaderMetrics } from './loader-metrics.ts'
export {
  BOOTSTRAP_CHECKPOINT,
  type MetadataLogParts,
  metadataLogConfig,
  metadataLogOn,
  QUORUM_STATE,
} from './log-adapter.ts'
export { MetadataLoader, type PreparedImage } from './metadata-loader.ts'
export type { MetadataLog } from './metadata-log.ts'
export type { MetadataQuorum, SnapshotStore } from './metadata-quorum.ts'
export { logStoreOn, quorumStoreOn } from './quorum-files.ts'
export { type FoundMetadata, QuorumMetadata, stateBefore } from './quorum-metadata.ts'
export { decodeBatches, encodeRecords, METADATA_BATCH_BYTES_MAX } from './record-batch.ts'
export { type ReadableMetadataLog, replayLog } from './replay.ts'
export { readQuorumEpoch, restartQuorum, storedVoters } from './restart-quorum.ts'
export { decodeCheckpoint, decodeSnapshot, encodeCheckpoint } from './snapshot.ts'
