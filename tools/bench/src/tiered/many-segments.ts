import { connect } from '@ottla/client'
import { NodeRandom } from '@ottla/platform/node'
import { newUuid } from '@ottla/protocol'
import { type BrokerProcess, cpuSecondsOf, memoryOf } from '@ottla/rig'
import {
  changeState,
  encodeRemoteMetadata,
  metadataPartitionOf,
  REMOTE_METADATA_TOPIC,
  type RemoteSegment,
} from '@ottla/tiered-storage'
import type { Contestant } from '../contest.ts'
import type { Measures } from '../report.ts'
import { createTopic, listOffsets, waitUntil } from './tiered-topic.ts'

const TOPIC = 'years'
const PARTITIONS = 100

/**
 * Records `count` remote segments in the metadata topic, and measures a restart until the broker knows them all. The
 * segments have one offset each and no objects, because a start does not access them.
 */
export async function measureStart({ client }: Contestant, broker: BrokerProcess, count: number): Promise<Measures> {
  const perPartition = Math.ceil(count / PARTITIONS)
  const random = new NodeRandom()
  await createTopic(client, TOPIC, PARTITIONS, { 'remote.storage.enable': 'true', 'retention.ms': '-1' })
  await waitUntil('the metadata topic exists', async () =>
    (await client.admin.topics.list()).some(({ name }) => name === REMOTE_METADATA_TOPIC),
  )
  const metadataPartitions = (await client.topic(REMOTE_METADATA_TOPIC, { fresh: true })).partitions.length
  const topicId = (await client.topic(TOPIC, { fresh: true })).id!
  for (let partition = 0; partition < PARTITIONS; partition += 1) {
    await client.produce(
      TOPIC,
      Array.from({ length: perPartition + 1 }, () => ({ partition, value: 'x' })),
    )
    const id = { topic: TOPIC, topicId, partition }
    const nowMs = Date.now()
    const events = Array.from({ length: perPartition }, (_, offset) => {
      const segment: RemoteSegment = {
        partition: id,
        id: newUuid(random),
        startOffset: offset,
        endOffset: offset,
        brokerId: 1,
        maxTimestampMs: nowMs,
        eventTimestampMs: nowMs,
        epochs: [{ epoch: 0, startOffset: offset }],
        sizeBytes: 2 ** 30,
        customMetadata: null,
        state: 'copy-started',
        isTxnIndexEmpty: true,
      }
      return [{ type: 'segment' as const, segment }, changeState(segment, 'copy-finished', { brokerId: 1, nowMs })]
    })
    const target = metadataPartitionOf(id, metadataPartitions)
    await client.produce(
      REMOTE_METADATA_TOPIC,
      events.flat().map((event) => ({ partition: target, value: encodeRemoteMetadata(event) })),
    )
  }

  const restart = async () => {
    await broker.stop()
    const startedMs = performance.now()
    await broker.start()
    const fresh = await connect({ bootstrapServers: broker.bootstrap })
    const isLoaded = async () =>
      (await listOffsets(fresh, TOPIC, PARTITIONS, 'latest-tiered')).every((offset) => offset === perPartition - 1)
    await waitUntil('the broker knows all segments', isLoaded).finally(() => fresh.close())
    return performance.now() - startedMs
  }
  // The broker may not have read the new records yet, so the first restart is not typical.
  await restart()
  const readyMs = await restart()
  const { residentBytes, peakBytes } = await memoryOf(broker.pid)
  return {
    readyMs,
    cpuSeconds: await cpuSecondsOf(broker.pid),
    residentMb: residentBytes / 1024 / 1024,
    peakMb: peakBytes / 1024 / 1024,
  }
}
