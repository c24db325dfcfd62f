export { isUnderstood, refusedSettings, rejectedSettings } from '@ottla/broker-config'
export {
  type ChosenFeatures,
  chooseFeatures,
  defaultRelease,
  FeatureError,
  type FeatureRequest,
  featuresOf,
  KRAFT_VERSION,
  METADATA_VERSION,
  type MetadataRecord,
  metadataRecord,
  neededRelease,
  newestRelease,
  type Release,
  releaseByLevel,
  releaseByName,
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  scramCredentialRecord,
  scramMechanisms,
  supportedFeatures as openableFeatures,
} from '@ottla/metadata'
export { type FormatClusterOptions, formatCluster, type InitialVoter } from '@ottla/metadata/log'
