/** Updates, repairs and deletes syncs. */

import { isDeepStrictEqual } from 'node:util'
import { succeeded } from '@ottla/client'
import { planUpdate } from '@ottla/connect-databases/internal/plan-update'
import { addressOfSource, kindOf, withConnection } from '@ottla/connect-databases/sync'
import { requestReads } from '@ottla/operations/internal/sync-reads'
import { messageOf } from '@ottla/platform'
import { NodeClock } from '@ottla/platform/node'
import { withClient } from '../connection/cluster-access.ts'
import { InputError, UsageError } from '../errors/user-errors.ts'
import { printData, printOutcome } from '../output/format.ts'
import { type ConfirmOptions, isConfirmed } from '../prompts/confirm.ts'
import { readAddress, reportUnused } from './create-sync.ts'
import { listTopics, SyncConnectors, type SyncOptions } from './sync-connectors.ts'

/** Returns the one table that a full or unqualified name means. */
export function findTable(given: string, labels: readonly string[]): string {
  const matches = labels.includes(given)
    ? [given]
    : labels.filter((label) => label.toLowerCase().endsWith(`.${given.toLowerCase()}`))
  if (matches.length === 1) return matches[0]!
  throw new InputError(
    matches.length === 0 ? `the sync has no table ${given}` : `${given} can mean ${matches.join(' or ')}`,
  )
}

interface UpdateOptions extends SyncOptions {
  readonly from?: string
  readonly to?: string
  readonly upgrade?: boolean
}

export async function updateSync(name: string, options: UpdateOptions): Promise<void> {
  const { from, to, upgrade = false } = options
  if (from === undefined && to === undefined && !upgrade) throw new UsageError('give --from, --to or --upgrade')
  const connectors = new SyncConnectors(options)
  const sync = await connectors.findWhole(name)
  const plan = await planUpdate({
    name,
    from: from === undefined ? undefined : readAddress('--from', from),
    to:
      to === undefined || (to === 'tables' && !('connection.url' in sync.sink.info.config))
        ? undefined
        : readAddress('--to', to),
    upgrades: upgrade,
    source: sync.source.info.config,
    sink: sync.sink.info.config,
  })
  reportUnused(plan)
  const changed = (['sink', 'source'] as const).filter(
    (role) => !isDeepStrictEqual(plan[role], { ...sync[role].info.config }),
  )
  for (const role of changed) await connectors.api.configure(sync[role].info.name, plan[role])
  printOutcome(
    `the sync ${name} ${changed.length > 0 ? 'continues with its new' : 'already has these'} settings`,
    { name, changed },
    options.output,
  )
}

export async function repairTable(name: string, given: string, options: SyncOptions): Promise<void> {
  const connectors = new SyncConnectors(options)
  const { sink } = await connectors.findRunnable(name)
  const table = findTable(given, [...(await connectors.readTables(name)).keys()])
  await requestReads(connectors.api, new NodeClock(), name, [table])
  if (sink !== undefined) await connectors.api.restart(sink.info.name, { onlyFailed: true })
  printOutcome(
    `${table} is copied again; ottla sync status ${name} shows its progress`,
    { name, table },
    options.output,
  )
}

interface DeleteOptions extends SyncOptions, ConfirmOptions {
  readonly keepSlot?: boolean
  readonly from?: string
}

/** The connectors go last, because their settings are what a second attempt needs. */
export async function deleteSync(name: string, options: DeleteOptions): Promise<void> {
  const connectors = new SyncConnectors(options)
  const { source, sink } = await connectors.find(name)
  const slot = options.keepSlot ? undefined : source?.info.config['slot.name']
  const action = `delete the sync ${name} with its topics${slot ? ` and the replication slot ${slot}` : ''}, and keep the copied tables`
  if (!(await isConfirmed(options, action, 'refuse'))) return printData({ dryRun: true, action }, options.output)
  const existing = [source, sink].flatMap((connector) => connector?.info.name ?? [])
  await withClient(options, async (client) => {
    for (const connector of existing) await connectors.stop(connector)
    if (slot !== undefined) {
      const { config } = source!.info
      const from = options.from === undefined ? addressOfSource(config) : readAddress('--from', options.from)
      await withConnection(from, async (connection) => kindOf(from)!.release?.(connection, config)).catch(
        (cause: unknown) => {
          throw new InputError(
            `the sync is stopped, but its slot was not dropped: ${messageOf(cause)}; try again, or add --keep-slot`,
          )
        },
      )
    }
    for (const connector of existing) await connectors.api.resetOffsets(connector)
    const owned = await listTopics(client, name)
    if (owned.length > 0) succeeded(await client.admin.topics.delete(owned))
  })
  for (const connector of existing) await connectors.api.delete(connector)
  const kept = options.keepSlot && source?.info.config['slot.name']
  printOutcome(
    `deleted the sync ${name}${kept ? `; PostgreSQL keeps its log until you drop the slot ${kept}` : ''}`,
    { name, droppedSlot: slot ?? null },
    options.output,
  )
}
