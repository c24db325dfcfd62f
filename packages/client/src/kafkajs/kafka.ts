import { nodeClientPlatform } from '../node-platform.ts'
import { createAdmin } from './admin/admin.ts'
import { type ConsumerContext, createConsumer } from './consumer/consumer.ts'
import { GroupReaders } from './consumer/group-readers.ts'
import { logLevel } from './enumerations.ts'
import { consoleLogCreator, createLogger } from './logger.ts'
import { createProducer, type ProducerContext } from './producer/producer.ts'
import { streamFactory } from './security.ts'
import type { Admin, AdminConfig } from './types/admin.ts'
import type { KafkaConfig, Logger } from './types/config.ts'
import type { Consumer, ConsumerConfig } from './types/consumer.ts'
import type { Producer, ProducerConfig } from './types/producer.ts'

/** KafkaJS's entry: makes producers, consumers and admins of one cluster. */
export class Kafka {
  readonly #context: ProducerContext & ConsumerContext

  constructor(config: KafkaConfig) {
    const platform = nodeClientPlatform(streamFactory(config))
    const logger = createLogger({
      clock: platform.clock,
      level: config.logLevel ?? logLevel.INFO,
      logCreator: config.logCreator ?? consoleLogCreator,
    })
    const readers = new GroupReaders()
    this.#context = { config, platform, logger, readers }
  }

  producer(config?: ProducerConfig): Producer {
    return createProducer({ ...this.#context, isInstrumented: isWrapped(this.producer) }, config)
  }

  consumer(config: ConsumerConfig): Consumer {
    return createConsumer({ ...this.#context, isInstrumented: isWrapped(this.consumer) }, config)
  }

  admin(config?: AdminConfig): Admin {
    return createAdmin(this.#context, config)
  }

  logger(): Logger {
    return this.#context.logger
  }
}

/** OpenTelemetry's instrumentation marks the methods that it has replaced. */
function isWrapped(method: object): boolean {
  return '__wrapped' in method && method.__wrapped === true
}
