/**
 * The parts of a consumer, for Ottla's own libraries that run a group protocol themselves. They are not a stable API:
 * use the same version of both packages.
 */
export { backoffAfter, OUTAGE_BACKOFF } from '@ottla/platform'
export { toRetriableIfFenced } from './admin/topic-creation-error.ts'
export { silentLogger } from './client-logger.ts'
export { isWithoutEffect } from './config/client-settings.ts'
export type { ConfigOf, OptionsOf } from './config/parse-settings.ts'
export { nearest, parseSettings } from './config/parse-settings.ts'
export type { ClientSetting, ClientSetting as Setting } from './config/setting.ts'
export { choice, flag, list, optionalText, optionalWhole, plainText, whole } from './config/setting.ts'
export { describeMisspeltOptions, describeUnknownOptions } from './config/unknown-options.ts'
export { CompactedTopicReader } from './consumer/compacted-topic-reader.ts'
export type { PartitionFeed } from './consumer/fetch/partition-feeds.ts'
export { PartitionFeeds } from './consumer/fetch/partition-feeds.ts'
export {
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from './consumer/group/consumer-protocol.ts'
export { HeartbeatLoop, isUnsupportedGroupError } from './consumer/group/heartbeat-loop.ts'
export { logFailure } from './consumer/group/log-failure.ts'
export type { Committer, GroupOffset } from './consumer/offsets/group-offsets.ts'
export { commitGroupOffsets, fetchGroupOffsets } from './consumer/offsets/group-offsets.ts'
export { EARLIEST, LATEST, listOffsets } from './consumer/offsets/list-offsets.ts'
export type { OffsetReset } from './consumer/offsets/offset-reset.ts'
export { parseOffsetReset } from './consumer/offsets/offset-reset.ts'
export {
  byTopic,
  partitionKey,
  partitionKey as placeOf,
} from './consumer/offsets/topic-partition.ts'
export { formatPrometheus } from './metrics/prometheus.ts'
export { CatchUp } from './position/catch-up.ts'
export { checkPositions } from './position/check-positions.ts'
export { identityOf, isOfReplacedTopic, isReplaced, isSameLog } from './position/position.ts'
export { findCopyEnd, readRestoreEpochs, readTombstoneRetention, type TopicOrigin } from './position/single-checks.ts'
export { isStandby } from './position/standby.ts'
export { describeVerdict, gapOf, LostPositionError, onVerdict, type VerdictHandlers } from './position/verdict.ts'
export { parseProducerOptions } from './producer/producer-config.ts'
export { copyData } from './serde/copy-data.ts'
export { jsonLossListeners } from './serde/json-loss.ts'
