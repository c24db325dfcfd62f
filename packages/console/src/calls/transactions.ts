import { succeeded } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import { listAtCoordinators, orGap, requireLeader } from '@ottla/operations'
import { call, listing, name, pageOf, whole } from './call.ts'

/** The default of `transaction.max.timeout.ms`. */
const SILENT_MINUTES = 15
const CANDIDATES_MAX = 1_000

export const transactionReads = {
  transactions: call(listing, async ({ client, watch }, query) => {
    const gaps: string[] = []
    const onGap = (what: string, error: Error) => gaps.push(`Could not read ${what}: ${error.message}.`)
    const { transactions } = client.admin
    const isOpen = ({ state }: { state: string }) => /^(Ongoing|Prepare)/.test(state)
    const listAt = (id: number) => transactions.list({ brokerIds: [id] })
    const all = await listAtCoordinators(client.admin, 'transactions', listAt, onGap, (await watch.current()).topics)
    all.sort((a, b) => Number(isOpen(b)) - Number(isOpen(a)))
    const page = pageOf(all, query, (row) => `${row.transactionalId} ${row.state}`)
    const rows = page.rows.map(async (row) => {
      const open = isOpen(row)
        ? await orGap(row.transactionalId, transactions.describe(row.transactionalId), onGap)
        : undefined
      const topics = [...new Set(open?.partitions.map(({ topic }) => topic))].slice(0, 5)
      return { ...row, startMs: open?.startMs, timeoutMs: open?.timeoutMs, topics }
    })
    return { ...page, rows: await Promise.all(rows), gaps }
  }),

  /** Lists hanging transactions. Only partitions whose last stable offset is behind the end are checked. */
  hanging: call({ minutes: whole.default(SILENT_MINUTES) }, async ({ client: { admin }, watch }, { minutes }) => {
    const led = [...(await watch.current()).topics.values()].flatMap(({ name: topic, partitions }) =>
      partitions.flatMap(({ partition, end }) => (end ? [{ topic, partition, end, at: 'latest' as const }] : [])),
    )
    const stable = await admin.partitions.offsets(led, { isolation: 'read-committed' })
    const held = led.filter(({ end }, index) => stable[index]!.error === undefined && stable[index]!.offset < end)
    const candidates = held.slice(0, CANDIDATES_MAX).map(({ topic, partition }) => ({ topic, partition }))
    return admin.transactions.hanging(candidates, minutes * 60_000)
  }),
}

export const transactionChanges = {
  'abort-hanging-transaction': call(
    { topic: name, partition: whole, producerId: whole },
    async ({ client }, { producerId, ...partition }) => {
      const { admin } = client
      await requireLeader(client, partition)
      // Only a hanging transaction may be aborted here. Aborting a transaction that its coordinator still knows would
      // break its atomicity.
      const found = (await admin.transactions.hanging([partition], 0)).find((one) => one.producerId === producerId)
      if (found === undefined) throw new HttpError(409, `Producer ${producerId} has no hanging transaction there`)
      await admin.transactions.abort(partition, found)
    },
  ),

  'fence-producer': call({ transactionalId: name }, async ({ client }, { transactionalId }) => {
    succeeded(await client.admin.transactions.fence([transactionalId]))
  }),
}
