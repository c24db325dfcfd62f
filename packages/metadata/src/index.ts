export { BALANCER_STATE } from './image/balancer-state.ts'
export {
  isPartyTo,
  ownerOf,
  partiesOf,
  partsOf,
  principalOf,
  requireTokenSecret,
  tokenHmac,
  tokenSecretOf,
} from './image/delegation-token.ts'
export { changedPartition, clientQuotaKey, type ImagePosition, MetadataDelta, scramKey } from './image/delta.ts'
export { isOnline, LOST_DIRECTORY, replicaDirectory, UNASSIGNED_DIRECTORY } from './image/directories.ts'
export {
  type AclImage,
  type BrokerImage,
  type ClientQuotaImage,
  ConfigResourceType,
  type ControllerImage,
  configKey,
  type DelegationTokenImage,
  EMPTY_IMAGE,
  type EndpointImage,
  type MetadataImage,
  type PartitionImage,
  parseConfigKey,
  type ScramCredentialImage,
  type TopicImage,
} from './image/image.ts'
export { changesBetween, hasOtherSettings, type ImageChanges } from './image/image-changes.ts'
export { imageRecords } from './image/image-records.ts'
export { imageWhere } from './image/image-wait.ts'
export {
  CONSUMER_OFFSETS,
  isInternalTopic,
  isReservedTopic,
  SHARE_GROUP_STATE,
  TRANSACTION_STATE,
} from './image/internal-topic.ts'
export { kraftVersionOf } from './image/kraft-version.ts'
export { LayeredMap } from './image/layered-map.ts'
export {
  findLinkCoordinator,
  LINK_STATE,
  type LinkedTopicImage,
  type LinkedTopicState,
  type LinkImage,
  type LinkState,
  linkedTopicOf,
  linkStateOf,
  producerIdFloorOf,
  sumLeaderEpochs,
  supportsLinks,
} from './image/link-state.ts'
export {
  endpointOf,
  liveBrokerIds,
  liveBrokers,
  liveEndpoint,
  type PartitionView,
  partitionView,
  type ViewOptions,
} from './image/partition-view.ts'
export { findUnusedProducerId } from './image/producer-ids.ts'
export type { MetadataPublisher } from './image/publisher.ts'
export { bootstrapRecords } from './records/bootstrap-records.ts'
export { MetadataError, type MetadataErrorKind } from './records/errors.ts'
export {
  ELR_VERSION,
  type FeatureRange,
  type Features,
  featureEntries,
  findUnsupportedFeature,
  groupVersionOf,
  hasControllerRegistration,
  hasCordonedDirectories,
  hasDirectories,
  hasMetadataTransactions,
  hasScramCredentials,
  isElrEnabled,
  KRAFT_VERSION,
  LINKS_FEATURE,
  METADATA_VERSION,
  MetadataVersion,
  metadataVersionOf,
  newestFeatures,
  recordVersions,
  registeredFeatures,
  SHARE_VERSION,
  STREAMS_VERSION,
  supportedFeatures,
  transactionVersionOf,
} from './records/features.ts'
export { decodeMetadataRecord, encodeMetadataRecord, type MetadataRecord, metadataRecord } from './records/record.ts'
export {
  type ChosenFeatures,
  changesMetadataBetween,
  chooseFeatures,
  defaultRelease,
  FeatureError,
  type FeatureRequest,
  featuresOf,
  neededRelease,
  newestRelease,
  type Release,
  releaseByLevel,
  releaseByName,
} from './records/releases.ts'
export {
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  scramCredentialRecord,
  scramMechanisms,
} from './records/scram-credential.ts'
