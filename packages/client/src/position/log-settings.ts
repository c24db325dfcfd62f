import { describeConfigsApi } from '@ottla/protocol/messages'
import type { Cluster } from '../cluster.ts'
import { describeCode } from '../errors.ts'

/** The settings of a topic that decide what its offsets mean. */
export interface LogSettings {
  readonly restoreEpoch: number
  /** `delete.retention.ms`, or Infinity if the topic is not compacted. */
  readonly tombstoneRetentionMs: number
}

const TOPIC_RESOURCE = 2
const NAMES = ['remote.log.restore.from', 'cleanup.policy', 'delete.retention.ms']

/** Leaves out the topics that are missing, and those whose settings cannot be read: a reader needs no DescribeConfigs. */
export async function readLogSettings(cluster: Cluster, topics: readonly string[]): Promise<Map<string, LogSettings>> {
  const found = new Map<string, LogSettings>()
  const connection = await cluster.connection('any', 'control')
  if (topics.length === 0 || connection.versionsOf(describeConfigsApi.key) === undefined) return found
  const { results } = await connection.send(describeConfigsApi, {
    resources: topics.map((resourceName) => ({ resourceType: TOPIC_RESOURCE, resourceName, configurationKeys: NAMES })),
  })
  for (const { resourceName, errorCode, configs } of results) {
    const error = describeCode(errorCode, `settings of ${resourceName}`)
    if (error?.retriable && error.errorName !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error
    if (error !== undefined) {
      cluster.logger?.debug({ topic: resourceName, error }, 'checking a position without the settings of its topic')
      continue
    }
    const [restore, policy, retentionMs] = NAMES.map((wanted) => configs.find(({ name }) => name === wanted)?.value)
    found.set(resourceName, {
      restoreEpoch: Number(restore?.split(':')[1] ?? -1),
      tombstoneRetentionMs: policy?.includes('compact') ? Number(retentionMs ?? 0) : Infinity,
    })
  }
  return found
}
