import { bufferOf, type Logger, MemoryDisk } from '@ottla/platform'
import { NodeClock, NodeRandom } from '@ottla/platform/node'
import { newUuid } from '@ottla/protocol'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import type { EpochEntry } from '@ottla/storage'
import type { SegmentData } from '../layouts/layout.ts'
import { cutEpochs } from '../metadata/lineage.ts'
import type { RemoteSegment } from '../metadata/remote-segment.ts'
import { MemoryObjectStore } from '../objects/memory-store.ts'
import { concatenate, type ObjectStore } from '../objects/object-store.ts'
import { openRemoteStorage } from '../open.ts'
import type { RemoteStorage, RemoteStoragePlatform } from '../remote-storage.ts'

export const orders = { topic: 'eu-orders.v2', topicId: '_0_cvMEtQBmpw4Z5GULatw', partition: 3 }
export const FIRST_TIMESTAMP_MS = Date.UTC(2026, 0, 1)

const random = new NodeRandom()

/** A platform with a disk in memory. `logged` receives the message of each log line. */
export function testPlatform(logged: string[] = []): RemoteStoragePlatform {
  const log = (_fields: object, message: string) => void logged.push(message)
  const logger = { error: log, warn: log, info: log, debug: log } as unknown as Logger
  const clock = new NodeClock()
  return { clock, random, disk: new MemoryDisk(clock), logger }
}

/** Converts short settings to a broker's properties. Names that do not start with `remote.` get the prefix `rsm.config.`. */
export function toProperties(settings: Readonly<Record<string, string>>): Map<string, string> {
  return new Map(
    Object.entries(settings).map(([name, text]) => [name.startsWith('remote.') ? name : `rsm.config.${name}`, text]),
  )
}

export function openTestStorage(
  settings: Readonly<Record<string, string>> = {},
  objects: ObjectStore = new MemoryObjectStore(),
  platform = testPlatform(),
): Promise<RemoteStorage> {
  return openRemoteStorage({
    platform,
    objects,
    settings: toProperties({ 'remote.log.storage.url': '/store', ...settings }),
  })
}

export interface TestSegment {
  readonly segment: RemoteSegment
  readonly data: SegmentData
  readonly log: Uint8Array
}

/**
 * Builds a segment with the offsets from `first` to `last`, in batches of two records and with an index entry for every
 * fourth batch. A record's timestamp is `FIRST_TIMESTAMP_MS` plus its offset.
 */
export function testSegment(
  first: number,
  last: number,
  { valueBytes = 50, epochs = [{ epoch: 0, startOffset: 0 }] }: { valueBytes?: number; epochs?: EpochEntry[] } = {},
): TestSegment {
  const batches: Uint8Array[] = []
  const offsetEntries: Uint8Array[] = []
  const timeEntries: Uint8Array[] = []
  const value = random.bytes(valueBytes)
  let position = 0
  for (let baseOffset = first; baseOffset <= last; baseOffset += 2) {
    const partitionLeaderEpoch = epochs.findLast(({ startOffset }) => startOffset <= baseOffset)!.epoch
    const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch })
    const lastOffset = Math.min(baseOffset + 1, last)
    for (let offset = baseOffset; offset <= lastOffset; offset += 1)
      builder.append(FIRST_TIMESTAMP_MS + offset, null, value)
    if (batches.length % 4 === 3) {
      const entries = Buffer.alloc(16)
      entries.writeInt32BE(
        position,
        entries.writeInt32BE(lastOffset - first, entries.writeBigInt64BE(BigInt(FIRST_TIMESTAMP_MS + lastOffset))),
      )
      offsetEntries.push(entries.subarray(8))
      timeEntries.push(entries.subarray(0, 12))
    }
    position += batches[batches.push(builder.buildSync()) - 1]!.length
  }
  const log = concatenate(batches)
  const segment: RemoteSegment = {
    partition: orders,
    id: newUuid(random),
    startOffset: first,
    endOffset: last,
    brokerId: 1,
    maxTimestampMs: FIRST_TIMESTAMP_MS + last,
    eventTimestampMs: FIRST_TIMESTAMP_MS,
    epochs: cutEpochs(epochs, first, last),
    sizeBytes: log.length,
    customMetadata: null,
    state: 'copy-finished',
    isTxnIndexEmpty: true,
  }
  const known = cutEpochs(epochs, 0, last).map(({ epoch, startOffset }) => `${epoch} ${startOffset}\n`)
  const data: SegmentData = {
    log: readerOf(log),
    offsetIndex: concatenate(offsetEntries),
    timeIndex: concatenate(timeEntries),
    producerSnapshot: Buffer.from('000148674bc700000000', 'hex'),
    leaderEpochs: Buffer.from(`0\n${known.length}\n${known.join('')}`),
  }
  return { segment, data, log }
}

export function readerOf(log: Uint8Array): SegmentData['log'] {
  return {
    read: async (target, position) => bufferOf(log).copy(target, 0, position),
  }
}

/** Reads a segment as a consumer does, and returns the batches of all reads. */
export async function readToEnd(
  storage: RemoteStorage,
  segment: RemoteSegment,
  maxBytes = 1024 * 1024,
): Promise<Buffer> {
  const pieces: Uint8Array[] = []
  for (let offset = segment.startOffset; ;) {
    const { bytes, memory, nextOffset, isAtEnd } = await storage.readBatches(segment, {
      offset,
      maxBytes,
      minOneBatch: true,
    })
    pieces.push(bytes.slice())
    memory?.release()
    if (isAtEnd) return Buffer.concat(pieces)
    offset = nextOffset
  }
}
