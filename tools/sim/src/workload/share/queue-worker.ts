import { BadRecordError, Client, type ShareConsumer, type ShareRecord, valueAsString } from '@ottla/client'
import type { ClusterStage } from '../cluster/cluster-stage.ts'
import { GROUP, QUEUE } from './share-worker.ts'

export interface QueuedJob {
  readonly durationMs: number
  readonly isBad: boolean
  /** When its send was acknowledged, unless it has a delay. */
  dueMs?: number
  isAcknowledged: boolean
  /** The delivery count of each call. */
  readonly calls: number[]
  doneCount: number
}

/** The service that the jobs call, with the jobs by their index. */
export interface JobService {
  readonly jobs: QueuedJob[]
  /** What each call throws during an outage. */
  failure: Error | undefined
}

/** One process that runs jobs. */
export class QueueWorker {
  readonly name: string
  readonly #stage: ClusterStage
  readonly #client: Client
  readonly #consumer: ShareConsumer
  readonly #concurrency: number
  #runningCount = 0
  #freeSinceMs = 0
  #assignedSinceMs: number | undefined

  constructor(stage: ClusterStage, name: string, service: JobService, concurrency: number) {
    const { world, cluster, plan } = stage
    this.name = name
    this.#stage = stage
    this.#concurrency = concurrency
    this.#client = new Client({
      bootstrapServers: plan.brokerIds.map((id) => `${cluster.node(id).node.name}:${cluster.node(id).port}`),
      platform: world.node(name).restart(),
      defaults: 'safe-v2',
      requestTimeoutMs: 2_000,
      connectTimeoutMs: 1_000,
    })
    // This makes the worker ask for the age of the oldest job.
    this.#client.metrics()
    this.#consumer = this.#client.shareConsumer({ groupId: GROUP, topics: [QUEUE], retry: { backoffMaxMs: 2_000 } })
    this.#consumer
      .run({ concurrency, onFailure: 'retry', eachRecord: (record) => this.#call(record, service) })
      .catch((error: unknown) => {
        stage.violation ??= error
      })
  }

  /** Returns for how long it has had partitions and a free slot. */
  measureFreeMs(): number {
    const { nowMs } = this.#stage.world
    this.#assignedSinceMs = this.#consumer.assigned.length > 0 ? (this.#assignedSinceMs ?? nowMs) : undefined
    if (this.#runningCount >= this.#concurrency) return 0
    return nowMs - Math.max(this.#freeSinceMs, this.#assignedSinceMs ?? nowMs)
  }

  close(): Promise<void> {
    return this.#client.close({ timeoutMs: 40_000 })
  }

  kill(): void {
    this.#stage.world.node(this.name).restart()
  }

  async #call(record: ShareRecord, service: JobService): Promise<void> {
    const job = service.jobs[Number(valueAsString(record))]!
    job.calls.push(record.deliveryCount)
    this.#runningCount += 1
    try {
      await this.#client.clock.sleep(5)
      if (service.failure !== undefined) throw service.failure
      if (job.isBad) throw new BadRecordError('the job is bad')
      await this.#client.clock.sleep(job.durationMs)
      job.doneCount += 1
    } finally {
      if (this.#runningCount === this.#concurrency) this.#freeSinceMs = this.#stage.world.nowMs
      this.#runningCount -= 1
    }
  }
}
