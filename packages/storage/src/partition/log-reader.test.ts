import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { describe, expect, test } from 'vitest'
import type { LogConfig } from '../config.ts'
import { linkedBatch } from '../testing/linked-batch.ts'
import { fromClient, openTestLog, readAll, testBatch, testEnvironment } from '../testing/test-logs.ts'

const config: Partial<LogConfig> = { indexIntervalBytes: 1 }
const batch = (valueBytes: number) => testBatch(2, { valueBytes })

/** Records the size of each read of a `.log` file. */
function watched(node: SimulatedNode): number[] {
  const reads: number[] = []
  const { disk } = node.platform
  const open = disk.open.bind(disk)
  disk.open = async (path, mode) => {
    const file = await open(path, mode)
    const read = file.read.bind(file)
    file.read = async (target, position) => {
      const count = await read(target, position)
      if (path.endsWith('.log')) reads.push(count)
      return count
    }
    return file
  }
  return reads
}

async function withLog(
  body: (node: SimulatedNode, open: () => ReturnType<typeof openTestLog>, written: Uint8Array) => Promise<void>,
): Promise<void> {
  await new World(5).runOn('a', async (node) => {
    const open = () => openTestLog(testEnvironment(node.platform, { recentBytesMax: 0 }), { config, recoveryPoint: 80 })
    const log = await open()
    for (let count = 0; count < 40; count += 1) await log.append(batch(100 + (count % 7) * 30), fromClient)
    const { bytes } = await readAll(log)
    await log.close()
    await body(node, open, bytes)
  })
}

describe('a sequential read', () => {
  test('ends at a batch boundary, so that no bytes are read twice', () =>
    withLog(async (node, open, written) => {
      const reads = watched(node)
      const log = await open()
      const first = await log.read({ offset: 0, maxBytes: 1_500, minOneBatch: true, upTo: 'log-end' })
      const offset = 2 * [...endsIn(written)].filter((end) => end <= first.sizeBytes).length
      reads.length = 0
      const { bytes } = await readAll(log, { offset, maxBytes: 1_500 })
      expect(bytes).toEqual(written.subarray(first.sizeBytes))
      expect(reads.reduce((sum, count) => sum + count, 0)).toBe(bytes.length)
    }))

  test('skips no records if the index points into the middle of a batch', () =>
    withLog(async (node, open, written) => {
      const path = '/logs/t-0/00000000000000000000.index'
      const bytes = node.disk.volume.content(path).slice()
      const view = new DataView(bytes.buffer)
      for (let at = 4; at < bytes.length; at += 8) view.setInt32(at, view.getInt32(at) + 13)
      const file = await node.platform.disk.open(path, 'create')
      await file.write([bytes], 0)
      for (const maxBytes of [1, 400, 900, 1_500, 100_000]) {
        expect((await readAll(await open(), { maxBytes })).bytes).toEqual(written)
      }
    }))
})

test('recompresses linked lz4 blocks, which Java clients cannot read', async () => {
  await new World(6).runOn('a', async (node) => {
    const log = await openTestLog(testEnvironment(node.platform, { recentBytesMax: 0 }))
    const unlinked = testBatch(3, { compression: 'lz4' })
    // Append as the controller, because linked blocks from clients are rejected.
    const own = { leaderEpoch: 0, origin: 'controller' } as const
    for (const bytes of [unlinked, linkedBatch(), linkedBatch(), unlinked]) await log.append(bytes.slice(), own)
    const { batches, bytes } = await readAll(log)
    expect(batches.map((batch) => [batch.baseOffset, batch.hasLinkedBlocks, batch.isCrcValid()])).toEqual([
      [0, false, true],
      [3, false, true],
      [6, false, true],
      [9, false, true],
    ])
    const keys = batches.flatMap((batch) =>
      [...batch.decodedRecordsSync(1_000)].map(({ key }) => String.fromCharCode(...key!)),
    )
    expect(keys.slice(3, 9)).toEqual(['key 0', 'key 1', 'key 2', 'key 0', 'key 1', 'key 2'])
    expect(bytes.subarray(17, unlinked.length)).toEqual(unlinked.subarray(17))
    expect((await readAll(log, { offset: 7, maxBytes: 1 })).batches.map(({ baseOffset }) => baseOffset)).toEqual([6, 9])
    await log.close()
  })
})

/** Yields the end position of each batch. */
function* endsIn(bytes: Uint8Array): IterableIterator<number> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  for (let end = 0; end < bytes.length;) {
    end += view.getInt32(end + 8) + 12
    yield end
  }
}
