import { type BrokerConfig, resolveConsumerGroupConfig } from '@ottla/broker-config'
import type { GroupConfig, MigrationPolicy } from '@ottla/coordinator'
import {
  ConfigResourceType,
  configKey,
  groupVersionOf,
  type MetadataImage,
  MetadataVersion,
  metadataVersionOf,
} from '@ottla/metadata'
import { resolveShareGroupConfig } from './share-group-config.ts'
import { resolveStreamsGroupConfig } from './streams-group-config.ts'

/** Builds the group coordinator's config from the broker config and the metadata image. */
export function groupConfigOf(config: BrokerConfig, image: MetadataImage): GroupConfig {
  return {
    initialRebalanceDelayMs: config.groupInitialRebalanceDelayMs,
    sessionTimeoutMinMs: config.groupMinSessionTimeoutMs,
    sessionTimeoutMaxMs: config.groupMaxSessionTimeoutMs,
    groupSizeMax: config.groupMaxSize,
    offsetMetadataMax: config.offsetMetadataMaxBytes,
    offsetsRetentionMs: config.offsetsRetentionMinutes * 60_000,
    offsetsRetentionCheckIntervalMs: config.offsetsRetentionCheckIntervalMs,
    groupVersion: groupVersionOf(image.features),
    writesKafka3Offsets: metadataVersionOf(image.features) <= MetadataVersion.V3_9,
    share: {
      groupSizeMax: config.groupShareMaxSize,
      fullAssignmentSizeMax: config.groupShareFullAssignmentMaxSize,
      initializeRetryIntervalMs: Math.max(config.groupShareInitializeRetryIntervalMs, config.offsetsCommitTimeoutMs),
      ofGroup: (groupId) =>
        resolveShareGroupConfig(config, image.configs.get(configKey(ConfigResourceType.GROUP, groupId))),
    },
    consumer: {
      groupSizeMax: config.groupConsumerMaxSize,
      assignors: resolveAssignors(config).assignors,
      migrationPolicy: config.groupConsumerMigrationPolicy.toLowerCase() as MigrationPolicy,
      regexRefreshIntervalMs: config.groupConsumerRegexRefreshIntervalMs,
      ofGroup: (groupId) =>
        resolveConsumerGroupConfig(config, image.configs.get(configKey(ConfigResourceType.GROUP, groupId))),
    },
    streams: {
      groupSizeMax: config.groupStreamsMaxSize,
      ofGroup: (groupId) =>
        resolveStreamsGroupConfig(config, image.configs.get(configKey(ConfigResourceType.GROUP, groupId))),
    },
  }
}

const ASSIGNOR_PACKAGE = 'org.apache.kafka.coordinator.group.assignor'
const ASSIGNOR_NAMES = new Map([
  ['uniform', 'uniform'],
  ['range', 'range'],
  [`${ASSIGNOR_PACKAGE}.UniformAssignor`, 'uniform'],
  [`${ASSIGNOR_PACKAGE}.RangeAssignor`, 'range'],
])

/** Resolves `group.consumer.assignors`, which may have Kafka's class names. If none is known, the default applies. */
export function resolveAssignors({ groupConsumerAssignors: names }: BrokerConfig) {
  const known = names.flatMap((name) => ASSIGNOR_NAMES.get(name) ?? [])
  return {
    assignors: [...new Set(known.length > 0 ? known : ASSIGNOR_NAMES.values())],
    unknown: names.filter((name) => !ASSIGNOR_NAMES.has(name)),
  }
}
