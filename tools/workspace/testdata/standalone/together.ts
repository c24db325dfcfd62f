import { json, string, topic } from '@ottla/client'
import type { Kafka as ClientKafka } from '@ottla/client/kafkajs'
import { startBroker } from '@ottla/testing'
import { Kafka } from 'kafkajs'

const orders = topic('orders', { key: string(), value: json<{ total: number }>() })

/** The class has private fields, so this compiles only if the two copies have the same type. */
export const kafka: ClientKafka = new Kafka({ brokers: ['localhost:9092'] })

export async function produce(): Promise<void> {
  const broker = await startBroker()
  await broker.topic(orders).produce({ key: 'ann', value: { total: 7 } })
  // @ts-expect-error the total of an order is a number
  await broker.topic(orders).produce({ key: 'ann', value: { total: '7' } })
}
