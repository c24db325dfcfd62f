import type { DiskFile } from '@ottla/platform'
import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { joined, testBatch } from '../testing/test-logs.ts'
import { type ScanOptions, type ScanResult, scanBatches } from './batch-scan.ts'

const batches = Array.from({ length: 12 }, (_, index) =>
  testBatch(3, { baseOffset: index * 3, valueBytes: 10 + index * 40 }),
)
const bytes = joined(batches)

async function scan(
  content: Uint8Array,
  options: Partial<ScanOptions> = {},
  answer: (offset: number) => boolean | 'stop' | undefined = () => undefined,
): Promise<ScanResult & { offsets: number[] }> {
  const world = new World(1)
  const node: SimulatedNode = world.node('a')
  return world.run(async () => {
    const file = await node.platform.disk.open('/log', 'create')
    await file.write([content], 0)
    const offsets: number[] = []
    const result = await scanBatches(file, { from: 0, to: content.length, ...options }, (batch) => {
      offsets.push(batch.baseOffset)
      return answer(batch.baseOffset)
    })
    return { ...result, offsets }
  })
}

const all = batches.map((_, index) => index * 3)

test.each([1, 61, 300, 1_000, 100_000])('visits every batch with chunks of %i bytes', async (chunkBytes) => {
  expect(await scan(bytes, { chunkBytes, verifyCrc: true })).toEqual({
    end: bytes.length,
    damage: undefined,
    offsets: all,
  })
})

test('visits nothing from a position past the end', async () => {
  expect(await scan(bytes, { from: bytes.length + 155 })).toMatchObject({ damage: undefined, offsets: [] })
})

test('reads a batch that is larger than a chunk', async () => {
  const large = joined([
    testBatch(1),
    testBatch(1, { baseOffset: 1, valueBytes: 3_000_000 }),
    testBatch(1, { baseOffset: 2 }),
  ])
  expect((await scan(large, { verifyCrc: true })).offsets).toEqual([0, 1, 2])
})

test('does not allocate memory for a corrupt length, but still reads a valid batch of that size', async () => {
  const asked: number[] = []
  const good = testBatch(1)
  const large = testBatch(1, { baseOffset: 1, valueBytes: 17_000_000 })
  const content = joined([good, large, testBatch(1, { baseOffset: 2 })])
  const sizes = async (bytesOfFile: Uint8Array) => {
    asked.length = 0
    const file = {
      read: async (target: Uint8Array, position: number) => {
        asked.push(target.length)
        target.set(bytesOfFile.subarray(position, position + target.length))
        return Math.min(target.length, bytesOfFile.length - position)
      },
    } as unknown as DiskFile
    const offsets: number[] = []
    const scanned = await scanBatches(file, { from: 0, to: bytesOfFile.length, verifyCrc: true }, (batch) => {
      offsets.push(batch.baseOffset)
      return undefined
    })
    return { ...scanned, offsets, largest: Math.max(...asked) }
  }
  expect(await sizes(content)).toMatchObject({ offsets: [0, 1, 2], damage: undefined, largest: large.length })
  // Flip one bit in the second batch's length, so that it claims 17 MB.
  const small = joined([good, testBatch(1, { baseOffset: 1 }), new Uint8Array(20_000_000)])
  small[good.length + 8]! ^= 1
  const damage = `wrong checksum at ${good.length}`
  expect(await sizes(small)).toMatchObject({ offsets: [0], end: good.length, damage, largest: 1024 * 1024 })
})

test('lets the visitor end the scan before or after a batch', async () => {
  const endOfFirst = batches[0]!.length
  const without = await scan(bytes, {}, (offset) => (offset === 3 ? false : undefined))
  expect(without).toEqual({ end: endOfFirst, damage: undefined, offsets: [0, 3] })
  const withIt = await scan(bytes, {}, (offset) => (offset === 3 ? 'stop' : undefined))
  expect(withIt.end).toBe(endOfFirst + batches[1]!.length)
})

test('stops before a damaged batch', async () => {
  const before = joined(batches.slice(0, 5)).length
  const flipped = bytes.slice()
  flipped[before + 90]! ^= 1
  expect(await scan(flipped, { verifyCrc: true })).toMatchObject({ end: before, damage: `wrong checksum at ${before}` })
  expect((await scan(flipped)).offsets).toEqual(all)
  const short = await scan(bytes.subarray(0, bytes.length - 1), { chunkBytes: 100 })
  expect(short).toMatchObject({ offsets: all.slice(0, -1), damage: expect.stringContaining('cut short') })
  const zeros = await scan(joined([bytes, new Uint8Array(40)]))
  expect(zeros).toMatchObject({ end: bytes.length, damage: expect.stringContaining('bad-length') })
  expect(await scan(bytes, { to: bytes.length + 500 })).toMatchObject({ end: bytes.length, damage: expect.any(String) })
})
