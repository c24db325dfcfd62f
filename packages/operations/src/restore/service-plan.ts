/** Decides how each service continues after a restore. */
import {
  findLeftBehind,
  findStateByRecord,
  findStateNamed,
  neverExpires,
  sqlCommandTopicOf,
} from '@ottla/client/service-topics'
import type { SavedLink, SavedRecord } from '@ottla/tiered-storage/recovery'
import type { PlannedGroup, PlannedTopic } from './plan.ts'
import { decode } from './saved-records.ts'
import { readQueries } from './sql-queries.ts'

const NOTES: Readonly<Record<string, string>> = {
  connectors: 'connectors and tables stay paused until --take-over',
  'source-offsets':
    'source connectors continue at their saved offsets, and do not send the lost records again. Each opens a gap. To get those records, reset their offsets before --take-over',
  'schema-history':
    'before --take-over, point schema.history.internal.kafka.bootstrap.servers of MySQL connectors to this cluster. If a table was altered since the snapshot, reset their offsets too',
  statements: 'SQL queries compute their results again from all restored records, and from no others',
}

/** Returns the state of a service that a topic holds, whatever the topic's name is. */
export function findPart(name: string, records: readonly (readonly SavedRecord[])[]) {
  const decoded = () => records.flat().map(({ key, value }) => ({ key: decode(key ?? ''), value: decode(value ?? '') }))
  return (findStateNamed(name) ?? findStateByRecord(decoded()))?.part
}

export function planServices(
  saved: readonly PlannedTopic[],
  savedGroups: readonly PlannedGroup[],
  savedLinks: readonly SavedLink[],
) {
  const tiered = new Map(saved.filter(({ plans }) => plans.length > 0).map((topic) => [topic.name, topic]))
  // A link creates its own topics. Segments are restored all the same, because the source may no longer have them.
  const relinked = new Set(savedLinks.flatMap(({ copying }) => copying).filter((name) => !tiered.has(name)))
  const topics = saved
    .filter(({ name }) => !relinked.has(name))
    .map((topic) => (topic.part === 'statements' && !canRecompute(topic, tiered) ? { ...topic, records: [] } : topic))
  const filled = topics.filter(({ plans, records }) => plans.length + records.flat().length > 0)
  const filledNames = new Set(filled.map(({ name }) => name))
  const isRecomputed = (name: string) => filledNames.has(sqlCommandTopicOf(name) ?? '')
  const empty = topics.filter(({ name, plans, records }) => plans.length + records.length === 0 && !isRecomputed(name))
  const { omittedIds, notes: omitted } = findLeftBehind(
    { topics: [], groupIds: savedGroups.map(({ groupId }) => groupId) },
    {
      topics: [...empty, ...topics.filter(({ name, part }) => part === 'statements' && !filledNames.has(name))].map(
        ({ name }) => name,
      ),
      groupIds: [],
    },
  )
  const lasting = empty.filter(
    ({ name, configs }) =>
      findStateNamed(name) === undefined &&
      (configs['cleanup.policy'] === 'compact' || neverExpires(configs['retention.ms'])),
  )
  if (lasting.length > 0)
    omitted.push(`the records of these topics that never expire: ${lasting.map(({ name }) => name).join(', ')}`)
  // The changelogs are lost, so a query must read its input again.
  const rewind = ({ topic, partition }: PlannedGroup['offsets'][number]) => ({
    topic,
    partition,
    offset: tiered.get(topic)?.plans.find((plan) => plan.partition.partition === partition)?.startOffset ?? 0,
  })
  const groups = addQueryInputs(savedGroups, filled, saved)
  const planGroups = (areLinked: boolean) =>
    groups.flatMap((group) => {
      const offsets = group.offsets.filter(({ topic }) => relinked.has(topic) === areLinked)
      if (omittedIds.has(group.groupId) || offsets.length === 0) return []
      return [{ ...group, offsets: isRecomputed(group.groupId) ? offsets.map(rewind) : offsets }]
    })
  const notes = [...new Set(filled.flatMap(({ part }) => NOTES[part ?? ''] ?? []))]
  const links = savedLinks.flatMap((link) => planLink(link, tiered, notes))
  return { topics, groups: planGroups(false), linkedGroups: planGroups(true), links, omitted, notes }
}

/** A query that starts again would append its results a second time to an output topic that is restored. */
function canRecompute(commands: PlannedTopic, tiered: ReadonlyMap<string, unknown>): boolean {
  return readQueries(commands)?.every(({ output = '' }) => !tiered.has(output)) ?? false
}

/**
 * Gives each SQL query an offset in all of its inputs. The statements may have been saved later than the offsets, and
 * a query without offsets would start at the end.
 */
function addQueryInputs(
  savedGroups: readonly PlannedGroup[],
  filled: readonly PlannedTopic[],
  saved: readonly PlannedTopic[],
): PlannedGroup[] {
  const topics = new Map(saved.map((topic) => [topic.name, topic]))
  const groups = new Map(savedGroups.map((group) => [group.groupId, group]))
  const queries = filled.filter(({ part }) => part === 'statements').flatMap((topic) => readQueries(topic) ?? [])
  for (const { groupId, inputs, output } of queries.filter(({ isEnded }) => !isEnded)) {
    const names = new Set([...inputs, ...(groups.get(groupId)?.offsets ?? []).map(({ topic }) => topic)])
    const offsets = [...names].flatMap((topic) =>
      Array.from({ length: topics.get(topic)?.partitions ?? 0 }, (_, partition) => ({ topic, partition, offset: 0 })),
    )
    const startsEmpty = topics.get(output ?? '')?.records.length === 0
    groups.set(groupId, { groupId, isShare: false, offsets, output: startsEmpty ? output : undefined })
  }
  return [...groups.values()]
}

/** Leaves the topics out of a link that the restore makes ordinary ones. Appends to `notes`. */
function planLink({ settings, copying, ended }: SavedLink, tiered: ReadonlyMap<string, unknown>, notes: string[]) {
  const { name, topicPattern, excludePattern } = settings
  const restored = copying.filter((topic) => tiered.has(topic))
  if (restored.length > 0)
    notes.push(`these topics leave the link ${name}, and keep their stored records: ${restored.join(', ')}`)
  const left = new Set([...restored, ...ended])
  const topics = settings.topics.filter((topic) => !left.has(topic))
  if (topics.length === 0 && topicPattern === '') return []
  notes.push(
    `the link ${name} starts with --take-over, and then copies its topics again. Groups that the source does not have read them from the start`,
  )
  if (settings.syncsAcls)
    notes.push(
      `the link ${name} will not revoke the restored ACLs. Delete those that it had copied, and it copies them again`,
    )
  const excluded = topicPattern === '' ? [] : [...left].map((topic) => topic.replaceAll('.', '\\.'))
  return [{ ...settings, topics, excludePattern: [...excluded, excludePattern].filter(Boolean).join('|') }]
}
