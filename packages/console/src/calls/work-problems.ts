import {
  findConnectorProblems,
  findLinkProblems,
  findQueryProblems,
  overtakenProblem,
  unknownProblem,
  type WorkProblem,
} from '@ottla/operations/internal/work-problems'
import { loginHeaders } from '../access/authorization.ts'
import { fetchJson } from '../fetch-json.ts'
import { call } from './call.ts'
import { connectFor } from './connectors.ts'
import { hasNothingToShow } from './gaps.ts'

const ORDER = ['stopped', 'overtaken', 'waiting', 'unknown', 'paused']

export const workReads = {
  /** Lists the connectors, syncs, queries, links and groups that the user may see and that do not work, the worst first. */
  'work-problems': call({}, async (context) => {
    const { client, credentials, sqlUrl, watch } = context
    const checks: Record<string, () => Promise<WorkProblem[]>> = {
      connect: async () => findConnectorProblems(await connectFor(context, 'describe-configs'), client),
      sql: async () =>
        sqlUrl === undefined
          ? []
          : findQueryProblems((_, path) =>
              fetchJson('The SQL server', sqlUrl.replace(/\/$/, '') + path, { headers: loginHeaders(credentials) }),
            ),
      links: () => findLinkProblems(client),
      groups: async () => {
        const { groups, topics } = await watch.current()
        return [...groups].flatMap(([id, { positions }]) =>
          overtakenProblem(id, positions, ({ topic, partition }) => topics.get(topic)?.partitions[partition]?.start),
        )
      },
    }
    const lists = Object.entries(checks).map(([name, check]) =>
      check().catch((error: unknown) => (hasNothingToShow(error) ? [] : [unknownProblem(name, error)])),
    )
    return (await Promise.all(lists))
      .flat()
      .sort((one, other) => ORDER.indexOf(one.problem) - ORDER.indexOf(other.problem))
  }),
}
