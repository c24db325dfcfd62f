import { createRequire } from 'node:module'
import { join } from 'node:path'
import { setImmediate, setTimeout } from 'node:timers/promises'

/** The number of records that the other clients have in flight in the bulk rows. */
const BULK_IN_FLIGHT_MAX = 16_000

export async function open({ bootstrap, topic, isBulk }) {
  const { KafkaClient } = createRequire(join(process.cwd(), 'package.json'))('kafka-crab-js')
  const client = new KafkaClient({ brokers: bootstrap, clientId: 'bench', logLevel: 'error' })
  // Every flush takes at least 100 ms, so `send` waits for the number of unacknowledged records instead.
  const producer = client.createProducer({
    autoFlush: false,
    configuration: {
      acks: 'all',
      'enable.idempotence': true,
      'linger.ms': isBulk ? 5 : 0,
      'socket.nagle.disable': true,
    },
  })
  return {
    async send(messages) {
      await producer.send({ topic, messages: messages.map(({ value }) => ({ payload: value })) })
      while (producer.inFlightCount() > (isBulk ? BULK_IN_FLIGHT_MAX : 0))
        await (isBulk ? setTimeout(1) : setImmediate())
    },
    async consume(isEnough) {
      const consumer = client.createConsumer({
        groupId: `bench-${process.pid}`,
        enableAutoCommit: true,
        configuration: { 'auto.offset.reset': 'earliest', 'fetch.queue.backoff.ms': 10 },
      })
      await consumer.subscribe(topic)
      let count
      do {
        count = 0
        for (const { payload } of await consumer.recvBatch(1_000, 5)) if (payload.length > 0) count += 1
      } while (!isEnough(count))
    },
    // The flush reports any failed delivery.
    close: () => producer.flush(),
  }
}
