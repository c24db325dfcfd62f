import { FrameLengthError, FrameReceiver } from '@ottla/client/connection'
import type { MemoryPool } from '@ottla/platform'
import { DecodeError, decodeRequestHeader, decodeResponse } from '@ottla/protocol'
import { fetchApi, produceApi } from '@ottla/protocol/messages'
import { findCorruption, type Precheck, precheckBatch } from '@ottla/storage'
import { decodeBody, requestReader } from './limits/message-limits.ts'

type Inspected = (Precheck | undefined)[] | (() => Inspected)

/** What a network thread knows of Kafka's protocol: the frames, and where Produce and Fetch have their batches. */
export const threadProtocol = {
  createSplitter: (options: ConstructorParameters<typeof FrameReceiver>[0]) => new FrameReceiver(options),

  invalidLengthOf(error: unknown): number {
    if (error instanceof FrameLengthError) return error.length
    throw error
  },

  /** Returns the `RequestContext.prechecks` of a Produce request, or a function that continues to collect them. */
  inspect(frame: Uint8Array, pool: MemoryPool, isSliceOver: () => boolean = () => false): Inspected | undefined {
    try {
      const reader = requestReader(frame)
      if (reader.int16() !== produceApi.key) return undefined
      const version = reader.int16()
      if (version < BATCHES_FROM || version > produceApi.latestStable) return undefined
      reader.position = 0
      decodeRequestHeader(reader)
      const all = decodeBody(produceApi, reader, version).topicData.flatMap(({ partitionData }) => partitionData)
      const prechecks: (Precheck | undefined)[] = []
      const proceed = (): Inspected => {
        while (prechecks.length < all.length) {
          if (isSliceOver()) return proceed
          const { records } = all[prechecks.length]!
          prechecks.push(records === null ? undefined : precheckBatch(records, pool))
        }
        return prechecks
      }
      return proceed()
    } catch (error) {
      // The main thread meets the same error, and reports it.
      if (error instanceof DecodeError) return undefined
      throw error
    }
  },

  /**
   * Returns the version of Fetch in which a frame is a response with intact batches. A response does not name its API or
   * version, so the connection compares this guess with its request.
   */
  inspectResponse(frame: Uint8Array): number | undefined {
    if (frame.length < INSPECTED_RESPONSE_BYTES_MIN) return undefined
    try {
      const isIntact = decodeResponse(fetchApi, fetchApi.latestStable, frame).responses.every(({ partitions }) =>
        partitions.every(({ records }) => records === null || findCorruption(records) === undefined),
      )
      return isIntact ? fetchApi.latestStable : undefined
    } catch (error) {
      if (error instanceof DecodeError) return undefined
      throw error
    }
  },
}

/** The first Produce version with record batches. */
const BATCHES_FROM = 3
/** The checksums of a smaller response cost less than decoding it twice. */
const INSPECTED_RESPONSE_BYTES_MIN = 16 * 1024
