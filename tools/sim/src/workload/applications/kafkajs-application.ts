import { Kafka, type KafkaMessage } from '@ottla/client/kafkajs'
import { type Application, type ApplicationHost, BROKER, type Transact } from './application.ts'
import { GROUP, SESSION_MS, TOPICS } from './applications-plan.ts'

/** Starts a member of a consumer group that uses the KafkaJS API. */
export function startKafkaJSApplication(host: ApplicationHost): Application {
  const { plan, own, name, platform } = host
  const topic = TOPICS.input
  const kafka = new Kafka(
    { brokers: [BROKER], logCreator: () => (entry) => platform.logger.info({}, entry.log.message) },
    platform,
  )
  const consumer = kafka.consumer({ groupId: GROUP, sessionTimeout: SESSION_MS, heartbeatInterval: 700 })
  const producer = plan.isTransactional && kafka.producer({ transactionalId: name, transactionTimeout: 15_000 })
  const crash = (error: unknown) => host.crash(error)
  let assigned: readonly number[] | undefined
  let isClosing = false
  let onClosed: () => void

  function handle(partition: number, messages: readonly KafkaMessage[]): Promise<void> {
    const orders = messages.map(({ offset, key, value }) => {
      return { topic, partition, offset: Number(offset), key: String(key), id: String(value) }
    })
    if (!producer) return host.handle(orders)
    const topics = [{ topic, partitions: [{ partition, offset: String(orders.at(-1)!.offset + 1) }] }]
    const transact: Transact = async (fill) => {
      const transaction = await producer.transaction().catch(crash)
      try {
        await fill({
          send: async (value) => transaction.send({ topic: TOPICS.output, messages: [{ value }] }),
          sendOffsets: () => transaction.sendOffsets({ consumerGroupId: GROUP, topics }),
        })
      } catch (error) {
        await transaction.abort().catch(crash)
        throw error
      }
      await transaction.commit().catch(crash)
    }
    return host.handle(orders, transact)
  }

  async function connect(): Promise<void> {
    if (producer) await producer.connect()
    await consumer.connect()
    await consumer.subscribe({ topic })
  }

  async function run(): Promise<void> {
    if (isClosing) return
    await consumer.run({
      autoCommit: !plan.isTransactional,
      partitionsConsumedConcurrently: own.concurrency,
      ...(own.way === 'run'
        ? { eachMessage: ({ partition, message }) => handle(partition, [message]) }
        : { eachBatch: ({ batch }) => handle(batch.partition, batch.messages) }),
    })
  }

  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    assigned = payload.memberAssignment[topic] ?? []
    host.onMoved()
    host.step()
  })
  consumer.on(consumer.events.STOP, () => {
    assigned = undefined
  })
  const connecting = connect().catch(crash)
  return {
    consuming: new Promise((resolve, reject) => {
      onClosed = resolve
      consumer.on(consumer.events.CRASH, ({ payload: { restart, error } }) => {
        // A consumer whose handler uses up its retries during `disconnect` must not restart.
        const isStopped = isClosing && error.name === 'KafkaJSNumberOfRetriesExceeded'
        if (!restart && !isStopped) reject(error)
      })
      connecting.then(run).catch(reject)
    }),
    async close() {
      isClosing = true
      await connecting
      await consumer.disconnect()
      if (producer) await producer.disconnect()
      onClosed()
    },
    pause() {
      if (assigned === undefined) return undefined
      consumer.pause([{ topic }])
      // A restart after a crash forgets the pause, as in KafkaJS.
      return () => assigned !== undefined && consumer.resume([{ topic }])
    },
    seek({ partition }, offset) {
      if (!assigned?.includes(partition)) return false
      consumer.seek({ topic, partition, offset: String(offset) })
      return true
    },
  }
}
