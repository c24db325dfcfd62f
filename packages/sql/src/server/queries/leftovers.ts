import { backoffAfter, type Timer } from '@ottla/platform'
import { KafkaStreams, resetApplication, StreamsError, Topology } from '@ottla/streams'
import { deleteTopic } from '../cluster/kafka-cluster.ts'
import type { CommandStore } from '../commands/command-state.ts'
import type { ServiceContext } from '../service-context.ts'
import type { SqlSettings } from '../settings/sql-settings.ts'
import { applicationIdOf, servicePrefixOf, stagingTopicOf } from './query-application.ts'

/** How often a removal is tried while other servers are still leaving the group. The sweep tries again later. */
const REMOVAL_ATTEMPTS = 8
/** The time that a new push query has to join its group, before another server takes it for abandoned. */
const PUSH_START_WITHIN_MS = 30_000
const PUSH_ID = /^(?:transient|SCALABLE_PUSH_QUERY)_\w*?_(\d{13})\d{6}(?=-|$)/

/** Returns the id of a new push query. It contains the current time, from which a sweep computes the query's age. */
export function createPushId({ client }: ServiceContext, name: string): string {
  const digits = String(Math.floor(client.random.float() * 1e6)).padStart(6, '0')
  return `transient_${name.replace(/\W/g, '_').slice(0, 64)}_${String(client.clock.now()).padStart(13, '0')}${digits}`
}

export function pushApplicationIdOf(settings: SqlSettings, queryId: string): string {
  return servicePrefixOf(settings) + queryId
}

/** Deletes the local state, internal topics and group of a query that has stopped here. Returns whether they are gone. */
export async function removeApplication(
  context: ServiceContext,
  applicationId: string,
  signal?: AbortSignal,
): Promise<boolean> {
  const { client, settings, disk, logger } = context
  const stateDir = settings.kafka.streams['state.dir']
  await new KafkaStreams(new Topology(), { applicationId, stateDir, ...(disk !== undefined && { disk }) })
    .cleanUp()
    .catch((error: unknown) => logger.warn({ applicationId, error }, 'could not delete the local state of a query'))
  for (let attempt = 1; ; attempt++) {
    try {
      await resetApplication(client, { applicationId, to: 'none' })
      return true
    } catch (error) {
      if (attempt === REMOVAL_ATTEMPTS || signal?.aborted) {
        const level = error instanceof StreamsError && error.kind === 'state' ? 'debug' : 'warn'
        logger[level]({ applicationId, error }, 'could not delete the topics and the group of a query yet')
        return false
      }
      // The sleep rejects only when the server stops, and the next attempt is then the last one.
      await Promise.allSettled([client.clock.sleep(backoffAfter(attempt, { random: client.random }), signal)])
    }
  }
}

/** Periodically removes the topics and groups of ended queries that no server has removed, for example after a crash. */
export class LeftoverSweeper {
  readonly #context: ServiceContext
  readonly #commands: CommandStore
  readonly #isRunningHere: (queryId: string) => boolean
  readonly #stopping = new AbortController()
  #timer: Timer | undefined
  #sweeping: Promise<void> | undefined

  constructor(context: ServiceContext, commands: CommandStore, isRunningHere: (queryId: string) => boolean) {
    this.#context = context
    this.#commands = commands
    this.#isRunningHere = isRunningHere
  }

  /** Sweeps now and then periodically. `onPeriod` is called before each sweep. */
  start(onPeriod: () => void): void {
    const { client, settings, logger } = this.#context
    onPeriod()
    this.#sweeping = this.#sweep()
      .catch((error: unknown) => {
        if (!this.#stopping.signal.aborted) logger.warn({ error }, 'could not look for the leftovers of ended queries')
      })
      .then(() => {
        if (this.#stopping.signal.aborted) return
        const periodMs = settings.get('ksql.transient.query.cleanup.service.period.seconds') * 1000
        this.#timer = client.clock.setTimer(periodMs, () => this.start(onPeriod))
      })
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#timer?.cancel()
    await this.#sweeping
  }

  async #sweep(): Promise<void> {
    const { client, settings } = this.#context
    const { state } = this.#commands
    const prefix = servicePrefixOf(settings)
    const [groups, topics] = await Promise.all([client.admin.groups.list(), client.admin.topics.list()])
    const names = [...groups.map(({ groupId }) => groupId), ...topics.map(({ name }) => name)].filter((name) =>
      name.startsWith(prefix),
    )
    const hasMembers = (id: string) =>
      groups.some((group) => group.groupId === id && !['Empty', 'Dead'].includes(group.state))
    const abandoned = new Set<string>()
    for (const name of names) {
      const [queryId, createdMs] = PUSH_ID.exec(name.slice(prefix.length)) ?? []
      if (queryId === undefined || this.#isRunningHere(queryId)) continue
      if (client.clock.now() - Number(createdMs) > PUSH_START_WITHIN_MS) abandoned.add(prefix + queryId)
    }
    // The id of an ended query can be used again, so only a server that has all commands may delete by it.
    if (state.endedQueryIds.size > 0) await this.#commands.catchUp()
    for (const queryId of state.problem === undefined ? state.endedQueryIds : []) {
      const id = applicationIdOf(settings, queryId)
      if (names.some((name) => name === id || name.startsWith(`${id}-`))) abandoned.add(id)
    }
    for (const { id, rebuild } of state.catalog.queries.values()) {
      const staging = stagingTopicOf(settings, id)
      if (rebuild === undefined && names.includes(staging)) await deleteTopic(client, staging)
    }
    for (const id of abandoned) {
      if (!hasMembers(id) && !this.#stopping.signal.aborted)
        await removeApplication(this.#context, id, this.#stopping.signal)
    }
  }
}
