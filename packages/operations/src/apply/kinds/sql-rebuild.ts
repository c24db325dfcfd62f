import { InputError } from '@ottla/record-io'
import type { Services } from '../adapter.ts'
import type { Query } from './sql-catalog.ts'
import type { Statement } from './sql-preview.ts'

const POLL_MS = 500
/** The server repeats a step that has failed, so a problem must last this long. */
const PROBLEM_MS = 10_000

/** Rebuilds a table and waits for that, because later statements may need its new columns. */
export async function rebuildTable(services: Services, statement: Statement): Promise<void> {
  const { name, prelude, replacement, preview } = statement
  // Only a loss that the plan has shown is accepted.
  const verb = preview?.rebuild?.loss === undefined ? 'REBUILD' : 'REBUILD PARTIAL'
  await services.sql!.execute([...prelude, replacement.replace('CREATE OR REPLACE', verb)].join('\n'))
  await untilRebuilt(services, name)
}

/** Waits until the latest query of a table has taken it over. */
export async function untilRebuilt({ sql, client: { clock } }: Services, name: string): Promise<void> {
  let id: string | undefined
  for (let workedMs = clock.now(); ; await clock.sleep(POLL_MS)) {
    const [{ queryDescriptions }] = (await sql!.execute('SHOW QUERIES EXTENDED;')) as [{ queryDescriptions: Query[] }]
    id ??= queryDescriptions.findLast(({ sinks }) => sinks.includes(name))?.id
    const query = queryDescriptions.find((one) => one.id === id)
    if (query === undefined) throw new InputError('its rebuild was cancelled')
    if (query.rebuild === undefined) return
    if (query.rebuild.problem === undefined) workedMs = clock.now()
    else if (clock.now() - workedMs > PROBLEM_MS)
      throw new InputError(`its new query ${id} has stopped: ${query.rebuild.problem}`)
  }
}
