import type { ProducerBatch, Sender } from '@ottla/client/kafkajs'

/** Sentry rewrites the async function named `sendBatch` in this file, so `send` must call it too. */
export default function createMessageProducer({ sendBatch: sendToClient }: Sender): Sender {
  const sendBatch = async (batch: ProducerBatch) => {
    return sendToClient(batch)
  }
  return {
    send: async ({ topic, messages, ...settings }) => sendBatch({ ...settings, topicMessages: [{ topic, messages }] }),
    sendBatch,
  }
}
