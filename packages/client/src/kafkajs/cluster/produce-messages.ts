import { compressionById } from '@ottla/protocol/compression'
import type { Client } from '../../client.ts'
import { KafkaJSNotImplemented } from '../errors.ts'
import { acksSetting } from '../producer/acks-setting.ts'
import { metadataOf } from '../producer/record-metadata.ts'
import { recordToSend } from '../producer/record-to-send.ts'
import type { Broker } from '../types/assigner.ts'

type ProduceOptions = Parameters<Broker['produce']>[0]

/** Writes messages to explicit partitions. They go to the leaders, whichever `Broker` object was called. */
export async function produceMessages(client: Client, options: ProduceOptions) {
  const { topicData, acks = -1, compression = 0, transactionalId } = options
  if (transactionalId !== undefined) {
    throw new KafkaJSNotImplemented('broker.produce() does not support transactionalId: use producer.transaction()')
  }
  const producer = client.producer({
    acks: acksSetting(acks),
    enableIdempotence: false,
    lingerMs: 0,
  })
  try {
    const topics = topicData.map(async ({ topic, partitions }) => {
      const records = partitions.flatMap(({ partition, messages }) =>
        messages.map((message) => recordToSend(message, partition)),
      )
      const sent = await producer.sendInBatches(topic, records, {
        compression: compressionById[compression],
        isAtomic: true,
      })
      return { topicName: topic, partitions: metadataOf(topic, sent) }
    })
    return { throttleTime: 0, topics: await Promise.all(topics) }
  } finally {
    await producer.close()
  }
}
