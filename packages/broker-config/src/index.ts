export { ipAddress } from '@ottla/security/acl'
export {
  applyIncremental,
  applyReplacing,
  type ConfigChanges,
  type ConfigOperation,
  type ConfigOutcome,
  type ConfigScope,
  type ConfigTarget,
  configOperations,
  newTopicConfigProblem,
  settingOf,
} from './alter.ts'
export { type AuditFacts, type AuditRules, parseAuditRules } from './audit-rules.ts'
export type { BrokerConfig, ConfigLayers, ConfigWarning } from './broker-config.ts'
export { type ConfigRule, parseConfigRule } from './config-rules.ts'
export {
  type BrokerSettings,
  brokerDefinition,
  brokerSettingOf,
  brokerSubjects,
  clientMetricsDefinition,
  groupDefinition,
  type TopicConfig,
  topicDefinition,
} from './definitions.ts'
export {
  configSources,
  type DescribedSetting,
  describeBrokerConfig,
  describeBrokerDefaults,
  describeClientMetricsConfig,
  describeGroupConfig,
  describeTopicConfig,
} from './describe.ts'
export { resolveConsumerGroupConfig } from './group-config.ts'
export { groupSessionProblem, groupValuesOutOfLimits, ownValue, valueInForce } from './group-values.ts'
export { brokerNameWarnings, supportWarnings } from './known-names.ts'
export { resetDurationMs } from './limits.ts'
export { advertisedOf, hasName, LISTENER_SETTINGS, wantedListeners } from './listener-changes.ts'
export {
  formatListener,
  hasSasl,
  hasTls,
  type ListenerAddress,
  PROTOCOLS,
  parseAddress,
  parseListener,
  parseProtocolMap,
  parseVoter,
  type QuorumVoter,
  type SecurityProtocol,
  type ServerAddress,
  splitList,
} from './listeners.ts'
export { OPEN_LISTENERS_WARNING, openListeners } from './open-listeners.ts'
export {
  type ParsedBrokerConfig,
  type ParseOptions,
  parseBrokerConfig,
  withDynamicConfigs,
} from './parse-broker-config.ts'
export { parseRestoreSource, RESTORE_SETTING, type RestoreSource } from './restore-source.ts'
export { UNSECURED_VALIDATOR } from './security-classes.ts'
export { STANDARD_AUTHORIZER } from './settings/authorization.ts'
export { RACK_AWARE_SELECTOR } from './settings/replication.ts'
export { singleNodeSettings } from './single-node.ts'
export { isUnderstood } from './stored-settings.ts'
export { type SubjectStrategy, subjectStrategies } from './subject-strategies.ts'
export { SAME_AS_TOTAL } from './tiering-rules.ts'
export { resolveTopicConfig } from './topic-config.ts'
export { matchesTopicPattern } from './topic-patterns.ts'
export { refusedSettings } from './unsupported-settings.ts'
export { withoutZooKeeper } from './without-zookeeper.ts'
