import { errorCodes } from '@ottla/protocol'
import {
  type WriteTxnMarkersRequest,
  type WriteTxnMarkersRequestWritableTxnMarker,
  type WriteTxnMarkersResponse,
  writeTxnMarkersApi,
} from '@ottla/protocol/messages'
import type { TransactionMarker, TransactionMarkers } from '../coordinator/transaction-markers.ts'
import { defineHandler } from '../server/handler.ts'
import { CHUNK_LENGTH, mapInChunks } from './admin/map-in-chunks.ts'

/** From this transaction version, every transaction bumps the producer epoch. */
const RAISING_VERSION = 2

type Marker = WriteTxnMarkersRequestWritableTxnMarker
/** Error codes by topic and partition. */
type Outcomes = Map<string, Map<number, number>>

/**
 * Handles WriteTxnMarkers. Coordinators use it to end transactions in this broker's partitions, and admin tools to
 * abort hanging ones (KIP-664).
 */
export const handler = defineHandler<WriteTxnMarkersRequest, WriteTxnMarkersResponse>({
  api: writeTxnMarkersApi,

  async handle({ markers }, context) {
    const { access, apiVersion } = context
    const { transactions } = access.cluster('ALTER', 'CLUSTER_ACTION')
    const writing = mapInChunks(
      markers,
      async (marker): Promise<[number, Outcomes]> => [
        marker.producerId,
        await write(marker, transactions.markers, apiVersion),
      ],
    )
    // A coordinator sends all its markers over one connection, so the next request must not wait for replication. It may
    // start if the appends of this one have all started.
    if (markers.length <= CHUNK_LENGTH) context.accepted()
    return { markers: answerByProducer(await writing) }
  },

  failed: ({ markers }, errorCode) => ({
    markers: answerByProducer(markers.map((marker) => [marker.producerId, outcomesOf(marker, () => errorCode)])),
  }),
})

async function write(marker: Marker, to: TransactionMarkers, apiVersion: number): Promise<Outcomes> {
  const { producerId, producerEpoch, coordinatorEpoch, transactionVersion, transactionResult } = marker
  // A marker without a producer ends no transaction, and would make the log unreadable.
  if (producerId < 0 || producerEpoch < 0) return outcomesOf(marker, () => errorCodes.UNKNOWN_SERVER_ERROR)
  const asked = outcomesOf(marker, () => errorCodes.NONE)
  const topics = [...asked].map(([topic, partitions]) => ({ topic, partitions: [...partitions.keys()] }))
  const end: TransactionMarker = {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    result: transactionResult ? 'COMMIT' : 'ABORT',
    // `transactionVersion` was added in version 2 of the request.
    ...(apiVersion >= 2 && { raisesEpoch: transactionVersion >= RAISING_VERSION }),
  }
  const errors = await to.write(end, topics)
  for (const [index, { topic, partitions }] of topics.entries()) {
    for (const [place, partition] of partitions.entries()) {
      asked.get(topic)!.set(partition, errorCodes[errors[index]![place]!])
    }
  }
  return asked
}

/** Builds the result map with one entry per distinct partition, so that a duplicate does not write a second marker. */
function outcomesOf({ topics }: Marker, codeOf: () => number): Outcomes {
  const outcomes: Outcomes = new Map()
  for (const { name, partitionIndexes } of topics) {
    for (const partition of partitionIndexes) {
      const partitions = outcomes.get(name) ?? new Map<number, number>()
      outcomes.set(name, partitions.set(partition, codeOf()))
    }
  }
  return outcomes
}

/**
 * Merges the results into one response entry per producer. If two markers name the same partition, the later result
 * wins.
 */
function answerByProducer(written: readonly (readonly [producerId: number, Outcomes])[]) {
  const byProducer = new Map<number, Outcomes>()
  for (const [producerId, outcomes] of written) {
    for (const [topic, partitions] of outcomes) {
      const topics: Outcomes = byProducer.get(producerId) ?? new Map()
      byProducer.set(producerId, topics)
      const known = topics.get(topic)
      if (known === undefined) topics.set(topic, partitions)
      else for (const [partition, errorCode] of partitions) known.set(partition, errorCode)
    }
  }
  return [...byProducer].map(([producerId, topics]) => ({
    producerId,
    topics: [...topics].map(([name, partitions]) => ({
      name,
      partitions: [...partitions].map(([partitionIndex, errorCode]) => ({ partitionIndex, errorCode })),
    })),
  }))
}
