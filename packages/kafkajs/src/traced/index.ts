import type { Consumer, ConsumerConfig, KafkaConfig, Producer, ProducerConfig } from '@ottla/client/kafkajs'
import { Kafka as ClientKafka } from '@ottla/client/kafkajs'
import { findClusterId } from '@ottla/client/kafkajs/internals'
import createConsumer from './consumer/index.ts'
import createProducer from './producer/index.ts'

/** The entry point of the KafkaJS-compatible API. It creates the producers, consumers and admins of one cluster. */
export default class Client extends ClientKafka {
  // New Relic rewrites the constructor of the class with this name.
  constructor(config: KafkaConfig, platform?: object) {
    super(config, platform)
  }

  /** Creates a producer. Call `connect` on it before sending. */
  override producer(config?: ProducerConfig): Producer {
    const producer = super.producer(config)
    return createProducer({ producer, cluster: clusterOf(producer) })
  }

  /** Creates a consumer. Throws if `groupId` is missing or `heartbeatInterval` is not below `sessionTimeout`. */
  override consumer(config: ConsumerConfig): Consumer {
    const consumer = super.consumer(config)
    return createConsumer({ consumer, cluster: clusterOf(consumer) })
  }
}

// Applications see the exported name, for example as a token of dependency injection.
Object.defineProperty(Client, 'name', { value: 'Kafka' })

// An application may mix this package with `@ottla/client/kafkajs`.
Object.defineProperty(Client, Symbol.hasInstance, {
  value(this: object, value: unknown): boolean {
    return Function.prototype[Symbol.hasInstance].call(this === Client ? ClientKafka : this, value)
  },
})

/** Datadog reads the cluster id from this path of KafkaJS's internals. */
function clusterOf(client: Producer | Consumer): object {
  return {
    get brokerPool() {
      return { metadata: { clusterId: findClusterId(client) } }
    },
  }
}
