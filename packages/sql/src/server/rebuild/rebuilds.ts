import { createHash } from 'node:crypto'
import { isRetriableError, type RecordToSend } from '@ottla/client'
import { messageOf } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { type CatalogChange, type PersistentQuery, REBUILD_VERSION, type Rebuild } from '../../catalog/command.ts'
import { ViewEvents } from '../../run/sync/view-events.ts'
import { deleteTopic } from '../cluster/kafka-cluster.ts'
import type { CommandStore, PreparedEntry } from '../commands/command-state.ts'
import type { PersistentQueries } from '../queries/persistent-queries.ts'
import { applicationIdOf, inputTopicsOf, stagingTopicOf } from '../queries/query-application.ts'
import { buildQuery } from '../queries/query-runner.ts'
import type { ServiceContext } from '../service-context.ts'
import { listNewWriters } from './new-writers.ts'
import { listLatestRows, listOffsets, readRange } from './staging.ts'

const POLL_MS = 200
const RETRY_MS = 2000
/** The time in which the other servers apply a command, and the lookups from before it end. */
const SETTLE_MS = 1000
/** The query stops for the last round of copying, which should have at most this many records. */
const LAST_ROUND_RECORDS = 10_000
const TRANSACTION_BYTES = 1024 * 1024
const RECORD_OVERHEAD_BYTES = 100

interface Parts {
  readonly context: ServiceContext
  readonly commands: CommandStore
  readonly persistent: PersistentQueries
}

/**
 * Moves the rebuilds of a service through their phases. Every server does so, and none needs to survive: the work of a
 * phase has the same result whoever repeats it, and is committed only while that phase lasts.
 */
export class Rebuilds {
  readonly #parts: Parts
  readonly #running = new Map<Rebuild, Phase>()

  constructor(parts: Parts) {
    this.#parts = parts
  }

  reconcile(queries: Iterable<PersistentQuery>): void {
    const current = new Map([...queries].flatMap((query) => (query.rebuild ? [[query.rebuild, query] as const] : [])))
    for (const [rebuild, phase] of this.#running) {
      if (current.has(rebuild)) continue
      phase.abort()
      this.#running.delete(rebuild)
    }
    for (const [rebuild, query] of current)
      if (!this.#running.has(rebuild)) this.#running.set(rebuild, new Phase(this.#parts, query))
  }
}

/** Does the work of one phase, and appends the command that starts the next. */
class Phase {
  readonly #parts: Parts
  readonly #query: PersistentQuery
  readonly #rebuild: Rebuild
  readonly #staging: string
  readonly #ending = new AbortController()

  constructor(parts: Parts, query: PersistentQuery) {
    this.#parts = parts
    this.#query = query
    this.#rebuild = query.rebuild!
    this.#staging = stagingTopicOf(parts.context.settings, query.id)
    void this.#retry()
  }

  abort(): void {
    this.#ending.abort()
  }

  async #retry(): Promise<void> {
    const { context, persistent } = this.#parts
    const { id } = this.#query
    while (!this.#ending.signal.aborted) {
      try {
        const rebuild = await this.#work()
        await this.#change({ kind: 'advanceRebuild', id, rebuild })
        // The sweep for leftovers deletes the topic if this fails.
        if (rebuild === undefined) await deleteTopic(context.client, this.#staging)
        return
      } catch (error) {
        if (this.#ending.signal.aborted) return
        context.logger.warn({ queryId: id, error }, 'a step of a rebuild has failed and will be repeated')
        if (!isRetriableError(error)) persistent.runners.get(id)?.noteRebuildFailure(messageOf(error))
        await Promise.allSettled([this.#sleep(RETRY_MS)])
      }
    }
  }

  async #work(): Promise<Rebuild | undefined> {
    const { context, commands } = this.#parts
    const { phase, replacedId, copied, until } = this.#rebuild
    const findEnds = () => listOffsets(context.client, this.#staging, 'latest')
    switch (phase) {
      case 'building':
      case 'draining':
        await this.#sleep(SETTLE_MS)
        if (phase === 'building')
          for (const writer of listNewWriters(commands.state.catalog, this.#query, replacedId))
            await this.#catchUp(writer)
        await this.#catchUp(this.#query)
        return { replacedId, phase: phase === 'building' ? 'draining' : 'serving' }
      case 'serving':
        await this.#sleep(SETTLE_MS)
        if (commands.state.catalog.queries.has(replacedId))
          await this.#change({ kind: 'controlQueries', action: 'TERMINATE', ids: [replacedId] })
        await this.#waitUntil(() => this.#hasStopped(replacedId))
        return { replacedId, phase: 'copying', until: await findEnds() }
      case 'copying': {
        await this.#waitUntil(() => this.#isCopier())
        await this.#copy(until!)
        const ends = await findEnds()
        const remaining = sum(ends) - sum(until)
        const isWorthRound = remaining > LAST_ROUND_RECORDS && remaining < sum(until) - sum(copied)
        return { replacedId, copied: until, ...(isWorthRound ? { phase, until: ends } : { phase: 'closing' }) }
      }
      case 'closing':
        await this.#sleep(SETTLE_MS)
        await this.#waitUntil(() => this.#hasStopped(this.#query.id))
        await this.#copy(await findEnds())
        return undefined
    }
  }

  /** Waits until the present input has passed through a query. Each round takes it through one more topic. */
  async #catchUp(query: PersistentQuery): Promise<void> {
    const { context, commands, persistent } = this.#parts
    const { client, settings, gaps } = context
    const { id } = query
    const groupId = applicationIdOf(settings, id)
    const waitUntil = (isDone: () => boolean | Promise<boolean>) =>
      this.#waitUntil(() => !commands.state.catalog.queries.has(id) || isDone())
    await waitUntil(() => persistent.runners.get(id)?.current?.app.state === 'running')
    const internal = [...buildQuery(context, query).topology.internalTopics.keys()].map((name) => `${groupId}-${name}`)
    for (const topics of [inputTopicsOf(query), ...internal.map(() => internal)]) {
      const ends = await Promise.all(topics.map((topic) => listOffsets(client, topic, 'latest')))
      await waitUntil(async () => {
        const committed = await client.admin.groups.committed(groupId)
        for (const [index, topic] of topics.entries()) {
          const from = await listOffsets(client, topic, 'earliest')
          for (const one of committed)
            if (one.topic === topic) from[one.partition] = Math.max(one.offset, from[one.partition]!)
          // The offsets that remain may all belong to transaction markers and aborted records.
          for await (const _ of readRange(client, { topic, from, until: ends[index]! }, this.#ending.signal))
            return false
        }
        return true
      })
    }
    await gaps.stored
    await waitUntil(() => persistent.runners.get(id)?.state === 'RUNNING')
  }

  /** Leaves the copy to the server with the first task, which only saves work. */
  #isCopier(): boolean {
    const runner = this.#parts.persistent.runners.get(this.#query.id)
    return (
      runner?.state === 'ERROR' ||
      runner?.report().tasks.some(({ taskId, isActive }) => isActive && taskId === '0_0') === true
    )
  }

  async #hasStopped(queryId: string): Promise<boolean> {
    const { client, settings } = this.#parts.context
    try {
      return (await client.admin.groups.describe(applicationIdOf(settings, queryId))).members.length === 0
    } catch (error) {
      if (error instanceof KafkaError && error.errorName === 'GROUP_ID_NOT_FOUND') return true
      throw error
    }
  }

  async #copy(until: readonly number[]): Promise<void> {
    const { client } = this.#parts.context
    const { topic, view } = this.#query.plan.target
    const [from, signal] = [this.#rebuild.copied, this.#ending.signal]
    const old =
      from === undefined && view === undefined
        ? { topic, until: await listOffsets(client, topic, 'latest') }
        : undefined
    const readStaged = () => readRange(client, { topic: this.#staging, from, until }, signal)
    let [records, sizeBytes]: [RecordToSend[], number] = [[], 0]
    const latest = listLatestRows(readStaged, old && (() => readRange(client, old, signal)))
    // A view's columns can change, and its topic has lost the old rows, so its readers get a whole read instead of tombstones.
    const readId = `v${createHash('sha256').update(`${this.#query.id} ${view?.fingerprint}`).digest('hex').slice(0, 12)}`
    const isRead = view !== undefined && from === undefined
    for await (const record of isRead
      ? new ViewEvents(view).asRead(latest, readId, this.#rebuild.replacedId === '')
      : latest) {
      records.push(record)
      sizeBytes += RECORD_OVERHEAD_BYTES + (record.key?.length ?? 0) + (record.value?.length ?? 0)
      if (sizeBytes < TRANSACTION_BYTES) continue
      await this.#append({ entry: undefined, rows: { topic, records } })
      records = []
      sizeBytes = 0
    }
    if (records.length > 0) await this.#append({ entry: undefined, rows: { topic, records } })
  }

  #change(change: CatalogChange): Promise<void> {
    const { id: queryId } = this.#query
    const message = `The rebuild has reached the end of its phase ${this.#rebuild.phase}.`
    return this.#append({
      entry: {
        version: REBUILD_VERSION,
        statement: '',
        change,
        commandId: `query/${queryId}/rebuild`,
        message,
        queryId,
      },
    })
  }

  async #append(prepared: PreparedEntry): Promise<void> {
    await this.#parts.commands.append(async () => {
      // All earlier commands are applied now, and one that has ended the phase has aborted it.
      this.#ending.signal.throwIfAborted()
      return prepared
    })
  }

  async #waitUntil(isDone: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await isDone())) await this.#sleep(POLL_MS)
  }

  #sleep(delayMs: number): Promise<void> {
    return this.#parts.context.client.clock.sleep(delayMs, this.#ending.signal)
  }
}

function sum(offsets: readonly number[] = []): number {
  return offsets.reduce((total, offset) => total + offset, 0)
}
