import { DataError, type SinkContext, type SinkRecord } from '@ottla/connect'
import { type Action, formatVersion, planAction } from './document.ts'
import type { BulkItem } from './search-client.ts'
import type { ElasticsearchSettings } from './settings.ts'

/** The versions of a moved key start here, above all offsets, so that the topic is consulted only once for it. */
const MOVED_VERSION = 2 ** 52

/**
 * Returns a replacement for each conflicting action that is in fact the newest one of its document. Offsets order only
 * the records of one partition of one topic. A document is therefore newer than a record only if the record's own
 * partition has that document at the offset of its version.
 */
export async function findMovedKeys(
  actions: readonly Action[],
  items: readonly BulkItem[],
  settings: ElasticsearchSettings,
  context: SinkContext,
): Promise<Map<Action, Action>> {
  const moved = new Map<Action, Action>()
  if (context.readAt === undefined || settings['external.version.header'] !== '') return moved
  const suspects = new Map<string, { readonly action: Action; readonly version: number }[]>()
  for (const index of new Map(items.map((_, at) => [actions[at]!.target, at])).values()) {
    const action = actions[index]!
    if (items[index]!.status !== 409 || !action.options.includes('external')) continue
    const { originalTopic, originalPartition, originalOffset } = action.record
    const version = Number(/current version \[(\d+)\]/.exec(items[index]!.error?.reason ?? '')?.[1])
    let options = Number.isSafeInteger(version + 1) ? formatVersion(Math.max(version + 1, MOVED_VERSION)) : ''
    if (version === originalOffset) options = formatVersion(version, 'external_gte')
    else if (version < MOVED_VERSION) {
      const key = `${originalTopic} ${originalPartition}`
      if (!suspects.get(key)?.push({ action, version })) suspects.set(key, [{ action, version }])
    }
    moved.set(action, { ...action, options })
  }
  for (const group of suspects.values()) {
    const { originalTopic: topic, originalPartition: partition } = group[0]!.action.record
    const targets = new Map<number, string | undefined>()
    for await (const record of context.readAt(
      { topic, partition },
      group.map(({ version }) => version),
    ))
      targets.set(record.originalOffset, findTarget(record, settings))
    for (const { action, version } of group) if (targets.get(version) === action.target) moved.delete(action)
  }
  return moved
}

function findTarget(record: SinkRecord, settings: ElasticsearchSettings): string | undefined {
  try {
    return planAction(record, settings)?.target
  } catch (error) {
    if (error instanceof DataError) return undefined
    throw error
  }
}
