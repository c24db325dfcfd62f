export {
  type AclImage,
  type BrokerImage,
  type ClientQuotaImage,
  ConfigResourceType,
  type ControllerImage,
  type DelegationTokenImage,
  type EndpointImage,
  type MetadataImage,
  type PartitionImage,
  parseConfigKey,
  type ScramCredentialImage,
  type TopicImage,
} from '@ottla/metadata'
export { StoredMetadata, StoredMetadataError } from '@ottla/metadata/inspect'
