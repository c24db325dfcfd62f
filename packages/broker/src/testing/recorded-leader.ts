import type { World } from '@ottla/platform/simulated'
import type { Uuid } from '@ottla/protocol'
import { type FetchRequest, type FetchResponse, fetchResponse } from '@ottla/protocol/messages'
import { BatchView, RecordBatchBuilder } from '@ottla/protocol/record'
import type { LeaderConnection } from '../follower/replica-fetcher.ts'

interface AskedPartition {
  readonly topicId: Uuid
  readonly partition: number
  readonly currentLeaderEpoch: number
  readonly fetchOffset: number
  readonly lastFetchedEpoch: number
  readonly logStartOffset: number
}

interface Asked {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly partitions: readonly AskedPartition[]
}

interface Answered {
  readonly sessionId: number
  readonly partitions: readonly {
    readonly topicId: Uuid
    readonly partition: number
    readonly highWatermark: number
    readonly logStartOffset: number
    readonly divergingEpoch?: { readonly epoch: number; readonly endOffset: number }
    readonly batches: readonly (readonly [baseOffset: number, lastOffset: number, epoch: number])[]
  }[]
}

/** A recording of fetches between an Apache Kafka follower and leader, from the first fetch of a session. */
export interface Conversation {
  readonly name: string
  readonly calls: readonly { readonly asked: Asked; readonly answered: Answered }[]
}

/** A fake leader that replays the recorded responses in order, and then stops responding. */
export class RecordedLeader {
  readonly asked: Asked[] = []
  readonly #conversation: Conversation
  readonly #world: World

  constructor(conversation: Conversation, world: World) {
    this.#conversation = conversation
    this.#world = world
  }

  readonly connection = {
    isOpen: true,
    close: () => undefined,
    send: (_api: unknown, request: FetchRequest) => this.#answer(request),
  } as unknown as LeaderConnection

  async #answer({ sessionId, sessionEpoch, topics }: FetchRequest): Promise<FetchResponse> {
    const call = this.#conversation.calls[this.asked.length]
    if (call === undefined) return new Promise(() => {})
    const partitions = topics.flatMap(({ topicId, partitions: ofTopic }) =>
      ofTopic.map(({ partition, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset }) => {
        return { topicId, partition, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset }
      }),
    )
    // Sort like the recording, because the order of partitions does not matter.
    partitions.sort((a, b) => (a.topicId < b.topicId ? -1 : 1))
    this.asked.push({ sessionId, sessionEpoch, partitions })
    await this.#world.sleep(1)
    return fetchResponse.create({
      sessionId: call.answered.sessionId,
      responses: call.answered.partitions.map(({ topicId, partition: partitionIndex, batches, ...rest }) => {
        const records = batches.length === 0 ? null : Buffer.concat(batches.map((batch) => batchOf(...batch)))
        return { topicId, partitions: [{ partitionIndex, ...rest, records }] }
      }),
    })
  }
}

/** Builds a batch of minimal records at the given offsets. */
export function batchOf(baseOffset: number, lastOffset: number, epoch: number): Uint8Array {
  const builder = new RecordBatchBuilder()
  for (let offset = baseOffset; offset <= lastOffset; offset += 1) builder.append(1_000, null, Buffer.from('v'))
  const records = builder.buildSync()
  const view = new BatchView(records)
  view.setBaseOffset(baseOffset)
  view.setPartitionLeaderEpoch(epoch)
  return records
}
