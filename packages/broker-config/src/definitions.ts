import { type ConfigOf, camelCase, defineConfig, type Setting, type SettingTable } from '@ottla/platform/config'
import { auditSettings } from './settings/audit.ts'
import { authorizationSettings } from './settings/authorization.ts'
import { balancerSettings } from './settings/balancer.ts'
import { clientMetricsSettings } from './settings/client-metrics.ts'
import { clusterLinkSettings } from './settings/cluster-links.ts'
import { groupSettings } from './settings/group.ts'
import { groupKindsSettings } from './settings/group-kinds.ts'
import { groupsSettings } from './settings/groups.ts'
import { logSettings } from './settings/log.ts'
import { logCleanerSettings } from './settings/log-cleaner.ts'
import { metricsSettings } from './settings/metrics.ts'
import { nodeSettings } from './settings/node.ts'
import { quorumSettings } from './settings/quorum.ts'
import { quotasSettings } from './settings/quotas.ts'
import { remoteStorageSettings } from './settings/remote-storage.ts'
import { replicationSettings } from './settings/replication.ts'
import { saslSettings } from './settings/sasl.ts'
import { schemaRegistrySettings } from './settings/schema-registry.ts'
import { securitySettings } from './settings/security.ts'
import { socketsSettings } from './settings/sockets.ts'
import { topicSettings } from './settings/topic.ts'
import { topicPolicySettings } from './settings/topic-policy.ts'
import { transactionsSettings } from './settings/transactions.ts'
import { zookeeperSettings } from './settings/zookeeper.ts'

/** The broker settings grouped by subject, in the order of the reference page. */
export const brokerSubjects = {
  node: nodeSettings,
  sockets: socketsSettings,
  log: logSettings,
  'log-cleaner': logCleanerSettings,
  replication: replicationSettings,
  balancer: balancerSettings,
  'cluster-links': clusterLinkSettings,
  'topic-policy': topicPolicySettings,
  quorum: quorumSettings,
  groups: groupsSettings,
  'group-kinds': groupKindsSettings,
  transactions: transactionsSettings,
  security: securitySettings,
  sasl: saslSettings,
  authorization: authorizationSettings,
  audit: auditSettings,
  quotas: quotasSettings,
  'remote-storage': remoteStorageSettings,
  metrics: metricsSettings,
  'schema-registry': schemaRegistrySettings,
  zookeeper: zookeeperSettings,
} as const satisfies Record<string, SettingTable>

const brokerTable = {
  ...nodeSettings,
  ...socketsSettings,
  ...logSettings,
  ...logCleanerSettings,
  ...replicationSettings,
  ...balancerSettings,
  ...clusterLinkSettings,
  ...topicPolicySettings,
  ...quorumSettings,
  ...groupsSettings,
  ...groupKindsSettings,
  ...transactionsSettings,
  ...securitySettings,
  ...saslSettings,
  ...authorizationSettings,
  ...auditSettings,
  ...quotasSettings,
  ...remoteStorageSettings,
  ...metricsSettings,
  ...schemaRegistrySettings,
  ...zookeeperSettings,
}

export const brokerDefinition = defineConfig(brokerTable)
export const topicDefinition = defineConfig(topicSettings)
export const groupDefinition = defineConfig(groupSettings)
export const clientMetricsDefinition = defineConfig(clientMetricsSettings)

/** The parsed value of every broker setting, before synonyms are merged. */
export type BrokerSettings = ConfigOf<typeof brokerTable>

/** The effective settings of a topic: its overrides, or else the broker's defaults. */
export type TopicConfig = ConfigOf<typeof topicSettings>

const LISTENER_PREFIX = /^listener\.name\.[^.]+\.(.+)$/

/**
 * Finds the setting that a key in server.properties refers to. The prefix `listener.name.NAME.` limits a setting to one
 * listener, and a SASL mechanism may follow it: `listener.name.internal.plain.sasl.jaas.config`.
 */
export function brokerSettingOf(name: string): { baseName: string; setting: Setting } | undefined {
  const own = brokerDefinition.settings.get(name)
  if (own !== undefined) return { baseName: name, setting: own }
  let rest = LISTENER_PREFIX.exec(name)?.[1]
  while (rest !== undefined) {
    const setting = brokerDefinition.settings.get(rest)
    if (setting !== undefined) return { baseName: rest, setting }
    const dot = rest.indexOf('.')
    rest = dot === -1 ? undefined : rest.slice(dot + 1)
  }
  return undefined
}

/** Lists the topic or group settings that inherit a broker setting, as pairs of camelCase field names. */
export function inheritedFields(settings: ReadonlyMap<string, Setting>): { field: string; brokerField: string }[] {
  const fields: { field: string; brokerField: string }[] = []
  for (const [name, { synonym }] of settings) {
    if (synonym !== undefined) fields.push({ field: camelCase(name), brokerField: camelCase(synonym) })
  }
  return fields
}
