import type { LinkImage } from '@ottla/metadata'
import { endsWithin, shorten } from '@ottla/platform'
import type { LinkReport } from '@ottla/protocol/records'
import { type Cutover, explainFailure } from './cutover.ts'
import type { LinkSync } from './link-sync.ts'
import { abridge } from './problems.ts'
import type { LeaderReports } from './progress.ts'
import { type LinkedTopic, listTopics } from './stored-links.ts'

/** How long a description waits for a broker of this cluster. */
const LEADERS_MS = 3_000
const PARTITIONS_SHOWN_MAX = 3

/** Converts a link's definition to the fields of the protocol. */
export function toDefinition({ topics, excludePattern = null, ...link }: LinkImage) {
  return { ...link, excludePattern, topicNames: [...topics] }
}

/** Describes a link with the current lag of its topics, and the outcome of its last sync. */
export async function describeLink(sync: LinkSync, cutover: Cutover): Promise<LinkReport['links'][number]> {
  const { context, progress, groups, link } = sync
  const copying = listTopics(context, link.name, 'copying')
  const isSourceReachable = copying.length === 0 || (await sync.probe(copying))
  const asking = progress.askLeaders()
  const leaders = (await endsWithin(context.platform.clock, LEADERS_MS, asking)) ? await asking : undefined
  const changelogs = listTopics(context, link.name).filter(
    ({ name, isFailedOver }) => isFailedOver && name.endsWith('-changelog'),
  )
  const note = (subject: string, names: readonly string[]) =>
    names.length === 0 ? [] : [shorten(`${subject}: ${names.join(', ')}`, 1_000)]
  return {
    ...toDefinition(sync.link),
    isSourceReachable,
    syncedMs: sync.syncedMs,
    problems: abridge([
      ...sync.problems,
      ...cutover.obstacles,
      ...(leaders?.problems ?? ['a broker of this cluster does not respond']),
      ...(leaders === undefined ? [] : describeStalls(copying, leaders)),
    ]),
    notes: [
      ...abridge(listTopics(context, link.name).flatMap(describeWarning)),
      ...note('these topic settings are not copied', [...sync.topics.skippedSettings]),
      ...note("the source's own links stay behind", sync.sourceLinks),
      ...note(
        'after a failover, aggregates can miss or repeat the last records. For exact ones, rebuild the applications and queries of',
        changelogs.map(({ name }) => name),
      ),
      ...abridge([...groups.notes, ...sync.schemas.notes, ...sync.histories.listNotes(listTopics(context, link.name))]),
    ],
    topics: listTopics(context, link.name)
      .sort((one, other) => (one.name < other.name ? -1 : 1))
      .map((topic) => ({
        name: topic.name,
        state: topic.state,
        cause: topic.state === 'failed' ? explainFailure(topic) : topic.cause,
        lag: topic.missingCount ?? (topic.state === 'failed' ? -1 : progress.lagOf(topic)),
        partitions: progress.of(topic),
        warning: topic.warning ?? null,
      })),
    groups: [...groups.reports.values()].sort((one, other) => (one.groupId < other.groupId ? -1 : 1)),
  }
}

function describeWarning({ name, state, warning }: LinkedTopic): string[] {
  const remedy = state === 'copying' ? '. To copy it again, delete the topic in this cluster' : ''
  return warning === undefined ? [] : [`topic ${name} may differ from the source in ${warning}${remedy}`]
}

/** Returns one message for each cause, so that an outage of many partitions does not hide the other problems. */
function describeStalls(topics: readonly LinkedTopic[], leaders: LeaderReports): string[] {
  const byProblem = new Map<string, string[]>()
  for (const topic of topics) {
    for (const [partition, status] of leaders.of(topic).entries()) {
      const problem = status === undefined ? 'no leader in this cluster is copying' : status.problem
      if (problem === null) continue
      if (!byProblem.has(problem)) byProblem.set(problem, [])
      byProblem.get(problem)!.push(`${topic.name}-${partition}`)
    }
  }
  return Array.from(
    byProblem,
    ([problem, names]) => `${abridge(names.sort(), PARTITIONS_SHOWN_MAX).join(', ')}: ${problem}`,
  )
}
