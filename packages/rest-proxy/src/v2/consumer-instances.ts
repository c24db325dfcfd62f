import type { ConsumerOptions } from '@ottla/client'
import type { Caller } from '@ottla/http-logins'
import type { HttpError } from '@ottla/http-server'
import { type Clock, type Logger, Mutex, type Timer } from '@ottla/platform'
import { rejection } from '../errors.ts'
import type { RestLimits } from '../limits.ts'
import { Quota } from '../quota.ts'
import { ConsumerInstance, type InstanceSettings } from './consumer-instance.ts'

export interface InstanceName {
  readonly caller: Caller
  readonly group: string
  readonly name: string
}

export interface InstancesOptions {
  /** The operator's settings for all instances. */
  readonly defaults: ConsumerOptions
  readonly limits: RestLimits
  readonly clock: Clock
  readonly logger: Logger
}

interface Entry {
  readonly instance: ConsumerInstance
  readonly mutex: Mutex
  readonly release: () => void
  requestCount: number
  expiry: Timer | undefined
}

/** The consumer instances of all callers. Each caller has its own namespace and cannot reach another's instances. */
export class ConsumerInstances {
  readonly defaults: ConsumerOptions
  readonly #options: InstancesOptions
  readonly #entries = new Map<string, Entry>()
  readonly #quota: Quota

  constructor(options: InstancesOptions) {
    this.defaults = options.defaults
    this.#options = options
    this.#quota = new Quota(options.limits.consumerInstances, 'consumer instances')
  }

  create(named: InstanceName, settings: InstanceSettings): void {
    const { caller, group, name } = named
    const key = keyOf(named)
    if (this.#entries.has(key)) throw rejection('instanceExists', `group ${group} has an instance ${name} already`)
    this.#quota.take()
    try {
      const instance = new ConsumerInstance(caller.client, settings, this.#options.logger)
      const entry = { instance, mutex: new Mutex(), release: caller.hold(), requestCount: 0, expiry: undefined }
      this.#entries.set(key, entry)
      this.#expireLater(key, entry)
    } catch (error) {
      this.#quota.release()
      throw rejection('invalidConsumerConfig', (error as Error).message, error)
    }
  }

  /** Runs `work` after the instance's earlier requests. `isDeleted` lets a long poll end early. */
  async use<T>(
    named: InstanceName,
    work: (instance: ConsumerInstance, isDeleted: () => boolean) => Promise<T>,
  ): Promise<T> {
    const key = keyOf(named)
    const entry = this.#entries.get(key)
    if (entry === undefined) throw this.#notFound(named)
    const isDeleted = () => this.#entries.get(key) !== entry
    entry.expiry?.cancel()
    entry.requestCount += 1
    try {
      return await entry.mutex.runExclusive(async () => {
        if (isDeleted()) throw this.#notFound(named)
        return work(entry.instance, isDeleted)
      })
    } finally {
      entry.requestCount -= 1
      if (entry.requestCount === 0 && !isDeleted()) this.#expireLater(key, entry)
    }
  }

  async delete(named: InstanceName): Promise<void> {
    if (!this.#entries.has(keyOf(named))) throw this.#notFound(named)
    await this.#remove(keyOf(named))
  }

  async close(): Promise<void> {
    await Promise.all([...this.#entries.keys()].map((key) => this.#remove(key)))
  }

  async #remove(key: string): Promise<void> {
    const { instance, mutex, release, expiry } = this.#entries.get(key)!
    this.#entries.delete(key)
    expiry?.cancel()
    try {
      await mutex.runExclusive(() => instance.close())
    } finally {
      release()
      this.#quota.release()
    }
  }

  #expireLater(key: string, entry: Entry): void {
    const { clock, limits, logger } = this.#options
    entry.expiry = clock.setTimer(limits.instanceIdleMs, () => {
      this.#remove(key).catch((error: unknown) => logger.warn({ error }, 'could not close an idle consumer instance'))
    })
  }

  #notFound({ group, name }: InstanceName): HttpError {
    const seconds = this.#options.limits.instanceIdleMs / 1000
    return rejection(
      'instanceNotFound',
      `group ${group} has no instance ${name}; an instance expires after ${seconds} s without a request`,
    )
  }
}

function keyOf({ caller, group, name }: InstanceName): string {
  return JSON.stringify([caller.id, group, name])
}
