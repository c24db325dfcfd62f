import type { SourcePlugin } from '@ottla/connect'
import type { Flow } from '../flow.ts'
import { distribute, mirrorConnector } from '../mirror-connector.ts'
import { nameFilter } from '../name-filter.ts'
import { type CheckpointConfig, checkpointConfig, intervalMsOf } from '../settings.ts'
import { ASSIGNED_GROUPS, CheckpointTask, sourceOffsets } from './checkpoint-task.ts'

const connector = mirrorConnector(checkpointConfig, {
  name: 'Checkpoint',
  sides: (config) =>
    config.enabled && intervalMsOf(config, 'emit.checkpoints') !== undefined ? ['source', 'target'] : [],
  partitionFields: { group: 'string', topic: 'string', partition: 'number' },
  async plan(flow, tasksMax) {
    await flow.ensureInternalTopic('target', flow.policy.checkpointsTopic, 'checkpoints.topic.replication.factor')
    // Group IDs are untrusted, so encode them. A comma would split the list, and the worker would resolve a `${...}`
    // reference.
    const names = (await followedGroups(flow)).map(encodeURIComponent)
    return distribute(names, tasksMax).map((list) => ({ [ASSIGNED_GROUPS]: list }))
  },
  periodicJobs: ({ config }, replan) => [
    { name: 'group refresh', intervalMs: intervalMsOf(config, 'refresh.groups'), isDelayed: true, run: replan },
  ],
  start: (flow, context) => new CheckpointTask(flow, context),
})

/** Translates consumer group offsets, so that the groups can continue in the target cluster. */
export const mirrorCheckpointConnector: SourcePlugin = {
  ...connector,
  async validate(properties) {
    const problems = await connector.validate!(properties)
    const isOff = (name: string) => properties[name]?.trim().toLowerCase() === 'false'
    const syncsGroups = properties['sync.group.offsets.enabled']?.trim().toLowerCase() === 'true'
    if (isOff('enabled') || !syncsGroups) return problems
    const lacking = ['emit.checkpoints.enabled', 'emit.offset-syncs.enabled'].filter(isOff)
    return {
      ...problems,
      ...Object.fromEntries(lacking.map((name) => [name, `sync.group.offsets.enabled needs ${name}=true`])),
    }
  },
}

/** Returns the groups that match the filter and have a committed offset in a replicated topic. */
async function followedGroups(flow: Flow<CheckpointConfig>): Promise<string[]> {
  const { config } = flow
  const client = flow.client('source')
  const isChosen = nameFilter(config.groups, config['groups.blacklist'] ?? config['groups.exclude'])
  const groupIds = (await client.admin.groups.list())
    .filter(
      ({ groupId, protocolType }) =>
        groupId !== '' && ['', 'consumer', 'streams'].includes(protocolType) && isChosen(groupId),
    )
    .map(({ groupId }) => groupId)
  const offsets = await sourceOffsets(flow, groupIds)
  // Keep a group whose offsets could not be read. Otherwise a transient error would drop it until the next refresh.
  return [...new Set(groupIds)].filter((groupId) => offsets.get(groupId)?.length !== 0).sort()
}
