import { decodeResponse, encodeRequest, KafkaError } from '@ottla/protocol'
import { fetchApi } from '@ottla/protocol/messages'
import { batches } from '@ottla/protocol/record'
import type { BrokerTarget } from '@ottla/rig'
import { Latencies } from '../statistics.ts'
import type { LoadResult } from './produce-load.ts'
import { ReplayConnection } from './replay-connection.ts'

const fetchVersion = 11

export interface ConsumeLoad {
  readonly topic: string
  readonly partitions: number
  readonly connections: number
  /** The end offset of each partition. */
  readonly endOffsets: readonly number[]
  readonly recordBytes: number
  /** The fetch size limit per partition. */
  readonly partitionBytesMax: number
  /** How often each partition is read; once by default. A single pass over compressed records ends within milliseconds. */
  readonly passes?: number
}

/** Reads all partitions from start to end. Each connection reads a subset, with one request in flight. */
export async function runConsumeLoad(target: BrokerTarget, load: ConsumeLoad): Promise<LoadResult> {
  const { passes = 1 } = load
  const latencies = new Latencies()
  const pipelines: ReplayConnection[] = []
  const runPipeline = async (own: number[]): Promise<void> => {
    const positions = new Map(own.map((partition) => [partition, 0]))
    let passesLeft = passes
    let sentAt = 0
    let settle: { resolve: () => void; reject: (error: unknown) => void } | undefined
    const finished = new Promise<void>((resolve, reject) => {
      settle = { resolve, reject }
    })
    const askNext = (): void => {
      const wanted = own.filter((partition) => positions.get(partition)! < load.endOffsets[partition]!)
      if (wanted.length === 0) {
        for (const partition of own) positions.set(partition, 0)
        passesLeft -= 1
        if (passesLeft > 0) askNext()
        else settle!.resolve()
        return
      }
      sentAt = performance.now()
      pipeline.send(fetchRequest(load, wanted, positions))
    }
    const pipeline: ReplayConnection = await ReplayConnection.open(target, (frame) => {
      latencies.add(performance.now() - sentAt)
      try {
        advance(positions, frame)
      } catch (error) {
        return settle!.reject(error)
      }
      askNext()
    })
    pipelines.push(pipeline)
    askNext()
    await Promise.race([finished, pipeline.failed])
  }
  const startedAt = performance.now()
  try {
    await Promise.all(shares(load.partitions, load.connections).map(runPipeline))
    const records = passes * load.endOffsets.reduce((total, offset) => total + offset, 0)
    return {
      seconds: (performance.now() - startedAt) / 1000,
      records,
      valueBytes: records * load.recordBytes,
      latencies,
    }
  } finally {
    for (const pipeline of pipelines) pipeline.close()
  }
}

/** Distributes the partitions among `count` connections. */
function shares(partitions: number, count: number): number[][] {
  const all = Array.from({ length: partitions }, (_, partition) => partition)
  return Array.from({ length: Math.min(count, partitions) }, (_, pipeline) => all.filter((p) => p % count === pipeline))
}

function fetchRequest(load: ConsumeLoad, partitions: readonly number[], positions: Map<number, number>): Uint8Array[] {
  return encodeRequest(
    fetchApi,
    fetchVersion,
    { correlationId: 1, clientId: 'bench' },
    {
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: load.partitionBytesMax * partitions.length,
      topics: [
        {
          topic: load.topic,
          partitions: partitions.map((partition) => ({
            partition,
            fetchOffset: positions.get(partition)!,
            partitionMaxBytes: load.partitionBytesMax,
          })),
        },
      ],
    },
  )
}

/** Advances the positions using only batch headers, because decoding records is not a broker cost. */
function advance(positions: Map<number, number>, frame: Uint8Array): void {
  const response = decodeResponse(fetchApi, fetchVersion, frame)
  for (const { partitionIndex, errorCode, records } of response.responses[0]?.partitions ?? []) {
    const error = KafkaError.fromCode(errorCode)
    if (error !== undefined) throw error
    for (const batch of batches(records ?? new Uint8Array(0))) positions.set(partitionIndex, batch.lastOffset + 1)
  }
}
