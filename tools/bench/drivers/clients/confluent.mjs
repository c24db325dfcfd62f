import { createRequire } from 'node:module'
import { join } from 'node:path'

export async function open({ bootstrap, topic, isBulk }) {
  const { Kafka, logLevel } = createRequire(join(process.cwd(), 'package.json'))(
    '@confluentinc/kafka-javascript',
  ).KafkaJS
  const kafka = new Kafka({ kafkaJS: { brokers: [bootstrap], logLevel: logLevel.ERROR } })
  const producer = kafka.producer({
    acks: -1,
    'enable.idempotence': true,
    'linger.ms': isBulk ? 5 : 0,
    'socket.nagle.disable': true,
  })
  await producer.connect()
  return {
    send: (messages) => producer.send({ topic, messages }),
    async consume(isEnough) {
      const consumer = kafka.consumer({
        'group.id': `bench-${process.pid}`,
        'auto.offset.reset': 'earliest',
        'fetch.queue.backoff.ms': 10,
        'js.consumer.max.batch.size': -1,
      })
      await consumer.connect()
      await consumer.subscribe({ topic })
      await new Promise((resolve, reject) => {
        const eachBatch = async ({ batch }) => {
          let count = 0
          for (const { value } of batch.messages) if (value.length > 0) count += 1
          if (isEnough(count)) resolve()
        }
        consumer.run({ eachBatch }).catch(reject)
      })
    },
    close: () => producer.disconnect(),
  }
}
