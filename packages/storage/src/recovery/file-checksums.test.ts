import { SeededRandom, World } from '@ottla/platform/simulated'
import { crc32c } from '@ottla/protocol'
import { expect, test } from 'vitest'
import { FileChecksums } from './file-checksums.ts'

test('computes the CRC of any byte range', () => {
  const world = new World(3)
  const { disk } = world.node('a').platform
  const random = new SeededRandom(5)
  const bytes = Uint8Array.from({ length: 1_200_000 }, () => random.integer(256))
  return world.run(async () => {
    const file = await disk.open('/f', 'create')
    await file.write([bytes], 0)
    const from = 1_000
    const sums = new FileChecksums(file, from)
    const places = [from, from + 1, from + 4_096, 70_000, 1_100_000, bytes.length]
    for (const start of places) {
      for (const end of places.filter((place) => place >= start)) {
        expect(await sums.of(start, end)).toBe(crc32c(bytes.subarray(start, end)))
      }
    }
  })
})
