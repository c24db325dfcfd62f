/** A sync's topics keep only recent changes, so the query of a view starts at a new read of each of its tables. */
import type { Client } from '@ottla/client'
import { InputError } from '@ottla/record-io'
import { readTableOffsets, requestReads } from '../../sync-reads.ts'
import { syncHealth } from '../../work-problems.ts'
import type { Services } from '../adapter.ts'
import { apiOf } from './connectors.ts'

const POLL_MS = 250
/** A connector whose settings were just corrected shows its old failure until its task has restarted. */
const STOPPED_MS_MAX = 15_000
const WAITING_MS_MAX = 120_000

/** Follows one topic until a read has begun and ended in it. */
class ReadSearch {
  start: number | undefined
  isWhole = false
  isRequested = false
  topic: string | undefined
  #next: number | undefined

  async advance(client: Client, topic: string, from: number): Promise<void> {
    this.topic = topic
    const { earliest } = await client.admin.partitions.bounds({ topic, partition: 0 })
    const range = { from: Math.max(earliest, this.#next ?? from), until: 'end', isolation: 'read-committed' } as const
    for await (const { offset, headers } of client.read({ topic, partition: 0, ...range })) {
      this.#next = offset + 1
      const step = headers.find(({ key }) => key === '__ottla.read')?.value
      if (!step) continue
      if (headers.some(({ key }) => key === '__ottla.replace')) this.start = offset
      this.isWhole = this.start !== undefined && Buffer.from(step).toString().endsWith('.end')
      if (this.isWhole) return
    }
  }
}

/**
 * Returns the topic of each table, and the offset of a whole read. `ends` has the topics' ends at the time of the plan.
 * A later read is used whatever has caused it, such as the creation of the sync or another view.
 */
export async function awaitReads(
  services: Services,
  sync: string,
  tables: readonly string[],
  ends: ReadonlyMap<string, number>,
) {
  const { client } = services
  const connect = apiOf(services)
  const searches = new Map(tables.map((table) => [table, new ReadSearch()]))
  for (let workedMs = client.clock.now(); ; await client.clock.sleep(POLL_MS)) {
    // A state is stored after the records that it describes, so it is read before them.
    const offsets = await readTableOffsets(connect, sync)
    const existing = new Set((await client.admin.topics.list()).map(({ name }) => name))
    const due: string[] = []
    for (const [table, search] of searches) {
      const { state = 'waiting', topic, reason } = offsets.get(table) ?? {}
      if (!search.isWhole && topic !== undefined && existing.has(topic))
        await search.advance(client, topic, ends.get(topic) ?? 0)
      if (search.isWhole || state === 'waiting' || state === 'reading') continue
      if (!search.isRequested) due.push(table)
      else if (state === 'stopped') throw new InputError(`the sync ${sync} cannot read ${table}: ${reason}`)
      search.isRequested = true
    }
    if ([...searches.values()].every(({ isWhole }) => isWhole))
      return new Map([...searches].map(([table, { topic, start }]) => [table, { topic: topic!, start: start! }]))
    if (due.length > 0) await requestReads(connect, client.clock, sync, due)
    const { [`sync-${sync}-source`]: source } = await connect.list(['status'], 'health')
    const health = syncHealth(sync, source?.status, undefined, false)
    const unknown = tables.find((table) => !offsets.has(table))
    const limitMs = health.state === 'stopped' ? STOPPED_MS_MAX : WAITING_MS_MAX
    if (health.state === 'working' && unknown === undefined) workedMs = client.clock.now()
    else if (client.clock.now() - workedMs > limitMs)
      throw new InputError(
        `the sync ${sync} does not read its tables: ${health.state === 'working' ? `it has not found ${unknown}` : health.reason}`,
      )
  }
}
