import { deepStrictEqual } from 'node:assert'
import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { type Client, type ProducerOptions, succeeded } from '@ottla/client'
import type { Job, ShareWorker, Verdict } from './share-worker.ts'

const WITHIN_MS = 90_000
/** How long a poll must return no records for the queue to count as empty. */
const QUIET_MS = 1_500

/** The topic and share group of one scenario. Record values are consecutive numbers from 0, as strings. */
export class ShareQueue {
  readonly topic = `jobs-${randomUUID()}`
  readonly groupId = `workers-${randomUUID()}`
  readonly client: Client
  readonly #bootstrap: string
  readonly #open = new Set<ShareWorker>()
  #partitionCount = 1
  #count = 0

  constructor(client: Client, bootstrap: string) {
    this.client = client
    this.#bootstrap = bootstrap
  }

  async create(partitions: number, groupSettings: Readonly<Record<string, string>> = {}): Promise<void> {
    const settings = { 'share.auto.offset.reset': 'earliest', ...groupSettings }
    const changes = Object.entries(settings).map(([name, value]) => ({ name, value, operation: 'set' as const }))
    succeeded(await this.client.admin.configs.alter([{ resource: { type: 'group', name: this.groupId }, changes }]))
    succeeded(await this.client.admin.topics.create([{ name: this.topic, partitions }]))
    this.#partitionCount = partitions
  }

  /** Creates the next numbered records, spread over the partitions. */
  records(count: number): { value: string; partition: number }[] {
    return Array.from({ length: count }, () => this.#count++).map((number) => ({
      value: String(number),
      partition: number % this.#partitionCount,
    }))
  }

  /** Writes one batch to each partition. */
  async fill(count: number, options: ProducerOptions = {}): Promise<void> {
    await using producer = this.client.producer(options)
    await producer.send(this.topic, this.records(count))
  }

  async join(worker: ShareWorker, settings: Readonly<Record<string, string>> = {}): Promise<void> {
    const own = { 'bootstrap.servers': this.#bootstrap, 'group.id': this.groupId }
    this.#open.add(worker)
    await worker.open(this.topic, { ...own, 'share.acknowledgement.mode': 'explicit', ...settings })
  }

  async leave(worker: ShareWorker): Promise<void> {
    await worker.close()
    this.#open.delete(worker)
  }

  kill(worker: ShareWorker): void {
    worker.kill()
    this.#open.delete(worker)
  }

  /** Closes the remaining share consumers. After a failure they may hang, so they are killed instead. */
  async end(hasFailed: boolean): Promise<void> {
    for (const worker of [...this.#open]) await (hasFailed ? this.kill(worker) : this.leave(worker))
  }

  /** Polls until the worker has received `count` records. Without `verdictOf`, the records are not acknowledged. */
  async take(worker: ShareWorker, count: number, verdictOf?: (job: Job) => Verdict): Promise<Job[]> {
    const taken: Job[] = []
    await until(
      () => `${worker.name} got ${taken.length} of ${count} records`,
      async () => {
        const jobs = await worker.poll()
        taken.push(...jobs)
        if (verdictOf !== undefined && jobs.length > 0) await worker.acknowledge(jobs, verdictOf)
        return taken.length >= count
      },
    )
    return taken
  }

  /** Asserts that the worker receives no more records and that the group's lag reaches zero. */
  async expectDone(worker: ShareWorker): Promise<void> {
    deepStrictEqual(await worker.poll(QUIET_MS), [], `${worker.name} got records that were finished`)
    await until(
      () => 'the group still has a lag',
      () => this.isDrained(),
    )
  }

  async isDrained(): Promise<boolean> {
    const [group] = succeeded(await this.client.admin.groups.share.offsets([{ groupId: this.groupId }]))
    return group!.offsets.filter((one) => one.error === undefined && one.lag === 0).length === this.#partitionCount
  }
}

export async function until(failure: () => string, holds: () => Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + WITHIN_MS
  while (!(await holds())) {
    if (performance.now() > deadlineMs) throw new Error(`after ${WITHIN_MS / 1_000} s, ${failure()}`)
    await delay(10)
  }
}
