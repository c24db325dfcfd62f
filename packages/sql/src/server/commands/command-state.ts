import type { Client, RecordToSend } from '@ottla/client'
import { Catalog, topicsOf } from '../../catalog/catalog.ts'
import type { Command } from '../../catalog/command.ts'
import type { QueryOrigin } from '../cluster/query-origin.ts'
import { commitStartOffsets, type StartOffsets } from '../cluster/start-offsets.ts'
import { type GapCommand, StoredGaps } from './gap-commands.ts'

/** The topic that the server of a `DROP ... DELETE TOPIC` deletes after it has written the command. */
export interface TopicDeletion {
  readonly topic: string
  /** False if the topic was missing already, so that at most its subjects are deleted. */
  readonly exists: boolean
  /** Undefined if the brokers have no topic ids. */
  readonly topicId: string | undefined
  readonly deletesSubjects: boolean
  /** After this time, the other servers assume that the deletion has failed. */
  readonly untilMs: number
}

/** A command with the result that its author received. `GET /status` reports that result on every server. */
export interface LoggedCommand extends Command {
  readonly commandId: string
  readonly message: string
  readonly queryId?: string | undefined
  readonly origin?: QueryOrigin | undefined
  readonly deletion?: TopicDeletion | undefined
  /** True in the first command of a service that has recorded creators from its start. */
  readonly knowsCreators?: true | undefined
}

/** The last record of a command topic, which `POST /ksql/terminate` writes. */
export interface Termination {
  readonly version: 1
  readonly commandId: string
  readonly isTermination: true
}

export type LogEntry = LoggedCommand | GapCommand | Termination

/** An entry to append, if any, with the offsets at which its new query starts. */
export interface PreparedEntry {
  readonly entry: LogEntry | undefined
  readonly start?: StartOffsets | undefined
  /** Records to write instead of an entry. Like an entry, they are committed only if no other command has come between. */
  readonly rows?: { readonly topic: string; readonly records: readonly RecordToSend[] } | undefined
}

export interface CommandStatus {
  readonly status: 'SUCCESS'
  readonly message: string
  readonly queryId: string | null
}

/** The result of applying the commands of a service in order. Every server that has read as far has the same state. */
export class CommandState {
  catalog = Catalog.EMPTY
  /** The offset of the last applied command, or -1. */
  lastOffset = -1
  isTerminated = false
  /** False if a release that did not record creators has started the service. */
  knowsCreators = true
  /** The reason why the server has stopped applying commands. It keeps running the queries that it knows. */
  problem: string | undefined
  readonly statuses = new Map<string, CommandStatus>()
  /** The topics that the command of each status has touched. */
  readonly statusTopics = new Map<string, readonly string[]>()
  readonly gaps = new StoredGaps()
  readonly origins = new Map<string, QueryOrigin>()
  /** The queries that were terminated. Their topics and groups may be deleted. */
  readonly endedQueryIds = new Set<string>()
  /** The last deletion of each topic that no later stream or table uses. It may still be in progress. */
  readonly deletions = new Map<string, TopicDeletion>()

  apply(entry: LogEntry, offset: number): void {
    if ('isTermination' in entry) this.isTerminated = true
    else if ('gapEvent' in entry) this.gaps.apply(entry.gapEvent)
    else {
      const before = this.catalog
      this.catalog = before.apply(entry)
      if (this.lastOffset < 0) this.knowsCreators = entry.knowsCreators === true
      if (before.queries !== this.catalog.queries) {
        for (const id of before.queries.keys()) this.endedQueryIds.add(id)
        for (const id of this.catalog.queries.keys()) this.endedQueryIds.delete(id)
        for (const id of before.queries.keys()) if (this.endedQueryIds.has(id)) this.gaps.delete(id)
      }
      if (entry.origin !== undefined) this.origins.set(entry.queryId!, entry.origin)
      if (entry.deletion !== undefined) this.deletions.set(entry.deletion.topic, entry.deletion)
      if (entry.change.kind === 'putSource') this.deletions.delete(entry.change.source.topic)
      this.statusTopics.set(entry.commandId, listTouchedTopics(entry, before))
      this.statuses.set(entry.commandId, { status: 'SUCCESS', message: entry.message, queryId: entry.queryId ?? null })
    }
    this.lastOffset = offset
  }
}

function listTouchedTopics({ change }: Command, before: Catalog): string[] {
  if (change.kind === 'advanceRebuild') return topicsOf(before.queries.get(change.id)!)
  const view =
    change.kind === 'putView' ? change.view : change.kind === 'dropView' ? before.views.get(change.name) : undefined
  const names =
    change.kind === 'swapSources' ? change.names : change.kind === 'dropSource' ? [change.name] : (view?.sources ?? [])
  const queries =
    change.kind === 'controlQueries'
      ? change.ids.map((id) => before.queries.get(id))
      : ['query' in change ? change.query : undefined]
  return [
    ...(change.kind === 'putSource'
      ? [change.source.topic]
      : names.flatMap((name) => before.sources.get(name)?.topic ?? [])),
    ...queries.flatMap((query) => (query === undefined ? [] : topicsOf(query))),
  ]
}

/** The ordered commands of a service: its command topic, or in headless mode its file. */
export interface CommandStore {
  readonly state: CommandState
  /** Resolves when all commands that were written before the call are applied. */
  catchUp(): Promise<void>
  /** Resolves to false if the command at this offset is not applied within the time. */
  waitFor(offset: number, timeoutMs: number): Promise<boolean>
  /**
   * Calls `prepare` with all earlier commands applied, and appends its entry unless another command has come between.
   * In that case it calls `prepare` again. Resolves when the entry is applied on this server.
   */
  append<T extends PreparedEntry>(prepare: () => Promise<T>): Promise<T & { readonly offset: number }>
  close(): Promise<void>
}

/** The commands of a headless server, which reads them from its file at each start. */
export class LocalCommands implements CommandStore {
  readonly state = new CommandState()
  readonly #client: Client

  constructor(client: Client) {
    this.#client = client
  }

  async catchUp(): Promise<void> {
    // There is no other writer.
  }

  async waitFor(offset: number): Promise<boolean> {
    return offset <= this.state.lastOffset
  }

  async append<T extends PreparedEntry>(prepare: () => Promise<T>): Promise<T & { readonly offset: number }> {
    const prepared = await prepare()
    await commitStartOffsets(this.#client, prepared.start)
    if (prepared.entry !== undefined) this.state.apply(prepared.entry, this.state.lastOffset + 1)
    return { ...prepared, offset: this.state.lastOffset }
  }

  async close(): Promise<void> {
    // Nothing is open.
  }
}
