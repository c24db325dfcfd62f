import { type Client, type ConsumedRecord, recoveryOf } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'
import { demand } from '../../checkers/violation.ts'
import { Writer } from '../client/writer.ts'
import { WrittenRecords } from '../client/written-records.ts'
import { rackOf } from './cluster-plan.ts'
import type { ClusterStage } from './cluster-stage.ts'
import {
  type ClusterWork,
  clientOn,
  type FoundRecord,
  isOfCluster,
  JOIN_MS,
  readCommitted,
  readFrom,
} from './cluster-work.ts'

const WRITERS = 2
const RELAYS = 2
const INPUT = 'input'
const OUTPUT = 'output'

/** Short producer timeouts, because dead brokers never respond. */
const PATIENCE = { requestTimeoutMs: 2_000, retryBackoffMs: 50 }

class WantedAbort extends Error {}

/**
 * Tests exactly-once processing. Plain and transactional producers fill an input topic. A group of relays copies its
 * committed records to an output topic, committing offsets in the same transactions. Relays are killed and some
 * transactions abort. Both topics must end with the same committed records, once each and in order, and no consumer may
 * see any others.
 */
export class ExactlyOnceWork implements ClusterWork {
  readonly topics = [{ name: INPUT }, { name: OUTPUT }]
  readonly #stage: ClusterStage
  readonly #random: SeededRandom
  readonly #written = new WrittenRecords()
  /** The records consumed from the output topic, by partition. */
  readonly #read: FoundRecord[][]
  readonly #copied: Promise<void>
  #onCopied!: () => void
  #isCopied = false

  constructor(stage: ClusterStage) {
    this.#stage = stage
    this.#random = stage.world.random.fork('exactly once')
    this.#copied = new Promise((resolve) => {
      this.#onCopied = resolve
    })
    this.#read = Array.from({ length: stage.plan.partitionCount }, () => [])
  }

  async run(): Promise<void> {
    const writers = Array.from({ length: WRITERS }, (_, index) => this.#writer(index).run())
    const others = [
      ...Array.from({ length: RELAYS }, (_, index) => this.#relay(`relay-${index}`)),
      this.#readCopies(clientOn(this.#stage, 'reader of copies')),
    ]
    const helpers = Promise.all(others)
    this.#stage.doing = 'writers send what they have begun'
    await Promise.race([Promise.all(writers), helpers])
    const inspector = clientOn(this.#stage, 'inspector of copies')
    const { partitionCount } = this.#stage.plan
    const input = await readCommitted(this.#stage, inspector, INPUT)
    this.#written.check(input)
    let output = await readCommitted(this.#stage, inspector, OUTPUT)
    for (let attempt = 0; countOf(output) < countOf(input); attempt += 1) {
      this.#stage.doing = `${countOf(output)} of ${countOf(input)} records are copied`
      await Promise.race([helpers, this.#stage.backOff(attempt)])
      output = await readCommitted(this.#stage, inspector, OUTPUT)
    }
    this.#isCopied = true
    this.#onCopied()
    await helpers
    // Read again to check that no records appear after the copy is complete.
    output = await readCommitted(this.#stage, inspector, OUTPUT)
    for (let partition = 0; partition < partitionCount; partition += 1) {
      checkSame(`copies in partition ${partition}`, input[partition]!, output[partition]!)
      checkSame(
        `reading partition ${partition}`,
        output[partition]!.slice(0, this.#read[partition]!.length),
        this.#read[partition]!,
      )
    }
    await inspector.close()
  }

  #writer(index: number): Writer {
    const { world, plan } = this.#stage
    const name = `writer-${index}`
    const client = clientOn(this.#stage, name)
    const isTransactional = this.#random.chance(0.5)
    const settings = { ...PATIENCE, ...(isTransactional && { transactionalId: name, transactionTimeoutMs: 10_000 }) }
    return new Writer({
      name,
      plan: {
        settings,
        transactionMax: isTransactional ? 5 : 0,
        recordsMax: 3,
        pauseMs: [20, 300],
        isHasty: this.#random.chance(0.5),
      },
      topic: INPUT,
      partitionCount: plan.partitionCount,
      random: this.#random.fork(name),
      written: this.#written,
      makeProducer: () => client.producer(settings),
      sleep: (delayMs) => world.sleep(delayMs),
      isEnding: () => this.#stage.isOver,
    })
  }

  async #relay(name: string): Promise<void> {
    const random = this.#random.fork(name)
    while (!this.#isCopied) {
      const client = clientOn(this.#stage, name)
      const isKilled = !this.#stage.isOver && random.chance(0.5)
      const lifeMs = random.integer(8_000)
      const work = this.#copy(client, name, random)
      // One run of the copying application ends at its first failure. If the application is killed, its pending work
      // never completes.
      const end = work.catch((error: unknown) => {
        if (!(error instanceof WantedAbort) && !isOfCluster(error)) throw error
      })
      await Promise.race([end, this.#copied, ...(isKilled ? [this.#stage.world.sleep(lifeMs)] : [])])
      if (isKilled) this.#stage.world.node(name).kill()
      else await client.close()
    }
  }

  /**
   * Copies records from the input to the output topic until a failure. After a restart, copying resumes from the
   * committed offsets.
   */
  async #copy(client: Client, name: string, random: SeededRandom): Promise<void> {
    const consumer = client.consumer({
      groupId: 'relays',
      topics: INPUT,
      autoOffsetReset: 'earliest',
      enableAutoCommit: false,
      isolationLevel: 'read_committed',
      sessionTimeoutMs: 6_000,
      heartbeatIntervalMs: 500,
      maxPollIntervalMs: JOIN_MS,
      clientRack: rackOf(random.integer(9)),
    })
    const producer = client.producer({ transactionalId: name, transactionTimeoutMs: 10_000, ...PATIENCE })
    while (!this.#isCopied) {
      // After the faults have ended, poll more records at a time, to copy the backlog in few transactions.
      const { isOver } = this.#stage
      const records = await consumer.poll({ timeoutMs: 200, recordsMax: isOver ? 500 : 1 + random.integer(20) })
      if (records.length === 0) continue
      await producer.transaction(async (transaction) => {
        await Promise.all(records.map(({ partition, value }) => transaction.send(OUTPUT, { partition, value })))
        await transaction.sendOffsets(lastOfEach(records), consumer)
        if (!isOver && random.chance(0.1)) throw new WantedAbort()
      })
    }
  }

  async #readCopies(client: Client): Promise<void> {
    // Back off while no records arrive.
    for (let emptyCount = 0; !this.#isCopied; emptyCount += 1) {
      await this.#stage.backOff(2 + emptyCount)
      for (const [partition, read] of this.#read.entries()) {
        try {
          const from = (read.at(-1)?.offset ?? -1) + 1
          const records = await readFrom(client, { topic: OUTPUT, partition, from })
          read.push(...records)
          if (records.length > 0) emptyCount = -1
        } catch (error) {
          // The cluster may have been unreachable for longer than the timeout.
          if (recoveryOf(error) !== 'retriable') throw error
        }
      }
    }
    await client.close()
  }
}

function lastOfEach(records: readonly ConsumedRecord[]): ConsumedRecord[] {
  return [...new Map(records.map((record) => [record.partition, record])).values()]
}

function countOf(partitions: readonly (readonly FoundRecord[])[]): number {
  return partitions.reduce((sum, { length }) => sum + length, 0)
}

function checkSame(what: string, expected: readonly FoundRecord[], found: readonly FoundRecord[]): void {
  for (let at = 0; at < Math.max(expected.length, found.length); at += 1) {
    const [wanted, got] = [expected[at]?.value, found[at]?.value]
    demand(
      wanted === got,
      () => `${what}: record ${at} is ${got} at offset ${found[at]?.offset}, and should be ${wanted}`,
    )
  }
}
