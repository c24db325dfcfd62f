export { isTransientFailure, TransientError } from '@ottla/platform'
export { BadRecordError } from '@ottla/platform/internal/failure-details'
export { KafkaError } from '@ottla/protocol'
export type {
  AccessToken,
  Assertion,
  AwsCredentials,
  ClientAssertion,
  JwtBearer,
  MskIamLogin,
  SaslExchange,
  SaslMechanism,
  SaslOptions,
  TokenProvider,
} from '@ottla/security'
export { type Acl, type AclFilter, type AclResourceType, aclWords, type NewAcl } from './admin/acls.ts'
export type { ConfigEntry, NewTopic } from './admin/admin.ts'
export { Admin } from './admin/admin.ts'
export type { Operation } from './admin/authorized-operations.ts'
export type { ClusterDescription, DescribeClusterOptions, DescribedBroker } from './admin/cluster.ts'
export type {
  ConfigChange,
  ConfigChanges,
  ConfigResource,
  ConfigSetting,
  ConfigSource,
  DescribeConfigsOptions,
} from './admin/configs.ts'
export type { DelegationToken, NewDelegationToken, Principal } from './admin/delegation-tokens.ts'
export { explainDenial } from './admin/denials.ts'
export type { FeatureDescription, FeatureLevels, FeatureUpdate, FeatureUpdateResult } from './admin/features.ts'
export { FeatureAdmin } from './admin/features.ts'
export type { DescribeGroupsOptions, GroupDescription, GroupMember } from './admin/groups/group-descriptions.ts'
export type { PartitionLag } from './admin/groups/group-lag.ts'
export type { CommittedOffset, OffsetToSet, WantedOffsets } from './admin/groups/group-offsets.ts'
export type { GroupListing, GroupsFilter, MemberToRemove, PartitionOutcome } from './admin/groups/groups.ts'
export { GroupAdmin } from './admin/groups/groups.ts'
export type { LagChart, LagHistoryOptions, LagHistorySources } from './admin/groups/lag-history.ts'
export type { ShareGroupDescription, ShareGroupMember, ShareOffset } from './admin/groups/share-groups.ts'
export type {
  StreamsGroupDescription,
  StreamsGroupMember,
  StreamsTask,
  StreamsTasks,
  Subtopology,
  TopologyDescription,
} from './admin/groups/streams-groups.ts'
export type {
  CutoverOptions,
  LinkAdmin,
  LinkDescription,
  LinkedGroup,
  LinkedTopic,
  LinkSettings,
} from './admin/links.ts'
export type { BrokerStorage, LogDirectory, ReplicaPlace, StoredReplica, TopicTiering } from './admin/log-dirs.ts'
export type {
  BalancerStatus,
  FoundPlace,
  MoveOptions,
  OngoingMove,
  PartitionMove,
  WantedPlace,
} from './admin/partitions.ts'
export {
  QuorumAdmin,
  type QuorumDescription,
  type QuorumReplica,
  type Voter,
  type VoterEndpoint,
} from './admin/quorum.ts'
export type { QuotaChange, QuotaEntity, QuotaFilter, QuotaValues } from './admin/quotas.ts'
export type { Outcome } from './admin/results/outcome.ts'
export { succeeded } from './admin/results/outcome.ts'
export type { NewScramCredential, ScramCredentialInfo } from './admin/scram-users.ts'
export type { DescribeTopicsOptions, PartitionDescription, TopicDescription } from './admin/topic-descriptions.ts'
export type { CheckOptions, CreatedTopic, MorePartitions, TopicName, TopicToCreate } from './admin/topics.ts'
export type {
  HangingTransaction,
  ListedTransaction,
  PartitionName,
  PartitionProducer,
  TransactionDescription,
  TransactionsFilter,
} from './admin/transactions.ts'
export { TransactionAdmin } from './admin/transactions.ts'
export { parseBootstrapServers } from './bootstrap-servers.ts'
export type { ClientOptions } from './client.ts'
export { Client, connect, connectionProtection } from './client.ts'
export type { ClientLogger } from './client-logger.ts'
export type { ClientPlatform } from './client-platform.ts'
export type { ClusterOptions, PersistOptions, WaitOptions } from './cluster.ts'
export { Cluster } from './cluster.ts'
export type { SettingsByOwner } from './config/settings-by-owner.ts'
export { settingsByOwner } from './config/settings-by-owner.ts'
export { ConnectionError } from './connection/connection-error.ts'
export type { ConnectionPurpose } from './connection/pool.ts'
export type { RebalanceHandlers } from './consumer/assignment.ts'
export type {
  AssignableTopic,
  Assignments,
  Assignor,
  MemberSubscription,
  TopicPartitions,
} from './consumer/assignors/index.ts'
export { assignors } from './consumer/assignors/index.ts'
export type { OffsetToCommit, PollOptions } from './consumer/consumer.ts'
export { Consumer } from './consumer/consumer.ts'
export type { ConsumerOptions } from './consumer/consumer-options.ts'
export { consumerSettings } from './consumer/consumer-settings.ts'
export { coordinatorLink } from './consumer/group/coordinator-link.ts'
export type { GroupMemberOptions, MemberState } from './consumer/group/group-member.ts'
export { GroupMember as GroupMembership } from './consumer/group/group-member.ts'
export type {
  CoordinatorLink,
  Generation,
  GroupProtocol,
  JoinedMember,
  Round,
} from './consumer/group/group-protocol.ts'
export type { BatchLimits } from './consumer/handlers/batch-collector.ts'
export type { Markable } from './consumer/marks.ts'
export type { TopicPartition } from './consumer/offsets/topic-partition.ts'
export type { ReadOptions, StartPosition } from './consumer/partition-reader.ts'
export { PartitionReader } from './consumer/partition-reader.ts'
export type { PauseOptions } from './consumer/pauses.ts'
export { ConsumedBatch } from './consumer/records/consumed-batch.ts'
export type { ConsumedRecord, RecordOrigin } from './consumer/records/consumed-record.ts'
export { failureHeaders } from './consumer/records/dead-letters.ts'
export type { UndecodableRecords } from './consumer/records/record-decoder.ts'
export { DeserializationError } from './consumer/records/record-decoder.ts'
export { headerAsString, headersAsStrings, keyAsString, valueAsString } from './consumer/records/record-strings.ts'
export type { RunOptions, TransactionalRunOptions } from './consumer/run.ts'
export type { RecordOf, TopicSelection } from './consumer/topics.ts'
export type { ClientErrorKind, Recovery } from './errors.ts'
export { ClientError, recoveryOf } from './errors.ts'
export type { Health } from './health.ts'
export type { Broker, PartitionMetadata, TopicMetadata } from './metadata.ts'
export { ClusterMetadata } from './metadata.ts'
export { MetadataSnapshot } from './metadata-snapshot.ts'
export type { ClientMetric } from './metrics/client-metrics.ts'
export type { PrometheusOptions } from './metrics/metrics-server.ts'
export type { PrometheusRegistry } from './metrics/prom-client.ts'
export { createReadStream, createWriteStream } from './node-streams.ts'
export type { OwnCodecs } from './own-codecs.ts'
export type { LogIdentity, Position } from './position/position.ts'
export type { Verdict } from './position/verdict.ts'
export type { ProducerInterceptor } from './producer/interceptor.ts'
export type { JobOptions } from './producer/job-options.ts'
export { PartialSendError } from './producer/partial-send-error.ts'
export type { Partitioner, RecordToPlace } from './producer/partitioner.ts'
export type { ProduceOptions, RecordToProduce } from './producer/produce.ts'
export type { ProducedRecord, RecordOutcome } from './producer/produced-record.ts'
export type { CloseOptions, ProducerOptions, SendOptions, Transaction } from './producer/producer.ts'
export { Producer } from './producer/producer.ts'
export type { HeadersToSend, HeaderValue, RecordToSend } from './producer/queued-send.ts'
export type { GroupReader, OffsetToSend, TransactionGroup } from './producer/transaction-requests.ts'
export type { RetryOptions } from './retry.ts'
export { isRetriableError, isRetriableKafkaError, retrying } from './retry.ts'
export type { Router } from './routing.ts'
export * from './serde/index.ts'
export type { AcknowledgedRange, AcknowledgementOutcome, AcknowledgeType } from './share/acknowledgements.ts'
export type { ShareRetryOptions } from './share/retry-policy.ts'
export type { ShareConsumerOptions } from './share/share-consumer.ts'
export { ShareConsumer } from './share/share-consumer.ts'
export { type RetryRecordOptions, ShareBatch, ShareRecord } from './share/share-record.ts'
export type { FailedDelivery, ShareFailurePolicy, ShareRunOptions } from './share/share-run-options.ts'
export { shareConsumerSettings } from './share/share-settings.ts'
export type { ShareTopics } from './share/share-subscription.ts'
export type { OpenTelemetryApi } from './tracing/open-telemetry.ts'
export type { CallContext } from './user-code/call-context.ts'
export type { FailurePolicy, RetryTopic } from './user-code/failure-policy.ts'
