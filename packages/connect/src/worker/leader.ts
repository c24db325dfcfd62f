import { succeeded } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import type { Timer } from '@ottla/platform'
import { endsWithin } from '@ottla/platform'
import type { Properties } from '../config/config-def.ts'
import { KeyedMutex } from '../runtime/waiting.ts'
import type { ConfigRecord } from '../storage/config-record.ts'
import { transactionalIdOf, type WorkerParts } from './worker-parts.ts'

/** The requests that connectors and tasks on any worker send to the leader. */
export interface LeaderRequests {
  putTasks(name: string, configs: readonly Properties[]): Promise<void>
  fence(name: string): Promise<void>
}

/** Thrown when another worker must handle the request. */
export class NotLeaderError extends HttpError {
  /** The URL to forward the request to, or undefined during a rebalance. */
  readonly url: string | undefined

  constructor(url: string | undefined) {
    super(409, 'Cannot complete request because of a conflicting operation (e.g. worker rebalance)')
    this.url = url
  }
}

const REBALANCE_WAIT_MS = 30_000
const DUTY_RETRY_MS = 1_000
/** The mutex key for the leader's own work. No connector has an empty name. */
const LEADER_KEY = ''

/** Performs the config topic writes that only the leader may make. */
export class Leader implements LeaderRequests {
  readonly #parts: WorkerParts
  readonly #mutexes = new KeyedMutex()
  #duties: Timer | undefined
  #isStopped = false

  constructor(parts: WorkerParts) {
    this.#parts = parts
  }

  /** Throws a NotLeaderError unless this worker is the leader. It first waits for a rebalance in progress. */
  async demand(): Promise<void> {
    const { membership, platform } = this.#parts
    if (!membership.isLeader) await endsWithin(platform.clock, REBALANCE_WAIT_MS, membership.stable())
    if (!membership.isLeader) throw new NotLeaderError(membership.leaderUrl)
  }

  /** Runs one change per connector at a time, after reading the config topic to the end. */
  exclusive<T>(name: string, change: () => Promise<T>): Promise<T> {
    const { membership, fencingWriter, configs } = this.#parts
    return this.#mutexes.run(name, async () => {
      if (membership.isLeader) await fencingWriter?.claim()
      await configs.refresh()
      return change()
    })
  }

  write(records: readonly ConfigRecord[]): Promise<void> {
    const { configs, fencingWriter, membership, hasPeerRequests } = this.#parts
    if (membership.isLeader) return configs.write(records, fencingWriter)
    return hasPeerRequests ? Promise.reject(new NotLeaderError(membership.leaderUrl)) : configs.write(records)
  }

  putTasks(name: string, configs: readonly Properties[]): Promise<void> {
    return this.exclusive(name, async () => {
      connectorNamed(this.#parts, name)
      // Ignore task configs that the connector generated before it learned that it was stopped.
      if (this.#parts.configs.state.targetState(name) === 'STOPPED') return
      const tasks = configs.map((properties, task) => ({ type: 'task' as const, name, task, properties }))
      await this.write([...tasks, { type: 'commit', name, count: configs.length }])
    })
  }

  fence(name: string): Promise<void> {
    return this.exclusive(name, () => this.fenceZombies(name))
  }

  /**
   * Fences the producers of a source's previous tasks, so that its new tasks can start (KIP-618). Call it within
   * `exclusive`.
   */
  async fenceZombies(name: string): Promise<void> {
    const parts = this.#parts
    const { state } = parts.configs
    const connector = connectorNamed(parts, name)
    if (parts.plugins.findConnector(connector)?.kind === 'sink')
      throw new HttpError(400, `Connector ${name} is not a source connector`)
    if (!state.unfenced.has(name)) return
    const countBefore = state.fencedCounts.get(name) ?? 0
    const count = state.taskConfigs(name).length
    // If the connector had one task and still has one, no fencing is needed here. The new task fences the old one
    // itself, because both have the same transactional ID.
    if (countBefore > 1 || (countBefore === 1 && count !== 1)) {
      const ids = Array.from({ length: countBefore }, (_, task) => transactionalIdOf(parts, name, task))
      const { properties } = parts.secrets.resolve(connector)
      succeeded(
        await parts.clients.withAdmin(properties, `connector-worker-adminclient-${name}`, ({ admin }) =>
          admin.transactions.fence(ids),
        ),
      )
    }
    await this.write([{ type: 'tasks-fencing', name, count }])
  }

  /** Runs after each rebalance. The leader fences the previous leader and rotates the session key. */
  async runLeaderTasks(): Promise<void> {
    const { membership, fencingWriter, platform } = this.#parts
    if (!membership.isLeader || this.#isStopped) return fencingWriter?.release()
    const nextMs = await this.exclusive(LEADER_KEY, () => this.#rotateKey()).catch((error: unknown) => {
      if (!this.#isStopped) platform.logger.warn({ error }, 'the leader cannot write the config topic; retrying')
      return DUTY_RETRY_MS
    })
    this.#duties?.cancel()
    if (nextMs < Infinity && !this.#isStopped)
      this.#duties = platform.clock.setTimer(nextMs, () => void this.runLeaderTasks())
  }

  stop(): void {
    this.#isStopped = true
    this.#duties?.cancel()
  }

  /** Writes a new session key if one is due. Returns the time until the key expires, in milliseconds. */
  async #rotateKey(): Promise<number> {
    const { configs, distributed, membership, platform } = this.#parts
    if (distributed === undefined || !membership.isSessioned) return Infinity
    const lifeMs = distributed['inter.worker.key.ttl.ms'] || Infinity
    const algorithm = distributed['inter.worker.key.generation.algorithm']
    const { sessionKey } = configs.state
    const nowMs = platform.clock.now()
    const leftMs = sessionKey?.algorithm === algorithm ? sessionKey.createdMs + lifeMs - nowMs : 0
    if (leftMs > 0) return leftMs
    const bytes = platform.random.bytes(Math.ceil(distributed['inter.worker.key.size'] / 8))
    await this.write([{ type: 'session-key', key: Buffer.from(bytes).toString('base64'), algorithm, createdMs: nowMs }])
    return lifeMs
  }
}

/** Returns a connector's config. Throws a 404 error if the connector does not exist. */
export function connectorNamed({ configs }: WorkerParts, name: string): Properties {
  const properties = configs.state.connectors.get(name)
  if (properties === undefined) throw new HttpError(404, `Connector ${name} not found`)
  return properties
}
