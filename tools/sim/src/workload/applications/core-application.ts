import { pipeline } from 'node:stream/promises'
import { Client, type ConsumedRecord, createReadStream, recoveryOf, string, type TopicPartition } from '@ottla/client'
import { type Application, type ApplicationHost, BROKER, type Transact } from './application.ts'
import { GROUP, SESSION_MS, TOPICS } from './applications-plan.ts'
import { type Order, partitionOf } from './handling-ledger.ts'

type OrderRecord = ConsumedRecord<string, string>

function toOrder({ topic, partition, offset, key, value }: OrderRecord): Order {
  return { topic, partition, offset, key: key!, id: value! }
}

function prepare({ platform, own }: ApplicationHost) {
  const stop = new AbortController()
  const client = new Client({ bootstrapServers: BROKER, platform, enableMetricsPush: false })
  const slowString = {
    deserialize: (bytes: Uint8Array) => platform.clock.sleep(3).then(() => Buffer.from(bytes).toString()),
  }
  const options = {
    groupId: GROUP,
    topics: TOPICS.input,
    key: string(),
    value: own.decodesAsynchronously ? slowString : string(),
    signal: stop.signal,
    maxPollRecords: own.maxPollRecords,
    maxPollIntervalMs: own.maxPollIntervalMs,
    fetchMaxWaitMs: 2_000,
  }
  return { client, options, abort: () => stop.abort() }
}

/** Starts a member of a consumer group. */
export function startCoreApplication(host: ApplicationHost): Application {
  const { plan, own, name } = host
  const { client, options, abort } = prepare(host)
  const onMoved = (partitions: readonly TopicPartition[]) => {
    host.onMoved(partitions)
    host.step()
  }
  const consumer = client.consumer({
    ...options,
    ...(plan.assignor === 'coordinator'
      ? { groupProtocol: 'consumer' }
      : { partitionAssignmentStrategy: [plan.assignor], sessionTimeoutMs: SESSION_MS, heartbeatIntervalMs: 700 }),
    enableAutoCommit: !plan.isTransactional && own.way !== 'stream',
    redeliverUnprocessed: !plan.readsAhead,
    autoCommitIntervalMs: own.autoCommitIntervalMs,
    onAssigned: onMoved,
    onRevoked: onMoved,
    onLost: onMoved,
  })
  const producer = plan.isTransactional && client.producer({ transactionalId: name, transactionTimeoutMs: 15_000 })
  const owns = (partition: TopicPartition) => consumer.assigned.map(partitionOf).includes(partitionOf(partition))

  async function handle(records: readonly OrderRecord[]): Promise<void> {
    if (records.length === 0) return
    if (!producer) return host.handle(records.map(toOrder))
    const transact: Transact = (fill) =>
      producer
        .transaction((transaction) =>
          fill({
            send: (value) => transaction.send(TOPICS.output, { value }),
            sendOffsets: () => transaction.sendOffsets(records, consumer),
          }),
        )
        .catch((error: unknown) => (recoveryOf(error) === 'abortable' ? Promise.reject(error) : host.crash(error)))
    try {
      await host.handle(records.map(toOrder), transact)
    } catch (error) {
      if (plan.family === 'onFailure' || own.way === 'run by key' || own.triesAgain) throw error
      await rewind(records).catch((cause: unknown) => host.crash(cause))
    }
  }

  /** The README's recipe for continuing after an aborted transaction. */
  async function rewind(records: readonly OrderRecord[]): Promise<void> {
    for (const first of new Map(records.toReversed().map((record) => [partitionOf(record), record])).values()) {
      const [committed] = await consumer.committed([first])
      host.onMoved([first])
      if (owns(first)) await consumer.seek(first, committed?.offset ?? first.offset)
    }
  }

  async function storeAll(records: AsyncIterable<OrderRecord>): Promise<void> {
    for await (const record of records) {
      await handle([record])
      if (producer) continue
      await consumer
        .commit(record)
        .catch((error: unknown) => (recoveryOf(error) === 'retriable' ? host.crash(error) : Promise.reject(error)))
    }
  }

  async function consume(): Promise<void> {
    const { way, concurrency } = own
    if (way === 'loop') for await (const record of consumer) await handle([record])
    else if (way === 'batches') for await (const batch of consumer.batches()) await handle(batch.records)
    else if (way === 'run batches') await consumer.run({ concurrency, eachBatch: (batch) => handle(batch.records) })
    else if (way === 'stream') {
      await pipeline(createReadStream(consumer, plan.readsAhead ? { highWaterMark: 16 } : {}), storeAll)
    } else if (way === 'poll') {
      // Only the next poll marks the records as processed, so the loop ends after an empty one.
      for (let count = 1; count > 0 || !options.signal.aborted;) {
        const records = await consumer.poll({ timeoutMs: 3_000 })
        count = records.length
        await handle(records).catch(async (error: unknown) => {
          // `poll` cannot see the error, so the application must seek back.
          if (own.triesAgain && producer) await rewind(records).catch((cause: unknown) => host.crash(cause))
          else if (own.triesAgain)
            for (const one of records.toReversed()) if (owns(one)) await consumer.seek(one, one.offset)
          throw error
        })
      }
    } else {
      await consumer.run({
        concurrency,
        by: way === 'run' ? 'partition' : 'key',
        onFailure: plan.family === 'onFailure' ? plan.onFailure : undefined,
        eachRecord: (record) => handle([record]),
      })
    }
  }

  return {
    consuming: host.keepConsuming(consume),
    close: () => client.close(),
    abort,
    pause() {
      consumer.pause()
      return () => consumer.resume()
    },
    seek(partition, offset) {
      if (owns(partition)) void consumer.seek(partition, offset)
      return owns(partition)
    },
  }
}

/** Starts a member of a share group. */
export function startShareApplication(host: ApplicationHost): Application {
  const { client, options, abort } = prepare(host)
  const consumer = client.shareConsumer({ ...options, retry: { backoffMs: 500, multiplier: 1 } })
  const handle = (records: readonly OrderRecord[]) => host.handle(records.map(toOrder))

  async function consume(): Promise<void> {
    const { way, concurrency } = host.own
    const common = { concurrency, onFailure: 'release' } as const
    if (way === 'loop') for await (const record of consumer) await handle([record])
    else if (way === 'batches') for await (const batch of consumer.batches()) await handle(batch.records)
    else if (way === 'run') await consumer.run({ ...common, eachRecord: (record) => handle([record]) })
    else await consumer.run({ ...common, eachBatch: (batch) => handle(batch.records) })
  }

  return { consuming: host.keepConsuming(consume), close: () => client.close(), abort }
}
