import type { Clock, LogFields, Timer } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { type ErrorName, errorCodes } from '@ottla/protocol'
import { type MetadataResponse, metadataApi } from '@ottla/protocol/messages'
import { Consumer, type ConsumerOwner } from '../consumer/consumer.ts'
import type { ConsumerOptions } from '../consumer/consumer-options.ts'
import { string } from '../serde/index.ts'
import { StubCluster } from './stub-cluster.ts'

export const t0 = { topic: 't', partition: 0 }
export const t1 = { topic: 't', partition: 1 }

/** A `StubCluster` in simulated time, with the topic `t` of two partitions. It records warnings and open timers. */
export class ConsumerScene {
  readonly world = new World(1)
  readonly stub: StubCluster
  readonly warnings: LogFields[] = []
  readonly timers = new Set<Timer>()

  constructor() {
    const { clock, random, logger } = this.world.node('consumer').platform
    const warn = (fields: LogFields, message: string) => void this.warnings.push({ ...fields, message })
    this.#watchTimers(clock)
    this.stub = new StubCluster({ clock, random, logger: Object.assign(logger, { warn }) })
    Object.assign(this.stub.backoff, { backoffMs: 100 })
    this.stub.createTopic('t', 2)
  }

  readonly sleep = (delayMs: number) => this.world.sleep(delayMs)

  readonly consume = (options: ConsumerOptions<unknown, unknown> = {}, owner: ConsumerOwner = {}) => {
    const defaults = { groupId: 'g', topics: 't', autoOffsetReset: 'earliest', value: string() } as const
    return new Consumer(this.stub.cluster, { ...defaults, ...options }, owner)
  }

  /** Returns the requests of one API. */
  readonly sent = (name: string) => this.stub.asked.filter(({ api }) => api === name).map(({ request }) => request)

  /** Sets the next responses of an API. An error is thrown, and a name stands for a response with that error code. */
  readonly respond = ({ key }: { key: number }, ...responses: (ErrorName | object)[]) => {
    const { answers } = this.stub
    const usual = answers.get(key)
    answers.set(key, (request) => {
      const response = responses.shift()
      if (responses.length === 0) usual === undefined ? answers.delete(key) : answers.set(key, usual)
      if (response instanceof Error) throw response
      if (typeof response === 'string') return { errorCode: errorCodes[response] }
      return typeof response === 'function' ? response(request) : response
    })
  }

  /** Replaces the metadata, also for later refreshes. */
  readonly publish = (topics: Partial<MetadataResponse['topics'][number]>[], racks: (string | null)[] = [null]) => {
    const { stub } = this
    const brokers = racks.map((rack, index) => ({ nodeId: index + 1, host: 'stub', port: 1, rack }))
    const response = metadataApi.response.create({ brokers, topics, clusterId: 'stub' })
    const replace = () => stub.metadataHolder.replace(stub.metadata.with(response, { isWhole: true }))
    stub.refresh = async () => {
      await this.sleep(10)
      replace()
      return stub.metadata
    }
    replace()
  }

  #watchTimers(clock: Clock): void {
    const setTimer = clock.setTimer.bind(clock)
    clock.setTimer = (delayMs, callback) => {
      const timer = setTimer(delayMs, () => {
        this.timers.delete(timer)
        callback()
      })
      this.timers.add(timer)
      return {
        cancel: () => {
          this.timers.delete(timer)
          timer.cancel()
        },
      }
    }
  }
}

/** Runs `body` in the simulated time of a new scene. */
export function play(body: (scene: ConsumerScene) => Promise<void>): Promise<void> {
  const scene = new ConsumerScene()
  return scene.world.run(() => body(scene))
}
