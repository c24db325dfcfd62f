import type { ClientPlatform } from '../client-platform.ts'
import { nodeClientPlatform } from '../node-platform.ts'
import { createAdmin } from './admin/admin.ts'
import { type ConsumerContext, createConsumer } from './consumer/consumer.ts'
import { GroupReaders } from './consumer/group-readers.ts'
import { logLevel } from './enumerations.ts'
import { consoleLogCreator, createLogger } from './logger.ts'
import { createProducer, type ProducerContext } from './producer/producer.ts'
import { streamFactory } from './security.ts'
import { withoutNaN } from './setting-ranges.ts'
import type { Admin, AdminConfig } from './types/admin.ts'
import type { KafkaConfig, Logger } from './types/config.ts'
import type { Consumer, ConsumerConfig } from './types/consumer.ts'
import type { Producer, ProducerConfig } from './types/producer.ts'

type Context = ProducerContext & ConsumerContext

/** The key of an instance's state. A private field would fail in a `Proxy`, and no mock would have the type `Kafka`. */
const CONTEXT = Symbol('context')

/**
 * The entry point of the KafkaJS-compatible API. It creates the producers, consumers and admins of one cluster.
 *
 * @example
 * ```ts
 * import { Kafka } from '@ottla/client/kafkajs'
 *
 * const kafka = new Kafka({ clientId: 'shop', brokers: ['localhost:9092'] })
 * const producer = kafka.producer()
 * await producer.connect()
 * await producer.send({ topic: 'orders', messages: [{ key: 'a', value: 'hello' }] })
 * await producer.disconnect()
 * ```
 */
export class Kafka {
  /** `platform` is not part of KafkaJS. It is a `ClientPlatform`, which replaces Node's clock and network in a simulation. */
  constructor(config: KafkaConfig, platform?: object)
  constructor(config: KafkaConfig, platform: ClientPlatform = nodeClientPlatform(streamFactory(config))) {
    const logger = createLogger({
      clock: platform.clock,
      level: withoutNaN(config).logLevel ?? logLevel.INFO,
      logCreator: config.logCreator ?? consoleLogCreator,
    })
    const context: Context = { config: withoutNaN(config, logger), platform, logger, readers: new GroupReaders() }
    Object.defineProperty(this, CONTEXT, { value: context })
  }

  /** Creates a producer. Call `connect` on it before sending. */
  producer(config?: ProducerConfig): Producer {
    return createProducer(
      { ...contextOf(this), isInstrumented: isWrapped(this.producer) },
      withoutNaN(config, contextOf(this).logger),
    )
  }

  /**
   * Creates a consumer. Throws if `groupId` is missing or `heartbeatInterval` is not below `sessionTimeout`.
   *
   * @example
   * ```ts
   * import { Kafka } from '@ottla/client/kafkajs'
   *
   * const consumer = new Kafka({ brokers: ['localhost:9092'] }).consumer({ groupId: 'billing' })
   * await consumer.connect()
   * await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
   * await consumer.run({
   *   eachMessage: async ({ message }) => console.log(message.offset, message.value?.toString()),
   * })
   * ```
   */
  consumer(config: ConsumerConfig): Consumer {
    return createConsumer(
      { ...contextOf(this), isInstrumented: isWrapped(this.consumer) },
      withoutNaN(config, contextOf(this).logger),
    )
  }

  /**
   * Creates an admin client.
   *
   * @example
   * ```ts
   * import { Kafka } from '@ottla/client/kafkajs'
   *
   * const admin = new Kafka({ brokers: ['localhost:9092'] }).admin()
   * await admin.connect()
   * await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 3 }] })
   * await admin.disconnect()
   * ```
   */
  admin(config?: AdminConfig): Admin {
    return createAdmin(contextOf(this), withoutNaN(config, contextOf(this).logger))
  }

  /** Returns the root logger. */
  logger(): Logger {
    return contextOf(this).logger
  }
}

function contextOf(kafka: Kafka): Context {
  return (kafka as Kafka & { [CONTEXT]: Context })[CONTEXT]
}

/** Detects a method that OpenTelemetry's instrumentation has wrapped. */
function isWrapped(method: object): boolean {
  return '__wrapped' in method && method.__wrapped === true
}
