import { World } from '@ottla/platform/simulated'
import { joinBytes } from '@ottla/protocol'
import { batches, RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it, vi } from 'vitest'
import { CommittedFeed } from './committed-feed.ts'
import { recordsIn } from './record-bytes.ts'
import { MemoryDisk, MemoryFiles } from './testing/memory-files.ts'

function buildBatch(baseOffset: number, partitionLeaderEpoch: number): Uint8Array {
  const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch })
  builder.append(0, null, new Uint8Array(3))
  return builder.buildSync()
}

it('does not deliver the truncated part of a fetch response as committed', () => {
  const files = new MemoryFiles(new MemoryDisk(), { ...new World(1).node('node').platform, latencyMs: [1, 1] })
  const epochs: number[] = []
  const committed = (bytes: Uint8Array) => {
    for (const batch of batches(bytes)) epochs.push(batch.partitionLeaderEpoch)
  }
  const listener = { committed, snapshot: vi.fn(), becameLeader: vi.fn(), resigned: vi.fn() }
  const feed = new CommittedFeed(files, listener, 0, vi.fn())
  feed.written(recordsIn(joinBytes([buildBatch(0, 1), buildBatch(1, 1)]))!)
  feed.cut(1)
  feed.written(recordsIn(buildBatch(1, 2))!)
  feed.push({ kind: 'commit', offset: 2 })
  expect(epochs).toEqual([1, 2])
})
