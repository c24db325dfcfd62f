import { setTimeout as delay } from 'node:timers/promises'
import { metadataApi } from '@ottla/protocol/messages'
import type { BrokerProcess } from '@ottla/rig'
import { Pipeline } from '../load/pipeline.ts'

const METADATA_VERSION = 9

type Partition = { readonly leaderId: number; readonly isrNodes: readonly number[] }

/** Polls one broker's metadata until all partitions satisfy `holds`. */
export async function untilAll(
  pipeline: Pipeline,
  topic: string,
  holds: (partition: Partition) => boolean,
  count = 1,
): Promise<void> {
  for (;;) {
    const request = { topics: [{ name: topic }], allowAutoTopicCreation: false }
    const { topics } = await pipeline.ask(metadataApi, METADATA_VERSION, request)
    const partitions = topics[0]?.partitions ?? []
    if (partitions.length >= count && partitions.every(holds)) return
    await delay(1)
  }
}

/** Waits until every broker knows the topic. */
export async function untilKnown(brokers: readonly BrokerProcess[], topic: string, count: number): Promise<void> {
  const ask = async (broker: BrokerProcess) => {
    const pipeline = await Pipeline.open(broker)
    await untilAll(pipeline, topic, ({ leaderId }) => leaderId >= 0, count)
    pipeline.close()
  }
  await Promise.all(brokers.map(ask))
}
