/** Finds and controls the two connectors of a sync. */

import type { Client } from '@ottla/client'
import type { Properties } from '@ottla/connect'
import { namesOf } from '@ottla/connect-databases/sync'
import { readTableOffsets, stopConnector } from '@ottla/operations/internal/sync-reads'
import { needsSink, type TableOffset } from '@ottla/operations/internal/sync-tables'
import { parseSyncName } from '@ottla/operations/internal/work-problems'
import type { GapListing } from '@ottla/platform/gaps'
import type { ConnectApi, ConnectorStatus } from '@ottla/platform/internal/connect-api'
import { NodeClock } from '@ottla/platform/node'
import type { ClusterAccess } from '../connection/cluster-access.ts'
import { type ConnectAccess, connectApi } from '../connection/connect-api.ts'
import { InputError } from '../errors/user-errors.ts'
import type { OutputFormat } from '../output/format.ts'
import { findServiceAccess } from '../profile/service-access.ts'

export interface SyncOptions extends ClusterAccess, Partial<ConnectAccess> {
  readonly profile?: string
  readonly output: OutputFormat
}

export interface Connector {
  readonly info: { readonly name: string; readonly config: Properties }
  readonly status?: ConnectorStatus
}

/** A sync whose creation or deletion was interrupted has only one connector. */
export type Sync = { readonly name: string } & Partial<Record<'source' | 'sink', Connector>>

const WORKER = {
  name: 'a Connect worker',
  advice: 'use --url for another worker, or start the broker with --with connect, or with --with tables for Iceberg',
}
export const POLL_MS = 250

export class SyncConnectors {
  readonly api: ConnectApi

  constructor(options: SyncOptions) {
    this.api = connectApi(findServiceAccess('connect', options), WORKER)
  }

  async list(): Promise<Sync[]> {
    const all = await this.api.list(['info'])
    const statuses = await this.api.list(['status'], 'lag', 'health')
    const syncs = new Map<string, Sync>()
    for (const [connector, { info }] of Object.entries(all)) {
      const { name, role = '' } = parseSyncName(connector) ?? {}
      if (name !== undefined) syncs.set(name, { ...syncs.get(name), name, [role]: { ...statuses[connector], info } })
    }
    return [...syncs.values()].sort((one, other) => one.name.localeCompare(other.name))
  }

  async find(name: string): Promise<Sync> {
    const sync = (await this.list()).find((one) => one.name === name)
    if (sync === undefined) throw new InputError(`there is no sync ${name}; ottla sync list shows the existing ones`)
    return sync
  }

  async findWhole(name: string): Promise<Required<Sync>> {
    const { source, sink } = await this.findRunnable(name)
    if (sink !== undefined) return { name, source, sink }
    throw new InputError(`the sync ${name} has no target, because only live views read it; change it with ottla apply`)
  }

  /** Also returns a sync that was declared without a target. */
  async findRunnable(name: string): Promise<Sync & { readonly source: Connector }> {
    const sync = await this.find(name)
    const { source } = sync
    if (source !== undefined && isComplete(sync)) return { ...sync, source }
    throw new InputError(
      `the sync ${name} has lost its ${source ? 'sink' : 'source'} connector; delete it, and create it again`,
    )
  }

  readTables(name: string): Promise<Map<string, TableOffset>> {
    return readTableOffsets(this.api, name)
  }

  async listGaps(name: string): Promise<(GapListing & { readonly connector: string })[]> {
    const { source, sink } = namesOf(name)
    const gaps = await this.api.gaps()
    return gaps.filter(({ connector }) => connector === source || connector === sink)
  }

  /** Resolves when the connector's tasks have ended. */
  stop(connector: string): Promise<void> {
    return stopConnector(this.api, new NodeClock(), connector)
  }
}

export function isComplete({ source, sink }: Sync): boolean {
  return source !== undefined && (sink !== undefined || !needsSink(source.info.config))
}

/** Returns the topics of a sync's tables, and that of its schema history. */
export async function listTopics(client: Client, name: string): Promise<string[]> {
  const { topicPrefix } = namesOf(name)
  const topics = (await client.admin.topics.list()).map((topic) => topic.name)
  return topics.filter((topic) => topic.startsWith(`${topicPrefix}.`) || topic === `${topicPrefix}-history`)
}

/** Returns the end offset of each topic that exists. */
export async function readEnds(client: Client, name: string): Promise<Map<string, number>> {
  const topics = await listTopics(client, name)
  const ends = await client.admin.partitions.offsets(
    topics.map((topic) => ({ topic, partition: 0, at: 'latest' as const })),
  )
  return new Map(ends.flatMap((end) => (end.error === undefined ? [[end.topic, end.offset]] : [])))
}

/** Returns why a connector does not run, or undefined if it does. */
export function findFailure({ info, status }: Connector): string | undefined {
  const broken = [status?.connector, ...(status?.tasks ?? [])].find(
    (one) => one !== undefined && !['RUNNING', 'UNASSIGNED', 'RESTARTING'].includes(one.state),
  )
  return (
    broken && `${info.name} is ${broken.state}${broken.state === 'FAILED' ? `: ${broken.trace?.split('\n')[0]}` : ''}`
  )
}
