import type { Instance } from './instance.ts'
import { decodeOffsetMetadata } from './tasks/offset-metadata.ts'

/**
 * Reports the stores that have no changelog, although the application has processed their input. It runs before the
 * changelogs are created, so an application that stops at this gap meets it again at its next start.
 */
export async function reportNewStores({ client, planner, settings, topology, gaps }: Instance): Promise<void> {
  const declared = settings.storesStartingEmpty
  if (declared.includes('*')) return
  const changelogs = planner.subtopologies
    .flatMap((one) => planner.changelogsOf(one))
    .filter(({ store, isSource }) => !isSource && !declared.includes(store))
  const listTopics = async () => new Map((await client.admin.topics.list()).map((one) => [one.name, one]))
  if (changelogs.length === 0) return
  const before = await listTopics()
  if (changelogs.every(({ topic }) => before.has(topic))) return
  // A reset commits offsets without a time, and so declares where the stores begin.
  const processed = new Set(
    (await client.admin.groups.committed(settings.applicationId))
      .filter(({ metadata }) => decodeOffsetMetadata(metadata ?? '').partitionTime >= 0)
      .map(({ topic }) => topic),
  )
  if (processed.size === 0) return
  // Another instance of a new application may have created the changelogs, and then made these commits.
  const existing = await listTopics()
  const { pipeline, sources } = planner
  for (const { store, topic } of changelogs) {
    if (existing.has(topic)) continue
    // The first user of a store fills it. Later ones, such as joins, read it for other input.
    const [owner] = topology.stores.get(store)!.users
    const own = pipeline.lineageOf([topology.nodes.get(owner!)!])
    const input = sources
      .of([own, ...pipeline.findWriters(own).values()].flat(), existing)
      .find((one) => processed.has(one))
    if (input === undefined) continue
    const detail = `the store ${store} has no changelog, but the application has already processed records of ${input}`
    gaps.report({ code: 'STORE_STARTED_LATE', subject: store, detail })
  }
}
