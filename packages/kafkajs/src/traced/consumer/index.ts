import type { Consumer, ConsumerRunConfig } from '@ottla/client/kafkajs'

/** Sentry rewrites the async function named `run` in this file. Datadog wraps the exported one for `cluster`. */
export default function createConsumer({ consumer }: { consumer: Consumer; cluster: object }): Consumer {
  const runClient = consumer.run
  const run = async (config?: ConsumerRunConfig) => {
    return runClient(config)
  }
  return Object.assign(consumer, { run })
}
