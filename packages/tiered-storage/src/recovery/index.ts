export {
  ClusterSnapshot,
  type SavedGroup,
  type SavedLink,
  type SavedMetadata,
  type SavedRecord,
  type SavedTopic,
  type SnapshotParts,
} from './cluster-snapshot.ts'
export { planRestore, type RestorePlan, readPartitionInfo } from './restore-plan.ts'
export { findStoredSegments, findStoredTopics, type StoredTopic } from './stored-topics.ts'
export { type ClusterView, type Finding, type RemoteRange, type Verification, verifyRemoteStorage } from './verify.ts'
