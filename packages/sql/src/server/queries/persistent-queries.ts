import type { HostInfo } from '@ottla/streams'
import type { PersistentQuery } from '../../catalog/command.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import { formatHost, type QueryStatus } from '../cluster/peers.ts'
import type { ServiceContext } from '../service-context.ts'
import { removeApplication } from './leftovers.ts'
import { applicationIdOf } from './query-application.ts'
import { isSameChain, QueryChains } from './query-chain.ts'
import { outputOf, QueryRunner } from './query-runner.ts'

/** The states of the queries on one server. `statuses` is undefined if the server has not responded. */
export interface ServerReport {
  readonly address: string
  readonly statuses: readonly QueryStatus[] | undefined
  readonly lastSeenMs: number
}

/** A server that is in no query's group and does not respond is no longer listed after this time. */
const FORGET_SERVER_AFTER_MS = 60_000

/** Keeps the queries that run on this server equal to those of the catalog. */
export class PersistentQueries {
  chains = new QueryChains([])
  readonly #context: ServiceContext
  readonly #runners = new Map<string, QueryRunner>()
  /** The queries that are stopping, or whose topics are being deleted, by id. */
  readonly #ending = new Map<string, Promise<void>>()
  readonly #stopping = new AbortController()
  /** The other servers. A server whose query has failed is no longer in its group, but must still be asked. */
  readonly #servers = new Map<string, { readonly host: HostInfo; lastSeenMs: number }>()

  constructor(context: ServiceContext) {
    this.#context = context
  }

  get runners(): ReadonlyMap<string, QueryRunner> {
    return this.#runners
  }

  /** Starts, pauses, replaces and terminates queries. It returns without waiting for them. */
  reconcile(stored: ReadonlyMap<string, PersistentQuery>, writtenTopics?: ReadonlySet<string>): void {
    if (this.#stopping.signal.aborted) return
    const queries = new Map(stored)
    for (const { rebuild } of stored.values()) {
      // The old query waits until the new one has passed it, so that no reader goes back in time.
      const old = rebuild && rebuild.phase !== 'building' && stored.get(rebuild.replacedId)
      if (old) queries.set(old.id, { ...old, isPaused: true })
    }
    this.chains = new QueryChains([...queries.values()], writtenTopics)
    for (const [id, runner] of this.#runners) {
      const query = queries.get(id)
      if (
        query?.plan === runner.query.plan &&
        outputOf(query) === outputOf(runner.query) &&
        isSameChain(runner.chain, this.chains.find(query.plan))
      )
        runner.update(query)
      else this.#end(id, runner, { isForGood: query === undefined })
    }
    for (const [id, query] of queries) {
      if (!this.#runners.has(id))
        this.#runners.set(id, new QueryRunner(this.#context, query, this.#ending.get(id), this.chains.find(query.plan)))
    }
  }

  /** Resolves when terminated queries have stopped on all servers and their topics are deleted, or that was given up. */
  async whenEnded(ids: readonly string[]): Promise<void> {
    await Promise.all(ids.map((id) => this.#ending.get(id)))
  }

  /** Notes the servers that are in the groups of the queries. */
  learnServers(): void {
    const { client, host } = this.#context
    for (const { current } of this.#runners.values()) {
      for (const { hostInfo } of current?.app.metadataForAllStreamsClients() ?? []) {
        this.#servers.set(formatHost(hostInfo), { host: hostInfo, lastSeenMs: client.clock.now() })
      }
    }
    if (host !== undefined) this.#servers.delete(formatHost(host))
  }

  /** Returns the local states. The errors may quote records, so a user gets them only for sources that he may read. */
  async report(mayRead: (query: PersistentQuery) => Promise<boolean>): Promise<QueryStatus[]> {
    const hidden = "The message is hidden, because this user may not read the query's sources."
    const reports = [...this.#runners.values()].map(async (runner) => {
      const status = runner.report()
      const { health } = status
      const hasReason = health !== undefined && health.state !== 'working'
      if ((status.errors.length === 0 && !hasReason) || (await mayRead(runner.query))) return status
      return {
        ...status,
        ...(hasReason && { health: { ...health, reason: hidden } }),
        errors: status.errors.map((error) => ({ ...error, errorMessage: hidden })),
      }
    })
    return Promise.all(reports)
  }

  /** Asks the other servers for the states of their queries. */
  async askOtherServers(caller: SqlCaller): Promise<ServerReport[]> {
    const { client, peers, logger } = this.#context
    if (peers === undefined) return []
    this.learnServers()
    const reports = [...this.#servers].map(async ([address, server]) => {
      try {
        const statuses = await peers.fetchStatus(server.host, caller)
        server.lastSeenMs = client.clock.now()
        return [{ address, statuses, lastSeenMs: server.lastSeenMs }]
      } catch (error) {
        logger.debug({ address, error }, 'a server did not report its queries')
        if (client.clock.now() - server.lastSeenMs < FORGET_SERVER_AFTER_MS)
          return [{ address, statuses: undefined, lastSeenMs: server.lastSeenMs }]
        this.#servers.delete(address)
        return []
      }
    })
    return (await Promise.all(reports)).flat()
  }

  /** Stops all queries and keeps their state. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    for (const [id, runner] of this.#runners) this.#end(id, runner, { isForGood: false })
    await Promise.all(this.#ending.values())
  }

  #end(id: string, runner: QueryRunner, { isForGood }: { readonly isForGood: boolean }): void {
    const context = this.#context
    const end = async () => {
      await runner.stop()
      if (isForGood) await removeApplication(context, applicationIdOf(context.settings, id), this.#stopping.signal)
      if (this.#ending.get(id) === ending) this.#ending.delete(id)
    }
    const ending: Promise<void> = end()
    this.#runners.delete(id)
    this.#ending.set(id, ending)
  }
}
