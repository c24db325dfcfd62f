import { findTopic } from '@ottla/operations'
import {
  applyPlan,
  type ClusterPlan,
  checkTarget,
  chooseSnapshot,
  planCluster,
  reportLosses,
} from '@ottla/operations/restore'
import { REMOTE_METADATA_TOPIC } from '@ottla/tiered-storage'
import { withClient } from '../connection/cluster-access.ts'
import { InputError } from '../errors/report.ts'
import { counted } from '../output/amounts.ts'
import { printRows } from '../output/format.ts'
import { printNotice } from '../output/status-line.ts'
import { isConfirmed } from '../prompts/confirm.ts'
import { onNotice, type RestoreOptions } from './restore.ts'
import { withStore } from './store-access.ts'

export interface RestoreClusterOptions extends Omit<RestoreOptions, 'topicId' | 'partitions' | 'config'> {
  readonly snapshot?: string
  readonly keepOffsets?: readonly string[]
}

/** Rebuilds an empty cluster from the store. Every step can be repeated, so a second run completes an interrupted one. */
export function restoreCluster(flags: RestoreClusterOptions): Promise<void> {
  const options = { ...flags, onNotice }
  return withClient(options, async (client) => {
    const ownId = (await findTopic(client, REMOTE_METADATA_TOPIC))?.id
    if (ownId === undefined) {
      throw new InputError(
        `the cluster has no ${REMOTE_METADATA_TOPIC}; start all its brokers with the store's settings`,
      )
    }
    const plan = await withStore(options, async (storage) =>
      planCluster(storage, await chooseSnapshot(storage, ownId, options.snapshot), options),
    )
    await checkTarget(client, plan, options)
    reportLosses(plan.losses, options)
    for (const subject of plan.omitted) onNotice(`not in the snapshot: ${subject}`)
    for (const note of plan.notes) onNotice(`note: ${note}`)
    const summary = summarize(plan)
    const action = `restore ${summary}${options.takeOver ? ', and take its objects from the old cluster' : ''}`
    if (await isConfirmed(options, action)) {
      await applyPlan(client, plan, options)
      onNotice(`restored ${summary}. Records that were not yet in the store are lost`)
      if (!options.takeOver) printNotice('if the old cluster will never run again, repeat this with --take-over')
    }
    const rows = plan.topics.map(({ name, partitions, plans, records }) => ({
      topic: name,
      partitions,
      source: plans.length > 0 ? 'segments' : records.length > 0 ? 'snapshot' : 'none',
      offsets: plans.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, records.flat().length),
    }))
    printRows(rows, ['topic', 'partitions', 'source', 'offsets'], options.output)
  })
}

function summarize({ clusterId, savedMs, topics, groups, acls, users, quotas }: ClusterPlan): string {
  const lists = { topic: topics, group: groups, ACL: acls, credential: users, quota: quotas }
  const counts = Object.entries(lists).map(([noun, { length }]) => counted(length, noun))
  return `the cluster ${clusterId} as of ${new Date(savedMs).toISOString()}, with ${counts.join(', ')}`
}
