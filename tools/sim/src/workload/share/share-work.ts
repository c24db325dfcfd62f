import { type Client, recoveryOf, succeeded } from '@ottla/client'
import { ShareLedger } from '../../checkers/groups/share-ledger.ts'
import type { ClusterStage } from '../cluster/cluster-stage.ts'
import { type ClusterWork, clientOn, isOfCluster, readCommitted } from '../cluster/cluster-work.ts'
import { GROUP, LOCK_MS, QUEUE, ShareWorker } from './share-worker.ts'

const DEAD = 'dead'
/** The time for which a lock is certain to be held, allowing for a fast broker clock. */
const SURE_LOCK_MS = LOCK_MS * 0.95

/** Workers of one share group, with or without dead letters, delays and priorities. */
export class ShareWork implements ClusterWork {
  readonly topics = [{ name: QUEUE }, { name: DEAD, configs: { 'errors.deadletterqueue.group.enable': 'true' } }]
  readonly delayingMachine = 'writer of jobs'
  readonly #stage: ClusterStage

  constructor(stage: ClusterStage) {
    this.#stage = stage
  }

  async run(): Promise<void> {
    const { world, plan } = this.#stage
    const random = world.random.fork('share')
    const hasLetters = random.chance(0.7)
    const deliveryCountLimit = hasLetters ? random.pick([2, 3, 5]) : 5
    const client = clientOn(this.#stage, this.delayingMachine)
    const settings = {
      'share.auto.offset.reset': 'earliest',
      'share.delivery.count.limit': String(deliveryCountLimit),
      'errors.deadletterqueue.topic.name': hasLetters ? DEAD : '',
      'share.delivery.delay.headers.enable': String(random.chance(0.3)),
      'share.priority.key.prefixes': random.pick(['', '', '1,2']),
    }
    const changes = Object.entries(settings).map(([name, value]) => ({ name, value, operation: 'set' as const }))
    await this.#until(
      async () =>
        succeeded(await client.admin.configs.alter([{ resource: { type: 'group', name: GROUP }, changes }])).length > 0,
    )
    // A broker without the group's settings would start the group at the end of the log.
    while (!this.#stage.isMetadataKnown) await world.sleep(50)
    const ledgers = Array.from(
      { length: plan.partitionCount },
      (_, partition) => new ShareLedger(`${QUEUE}-${partition}`, { lockMs: SURE_LOCK_MS, deliveryCountLimit }),
    )
    let isDone = false
    const workers = Array.from(
      { length: 3 + random.integer(4) },
      (_, index) => new ShareWorker(this.#stage, `worker-${index}`, ledgers),
    )
    const working = Promise.all(workers.map((worker) => worker.run(() => isDone)))
    await Promise.race([working, this.#write(client)])
    const written = await readCommitted(this.#stage, client, QUEUE)
    await Promise.race([
      working,
      this.#until(() =>
        this.#isThrough(
          client,
          written.map(({ length }) => length),
        ),
      ),
    ])
    isDone = true
    await working
    for (const [partition, records] of written.entries()) {
      const offsets = records.map(({ offset }) => offset)
      ledgers[partition]!.checkEnd(offsets, hasLetters ? await lettersOf(client, partition) : undefined)
    }
    await client.close()
  }

  async #write(client: Client): Promise<void> {
    const { world } = this.#stage
    const random = world.random.fork('jobs')
    while (!this.#stage.isOver) {
      await world.sleep(random.integer(1_000))
      const records = Array.from({ length: 1 + random.integer(8) }, () => ({
        key: String(random.integer(30)),
        value: 'job',
        headers: [{ key: 'ottla.delay.ms', value: String(random.pick([0, 0, 500, 3_000])) }],
      }))
      await client.produce(QUEUE, records).catch((error: unknown) => {
        // The send timed out, but the records may still have been written.
        if (recoveryOf(error) !== 'retriable') throw error
      })
    }
  }

  /** Whether the group's stored start offsets have reached the log end offsets. */
  async #isThrough(client: Client, ends: readonly number[]): Promise<boolean> {
    const [group] = succeeded(await client.admin.groups.share.offsets([{ groupId: GROUP }]))
    const starts = group!.offsets.map((each) => (each.error === undefined ? each.startOffset : undefined))
    this.#stage.doing = `the group is at ${starts} of ${ends}`
    return ends.every((end, partition) => (starts[partition] ?? -1) >= end)
  }

  async #until(holds: () => Promise<boolean>): Promise<void> {
    const excuse = (error: unknown) => {
      if (!isOfCluster(error)) throw error
    }
    while (!(await holds().catch(excuse))) await this.#stage.world.sleep(200)
  }
}

/**
 * Returns the original offsets of a partition's dead letters, which are in the same partition of the dead letter topic.
 */
async function lettersOf(client: Client, partition: number): Promise<Set<number>> {
  const offsets = new Set<number>()
  for await (const { headers } of client.read({ topic: DEAD, partition, from: 0, until: 'end' })) {
    const header = headers.find(({ key }) => key === '__dlq.errors.offset')
    offsets.add(Number(new TextDecoder().decode(header!.value!)))
  }
  return offsets
}
