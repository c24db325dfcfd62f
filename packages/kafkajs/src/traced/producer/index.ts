import type { Producer } from '@ottla/client/kafkajs'
import createMessageProducer from './message-producer.ts'

/** Routes the sends of a producer and its transactions through the traced function. Datadog wraps this one for `cluster`. */
export default function createProducer({ producer }: { producer: Producer; cluster: object }): Producer {
  const begin = producer.transaction
  return Object.assign(producer, createMessageProducer(producer), {
    async transaction() {
      const transaction = await begin()
      return Object.assign(transaction, createMessageProducer(transaction))
    },
  })
}
