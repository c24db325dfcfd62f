import { type Client, type Producer, recoveryOf, succeeded } from '@ottla/client'
import { noteSituation } from '@ottla/platform'
import type { SeededRandom } from '@ottla/platform/simulated'
import { demand } from '../../checkers/violation.ts'
import type { ClusterStage } from '../cluster/cluster-stage.ts'
import { type ClusterWork, clientOn, isOfCluster, readCommitted } from '../cluster/cluster-work.ts'
import { type JobService, type QueuedJob, QueueWorker } from './queue-worker.ts'
import { GROUP, QUEUE } from './share-worker.ts'

const DEAD = 'dead'
const LONG_JOB_MS = 9_000
/** How long a job may wait beside a free slot, if no link between the brokers is slow. */
const WAIT_MS_MAX = 3_000
/** A session has one request in flight, and its acknowledgements wait for a replicated write. Two can precede a fetch. */
const SLOW_HOPS = 10
const OUTAGES = [Object.assign(new Error('connect'), { code: 'ECONNREFUSED' }), new Error('HTTP 500')]

/** A queue whose workers are deployed and killed while their service fails. */
export class QueueWork implements ClusterWork {
  readonly topics = [{ name: QUEUE }, { name: DEAD, configs: { 'errors.deadletterqueue.group.enable': 'true' } }]
  readonly delayingMachine = 'writer of jobs'
  readonly #stage: ClusterStage
  readonly #random: SeededRandom
  readonly #service: JobService = { jobs: [], failure: undefined }
  readonly #workers: QueueWorker[] = []
  readonly #closings: Promise<void>[] = []
  #workerCount = 0

  constructor(stage: ClusterStage) {
    this.#stage = stage
    this.#random = stage.world.random.fork('queue')
  }

  async run(): Promise<void> {
    const stage = this.#stage
    const client = clientOn(stage, this.delayingMachine)
    await this.#configure(client)
    for (let count = 2 + this.#random.integer(2); count > 0; count -= 1) this.#startWorker()
    const producer = client.producer({ requestTimeoutMs: 2_000, deliveryTimeoutMs: 10_000, maxBlockMs: 10_000 })
    await Promise.all([this.#writeDuringFaults(producer), this.#disturb()])
    await this.#untilFinished(client)
    await this.#checkHealthyQueue(client, producer)
    await Promise.all([...this.#closings, ...this.#workers.map((worker) => worker.close())])
    await client.close()
  }

  async #configure(client: Client): Promise<void> {
    const looksAhead = String(this.#random.chance(0.7))
    const changes = Object.entries({
      'share.auto.offset.reset': 'earliest',
      // Lost connections and crashes cost attempts, and a run can have many.
      'share.delivery.count.limit': '10',
      'errors.deadletterqueue.topic.name': DEAD,
      'errors.deadletterqueue.copy.record.enable': 'true',
      'share.delivery.delay.headers.enable': looksAhead,
      'share.priority.header.enable': looksAhead,
    }).map(([name, value]) => ({ name, value, operation: 'set' as const }))
    const alter = () => client.admin.configs.alter([{ resource: { type: 'group', name: GROUP }, changes }])
    await this.#until(async () => succeeded(await alter()).length > 0)
    await this.#until(async () => this.#stage.isMetadataKnown)
  }

  #startWorker(): void {
    const name = `worker-${this.#workerCount++}`
    this.#workers.push(new QueueWorker(this.#stage, name, this.#service, this.#random.pick([1, 3, 8])))
  }

  #deploy(): void {
    this.#startWorker()
    this.#closings.push(this.#workers.shift()!.close())
    this.#stage.count('deploys')
  }

  async #disturb(): Promise<void> {
    const [stage, random] = [this.#stage, this.#random]
    while (!stage.isOver) {
      await stage.world.sleep(random.integer(6_000))
      const event = random.pick(['deploy', 'deploy', 'kill', 'outage', 'repair', 'repair'])
      if (event === 'deploy') this.#deploy()
      else if (event === 'kill') {
        this.#workers.shift()!.kill()
        this.#startWorker()
      } else this.#service.failure = event === 'outage' ? random.pick(OUTAGES) : undefined
    }
    this.#service.failure = undefined
    // A held job is tried again only after a backoff of up to a minute, unless its worker is replaced.
    for (let count = this.#workers.length; count > 0; count -= 1) this.#deploy()
  }

  async #writeDuringFaults(producer: Producer): Promise<void> {
    const random = this.#random
    while (!this.#stage.isOver) {
      await this.#stage.world.sleep(random.integer(2_000))
      const longCount = random.chance(0.03) ? 1 : 0
      await this.#send(producer, 1 + random.integer(4), longCount, random.pick([0, 0, 3_000])).catch((error) => {
        // The send timed out, but the jobs may still have been written.
        if (recoveryOf(error) !== 'retriable') throw error
      })
    }
  }

  /** Sends one batch, whose first jobs are long. */
  async #send(producer: Producer, count: number, longCount: number, delayMs = 0): Promise<void> {
    const [random, { jobs }] = [this.#random, this.#service]
    const added = Array.from({ length: count }, (_, index): QueuedJob => {
      const durationMs = index < longCount ? LONG_JOB_MS : random.integer(100)
      return { durationMs, isBad: random.chance(0.05), isAcknowledged: false, calls: [], doneCount: 0 }
    })
    const partition = random.integer(this.#stage.plan.partitionCount)
    const records = added.map((job) => ({ value: String(jobs.push(job) - 1), partition }))
    await producer.send(QUEUE, records, { ...(delayMs > 0 && { delayMs }), priority: random.pick([0, 0, 3] as const) })
    for (const job of added)
      Object.assign(job, { isAcknowledged: true }, delayMs === 0 && { dueMs: this.#stage.world.nowMs })
    this.#stage.count('jobs', count)
  }

  /** Waits until every job that was acknowledged is done or has a dead letter. Only a bad job may have one instead. */
  async #untilFinished(client: Client): Promise<void> {
    await this.#until(async () => {
      const letters = new Set((await readCommitted(this.#stage, client, DEAD)).flat().map(({ value }) => Number(value)))
      const open = [...this.#service.jobs.entries()].filter(
        ([id, { isAcknowledged, isBad, doneCount }]) => isAcknowledged && (isBad ? !letters.has(id) : doneCount === 0),
      )
      const [id, job] = open.find(([index]) => letters.has(index)) ?? []
      demand(id === undefined, () => `the good job ${id} has a dead letter after the deliveries ${job!.calls}`)
      this.#stage.doing = `these jobs are not finished: ${open.slice(0, 10).map(([index]) => index)}`
      return open.length === 0
    }, 1_000)
  }

  /** Without faults of the cluster, no job waits beside a free slot, and neither a deploy nor an outage costs an attempt. */
  async #checkHealthyQueue(client: Client, producer: Producer): Promise<void> {
    const { world, plan } = this.#stage
    const { jobs } = this.#service
    const slowestMs = Math.max(0, ...plan.slowLinks.map((link) => link.slowestMs))
    const first = jobs.length
    for (let step = 0; step < 100; step += 1) {
      if (step % 20 === 0) await this.#send(producer, 12, step < 40 ? 2 : 0)
      if (step === 10 || step === 30) this.#deploy()
      await world.sleep(100)
      noteSituation('job-waits-for-slow-acknowledgements', this.#describeWait(WAIT_MS_MAX) !== undefined)
      const wait = this.#describeWait(WAIT_MS_MAX + SLOW_HOPS * slowestMs)
      demand(wait === undefined, () => wait!)
    }
    this.#service.failure = this.#random.pick(OUTAGES)
    await this.#send(producer, 12, 0)
    for (let count = 0; count < 3; count += 1) await world.sleep(1_000).then(() => this.#deploy())
    this.#service.failure = undefined
    await this.#untilFinished(client)
    for (const [index, { calls, doneCount }] of jobs.slice(first).entries()) {
      const isRight = doneCount <= 1 && calls.every((deliveryCount) => deliveryCount === 1)
      demand(isRight, () => `job ${first + index} was done ${doneCount} times, in the deliveries ${calls}`)
    }
  }

  /** Describes a job that has waited for longer than the limit beside a free slot, if there is one. */
  #describeWait(limitMs: number): string | undefined {
    const { nowMs } = this.#stage.world
    const [free] = this.#workers.filter((worker) => worker.measureFreeMs() > limitMs)
    const id = this.#service.jobs.findIndex(({ calls, dueMs = nowMs }) => calls.length === 0 && nowMs - dueMs > limitMs)
    return free === undefined || id === -1 ? undefined : `job ${id} waits, although ${free.name} has a free slot`
  }

  async #until(holds: () => Promise<boolean>, intervalMs = 200): Promise<void> {
    const excuse = (error: unknown) => {
      if (!isOfCluster(error)) throw error
    }
    while (!(await holds().catch(excuse))) await this.#stage.world.sleep(intervalMs)
  }
}
