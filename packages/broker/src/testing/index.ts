export { loadBalancer, type RunningController } from '@ottla/controller'
export { startLoneController as startController } from '@ottla/controller/testing'
export {
  logStoreOn,
  type MetadataLog,
  type MetadataLogParts,
  metadataLogConfig,
  metadataLogOn,
  replayLog,
} from '@ottla/metadata/log'
export { decodeRemoteMetadata, type RemoteMetadataEvent } from '@ottla/tiered-storage'
export type { TransactionAdmission } from '../coordinator/transaction-coordinator.ts'
export type { DiskBroker, DiskBrokerOptions } from './disk-broker.ts'
export { startDiskBroker } from './disk-broker.ts'
export { type BucketFault, type BucketRequest, FaultyBucket } from './faulty-bucket.ts'
export { listCases, type Row as MatrixRow } from './matrix/matrix.ts'
export { Scene as MatrixScene, TOPIC as MATRIX_TOPIC } from './matrix/scene.ts'
export { MovingTopic } from './moving-topic.ts'
export { encodeRaisedEpochs } from './raised-epochs.ts'
export { OBSERVER, ReplicaStage } from './replica-stage.ts'
export { listenerSettings, plainSettings, tlsSettings } from './secure-settings.ts'
export type { SimulatedBrokerOptions } from './simulated-broker.ts'
export { SimulatedBroker } from './simulated-broker.ts'
export type { SimulatedClusterOptions } from './simulated-cluster.ts'
export { SimulatedCluster } from './simulated-cluster.ts'
export { testConfig } from './test-settings.ts'
