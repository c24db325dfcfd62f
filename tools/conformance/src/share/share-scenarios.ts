import { deepStrictEqual, ok, rejects } from 'node:assert'
import { setTimeout as delay } from 'node:timers/promises'
import { errorCodes } from '@ottla/protocol'
import { BrokerProcess, type BrokerTarget } from '@ottla/rig'
import { ClientError } from '../client-error.ts'
import { FailoverCluster } from '../failover-cluster.ts'
import { type ShareQueue, until } from './share-queue.ts'
import type { Job, ShareWorker } from './share-worker.ts'

interface ShareStage {
  readonly queue: ShareQueue
  readonly broker: BrokerTarget
}

export interface AloneScenario {
  readonly name: string
  /** A required ability. Clients that lack it skip the scenario. */
  readonly needs?: string
  /** Runs the scenario. `witness` is a second group member that uses Ottla's client. */
  run(stage: ShareStage & { readonly worker: ShareWorker; readonly witness: ShareWorker }): Promise<void>
}

export interface MixedScenario {
  readonly name: string
  readonly suits: (broker: BrokerTarget) => boolean
  run(stage: ShareStage & { readonly workers: readonly ShareWorker[] }): Promise<void>
}

const LOCK_MS = 4_000
const SHORT_LOCK = { 'share.record.lock.duration.ms': String(LOCK_MS) }
const accept = () => 'accept' as const
const numbers = (count: number) => Array.from({ length: count }, (_, number) => number)

/** Checks the delivered records against the expected `value#deliveryCount` strings, in any order. */
function expectJobs(jobs: readonly Job[], expected: readonly string[]): void {
  deepStrictEqual(jobs.map(({ value, deliveryCount }) => `${value}#${deliveryCount}`).sort(), [...expected].sort())
}

const delivered = (count: number, deliveryCount: number) => numbers(count).map((value) => `${value}#${deliveryCount}`)

export const aloneScenarios: readonly AloneScenario[] = [
  {
    name: 'implicit acknowledgement, in every codec',
    async run({ queue, worker }) {
      await queue.create(3)
      for (const compressionType of ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const) {
        await queue.fill(300, { compressionType })
      }
      await queue.join(worker, { 'share.acknowledgement.mode': 'implicit' })
      expectJobs(await queue.take(worker, 1_500), delivered(1_500, 1))
      await queue.expectDone(worker)
    },
  },
  {
    name: 'accept, reject, and release up to the delivery limit',
    async run({ queue, worker }) {
      await queue.create(1, { 'share.delivery.count.limit': '3' })
      await queue.fill(4)
      await queue.join(worker)
      const jobs = await queue.take(worker, 7, ({ value, deliveryCount }) => {
        if (value === '1') return 'reject'
        return value === '2' || (value === '3' && deliveryCount === 1) ? 'release' : 'accept'
      })
      expectJobs(jobs, [...delivered(4, 1), '2#2', '3#2', '2#3'])
      await queue.expectDone(worker)
    },
  },
  {
    name: 'an expired lock goes to another member',
    async run({ queue, worker, witness }) {
      await queue.create(1, SHORT_LOCK)
      await queue.fill(5)
      await queue.join(worker)
      const held = await queue.take(worker, 5)
      await queue.join(witness)
      const again = await queue.take(witness, 5)
      await rejects(worker.acknowledge(held, accept), { code: errorCodes.INVALID_RECORD_STATE })
      await witness.acknowledge(again, accept)
      expectJobs(again, delivered(5, 2))
    },
  },
  {
    name: 'a renewed lock stays',
    needs: 'renew',
    async run({ queue, worker, witness }) {
      await queue.create(1, SHORT_LOCK)
      await queue.fill(2)
      await queue.join(worker)
      const held = await queue.take(worker, 2)
      for (let round = 0; round < 6; round += 1) {
        await worker.acknowledge(held, () => 'renew')
        // The Java client returns renewed records from the next poll, and expects them to be acknowledged again only
        // after that.
        await worker.poll(100)
        if (round === 0) await queue.join(witness)
        expectJobs(await witness.poll(LOCK_MS / 4), [])
      }
      await worker.acknowledge(held, accept)
      await queue.expectDone(witness)
    },
  },
  ...(['closes', 'is killed'] as const).map(
    (how): AloneScenario => ({
      name: `a member that ${how} gives its records up`,
      async run({ queue, worker, witness }) {
        await queue.create(1, { 'share.record.lock.duration.ms': '60000' })
        await queue.fill(5)
        await queue.join(worker)
        await queue.take(worker, 5)
        await (how === 'closes' ? queue.leave(worker) : queue.kill(worker))
        const sinceMs = performance.now()
        await queue.join(witness)
        expectJobs(await queue.take(witness, 5, accept), delivered(5, 2))
        ok(performance.now() - sinceMs < 40_000, 'the records came only when their locks expired')
      },
    }),
  ),
  {
    name: 'an exact limit of records',
    needs: 'record limit',
    async run({ queue, worker }) {
      await queue.create(1)
      await queue.fill(10)
      await queue.join(worker, { 'share.acquire.mode': 'record_limit', 'max.poll.records': '3' })
      expectJobs(await queue.take(worker, 1, accept), delivered(3, 1))
      expectJobs(await queue.take(worker, 7, accept), delivered(10, 1).slice(3))
      await queue.expectDone(worker)
    },
  },
  {
    name: 'committed transactions only',
    async run({ queue, worker }) {
      await queue.create(1, { 'share.isolation.level': 'read_committed' })
      await using producer = queue.client.producer({ transactionalId: queue.groupId })
      for (const end of ['commit', 'abort', 'commit'] as const) {
        await producer.begin()
        await producer.send(queue.topic, queue.records(2))
        await producer[end]()
      }
      await queue.join(worker)
      expectJobs(await queue.take(worker, 4, accept), ['0#1', '1#1', '4#1', '5#1'])
      await queue.expectDone(worker)
    },
  },
]

/** Runs workers that accept their records, and tracks each record's outcome. */
class Crew {
  /** For each record value, the workers whose acceptance the broker confirmed. */
  readonly accepted = new Map<string, string[]>()
  readonly seen = new Set<string>()
  readonly refusals: string[] = []
  readonly #working: Promise<unknown>
  #isOver = false

  /** Starts the workers, which release every tenth record on its first delivery. */
  constructor(workers: readonly ShareWorker[]) {
    this.#working = Promise.all(workers.map((worker) => this.#work(worker)))
    // Avoid an unhandled rejection; `until` and `stop` report the failure.
    this.#working.catch(() => undefined)
  }

  until(failure: () => string, holds: () => boolean | Promise<boolean>): Promise<unknown> {
    return Promise.race([this.#working, until(failure, async () => this.#isOver || holds())])
  }

  async stop(): Promise<void> {
    this.#isOver = true
    await this.#working
    const twice = [...this.accepted].filter(([, names]) => names.length > 1)
    deepStrictEqual(twice, [], 'records were delivered again after their acceptance was confirmed')
  }

  async #work(worker: ShareWorker): Promise<void> {
    const verdictOf = ({ value, deliveryCount }: Job) =>
      value.endsWith('0') && deliveryCount === 1 ? 'release' : 'accept'
    while (!this.#isOver) {
      const jobs = await worker.poll()
      if (jobs.length === 0) continue
      const accepted = jobs.filter((job) => verdictOf(job) === 'accept').map(({ value }) => value)
      try {
        await worker.acknowledge(jobs, verdictOf)
        for (const value of accepted) this.accepted.set(value, [...(this.accepted.get(value) ?? []), worker.name])
      } catch (error) {
        if (!(error instanceof ClientError)) throw error
        this.refusals.push(error.message)
      }
      for (const value of accepted) this.seen.add(value)
      // Simulate processing time, so that other workers also get records.
      await delay(20)
    }
  }
}

/**
 * Produces and processes records during each fault. No record may be lost, and no confirmed record may be redelivered.
 */
function throughFaults(faultsOf: (stage: ShareStage) => (() => Promise<void>)[]): MixedScenario['run'] {
  return async (stage) => {
    const { queue, workers } = stage
    await queue.create(3, { 'share.delivery.count.limit': '10' })
    for (const worker of workers) await queue.join(worker, { 'max.poll.records': '20' })
    const crew = new Crew(workers)
    let count = 0
    const fillAndWait = async (left: number) => {
      for (const _ of numbers(20)) await queue.fill(60)
      count += 1_200
      await crew.until(
        () => `${crew.seen.size} of ${count} records were handled`,
        () => crew.seen.size >= count - left,
      )
    }
    try {
      for (const fault of faultsOf(stage)) {
        await fillAndWait(1_000)
        await fault()
      }
      await fillAndWait(0)
      await crew.until(
        () => 'the group still has a lag',
        () => queue.isDrained(),
      )
    } finally {
      await crew.stop()
    }
  }
}

export const mixedScenarios: readonly MixedScenario[] = [
  {
    name: 'all share one partition, and each record is accepted once',
    suits: () => true,
    async run({ queue, workers }) {
      await queue.create(1)
      for (const worker of workers) await queue.join(worker, { 'max.poll.records': '20' })
      const crew = new Crew(workers)
      const idle = () => workers.filter(({ name }) => ![...crew.accepted.values()].some(([by]) => by === name))
      let count = 0
      try {
        await crew.until(
          () => `${idle().map(({ name }) => name)} got nothing`,
          async () => {
            await queue.fill(20)
            count += 20
            return count >= 2_000 && idle().length === 0
          },
        )
        await crew.until(
          () => `${crew.accepted.size} of ${count} records were accepted`,
          () => crew.accepted.size === count,
        )
      } finally {
        await crew.stop()
      }
      deepStrictEqual(crew.refusals, [])
      await queue.expectDone(workers[0]!)
    },
  },
  {
    name: 'the broker is killed, and then stopped',
    suits: (broker) => broker instanceof BrokerProcess,
    run: throughFaults(({ broker }) =>
      (['kill', 'stop'] as const).map((how) => async () => {
        await (broker as BrokerProcess)[how]()
        await (broker as BrokerProcess).start()
      }),
    ),
  },
  {
    name: 'leaders and the coordinator are killed',
    suits: (broker) => broker instanceof FailoverCluster,
    run: throughFaults(({ broker, queue }) => {
      const cluster = broker as FailoverCluster
      return [
        () => cluster.killLeader({ topic: queue.topic, partition: 0 }),
        () => cluster.killCoordinator('group', queue.groupId),
        () => cluster.killLeader({ topic: queue.topic, partition: 1 }),
      ]
    }),
  },
]
