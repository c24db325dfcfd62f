import type { DiskFile } from '@ottla/platform'
import { SeededRandom, World } from '@ottla/platform/simulated'
import { BatchView, LENGTH_AT, writeInt32, writeInt64 } from '@ottla/protocol/record'
import { describe, expect, test } from 'vitest'
import { joined, testBatch } from '../testing/test-logs.ts'
import { findNextValidBatch, hasUnwrittenSector } from './next-valid-batch.ts'

const batchAt = (baseOffset: number, valueBytes = 100) => testBatch(2, { baseOffset, valueBytes })

/** Runs `findNextValidBatch` on these bytes, and returns its result and the number of bytes that it read. */
async function foundIn(bytes: Uint8Array, from = 0, nextOffset = 0) {
  const world = new World(1)
  const { disk } = world.node('a').platform
  return world.run(async () => {
    const file = await disk.open('/f', 'create')
    await file.write([bytes], 0)
    let readBytes = 0
    const counted = {
      read: async (target: Uint8Array, position: number) => {
        const read = await file.read(target, position)
        readBytes += read
        return read
      },
    } as DiskFile
    return { whole: await findNextValidBatch(counted, { from, to: bytes.length, nextOffset }), readBytes }
  })
}

describe('the search after damage', () => {
  test('finds valid batches of any size, and does not count the bytes between them', async () => {
    const sizes = [10, 20_000, 1_500_000, 30]
    const batches = sizes.map((valueBytes, index) => batchAt(10 + index * 2, valueBytes))
    const bytes = joined([
      new Uint8Array(777).fill(9),
      batches[0]!,
      batches[1]!,
      Uint8Array.of(2, 2, 2),
      ...batches.slice(2),
    ])
    const { whole } = await foundIn(bytes, 5, 4)
    const wholeBytes = batches.reduce((sum, { length }) => sum + length, 0)
    expect(whole).toEqual({ position: 777, offset: 10, bytes: wholeBytes })
  })

  test('finds nothing if no batch is valid or the offsets do not follow', async () => {
    const torn = batchAt(0).subarray(0, -1)
    expect((await foundIn(torn)).whole).toBeUndefined()
    expect((await foundIn(joined([torn, batchAt(4)]), 0, 5)).whole).toBeUndefined()
    expect((await foundIn(new Uint8Array(3_000_000))).whole).toBeUndefined()
    expect((await foundIn(new Uint8Array(0))).whole).toBeUndefined()
  })

  test('reads the file about once even if many positions look like large batches', async () => {
    // Record values can look like batch headers. Each of these claims that the rest of the file is one batch.
    const bytes = new Uint8Array(2_000_000)
    const header = batchAt(0).subarray(0, 61)
    const claims = 300
    for (let claim = 0; claim < claims; claim += 1) {
      const at = claim * 61
      bytes.set(header, at)
      writeInt64(bytes, at, claim)
      writeInt32(bytes, at + LENGTH_AT, bytes.length - at - 12)
    }
    const last = batchAt(1_000)
    bytes.set(last, 1_000_000)
    const { whole, readBytes } = await foundIn(bytes)
    expect(whole).toEqual({ position: 1_000_000, offset: 1_000, bytes: last.length })
    expect(readBytes).toBeLessThan(2 * bytes.length + claims * 2 * 4096 + 1_000_000)
  })

  test('skips a batch with a flipped bit', async () => {
    const random = new SeededRandom(2)
    for (let round = 0; round < 30; round += 1) {
      const [damaged, good] = [batchAt(0), batchAt(2)]
      const at = random.integer(damaged.length)
      damaged[at]! ^= 1 << random.integer(8)
      const isNoticed = !(new BatchView(damaged).sizeBytes === damaged.length && new BatchView(damaged).isCrcValid())
      const { whole } = await foundIn(joined([damaged, good]))
      if (isNoticed) expect(whole).toEqual({ position: damaged.length, offset: 2, bytes: good.length })
    }
  })
})

describe('an unwritten sector', () => {
  /** Tests a batch at `from` that is zeroed up to the next sector boundary and followed by a valid batch. */
  async function isFound(from: number, nextOffset: number, damage?: (bytes: Uint8Array) => void): Promise<boolean> {
    const [missing, whole] = [batchAt(nextOffset), batchAt(nextOffset + 2)]
    const bytes = joined([new Uint8Array(from).fill(9), missing, whole])
    if (damage === undefined) bytes.fill(0, from, 512)
    else damage(bytes)
    const world = new World(1)
    const { disk } = world.node('a').platform
    return world.run(async () => {
      const file = await disk.open('/f', 'create')
      await file.write([bytes], 0)
      return hasUnwrittenSector(file, { from, to: bytes.length, nextOffset }, from + missing.length)
    })
  }

  test("is detected by its zeros, even if they cover only the missing batch's offset", async () => {
    expect(await isFound(450, 24)).toBe(true)
    expect(await isFound(504, 24)).toBe(true)
    expect(await isFound(505, 300)).toBe(true)
  })

  test("is not confused with an offset's leading zeros or with flipped bits", async () => {
    expect(await isFound(505, 24)).toBe(false)
    const flip = (bytes: Uint8Array) => {
      bytes[511]! ^= 1
    }
    expect(await isFound(504, 24, flip)).toBe(false)
  })
})
