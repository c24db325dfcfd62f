import { expect, it, vi } from 'vitest'
import { compress, decompress } from './codecs.ts'
import { systemZstd } from './zstd-system.ts'

const limitBytes = 16_000_000
const textOf = (seed: number) => Buffer.from(Array.from({ length: 60_000 }, (_, index) => index * seed).join())
const MISSING = 'needs Linux, koffi and libzstd.so.1'

it('decompresses into the supplied buffer, and requests it only when a thread is free', async ({ skip }) => {
  skip(systemZstd() === undefined, MISSING)
  const texts = [1, 2, 3, 4, 5, 6, 7].map(textOf)
  const frames = await Promise.all(texts.map((text) => compress('zstd', text)))
  const room = vi.fn((sizeBytes: number) => new Uint8Array(sizeBytes))
  const running = frames.map((frame) => decompress('zstd', frame, { limitBytes, room }))
  expect(room).toHaveBeenCalledTimes(3)
  const contents = await Promise.all(running)
  expect(contents.map((content, index) => texts[index]!.equals(content))).toEqual(texts.map(() => true))
  expect(contents.map(({ buffer }) => room.mock.results.some(({ value }) => value.buffer === buffer))).not.toContain(
    false,
  )
})

it('rejects a corrupt frame with the same error as the other library, and keeps working', async ({ skip }) => {
  skip(systemZstd() === undefined, MISSING)
  const room = (sizeBytes: number) => new Uint8Array(sizeBytes)
  const sound = await compress('zstd', textOf(7))
  const corrupt = sound.slice().fill(0xff, 20, 200)
  const expected = await Promise.resolve(decompress('zstd', corrupt, { limitBytes })).catch((error) => error)
  expect(expected).toMatchObject({ kind: 'corrupt' })
  for (let count = 0; count < 5; count += 1) {
    await expect(decompress('zstd', corrupt, { limitBytes, room })).rejects.toThrow(expected.message)
  }
  expect(textOf(7).equals(await decompress('zstd', sound, { limitBytes, room }))).toBe(true)
})

it.for(['zstd', 'gzip'] as const)(
  'decompresses %s on the calling thread if that has spare time',
  async (type, { skip }) => {
    skip(type === 'zstd' && systemZstd() === undefined, MISSING)
    const room = (sizeBytes: number) => new Uint8Array(sizeBytes)
    for (const [sizeBytes, hasSpareTime, isSync] of [
      [200_000, true, true],
      [200_000, false, false],
      [300_000, true, false],
    ] as const) {
      const text = textOf(7919).subarray(0, sizeBytes)
      const bytes = await compress(type, text)
      const content = decompress(type, bytes, { limitBytes, room, hasSpareTime })
      expect(content instanceof Uint8Array).toBe(isSync)
      expect(text.equals(await content)).toBe(true)
      const corrupt = bytes.slice().fill(0xff, 20, 200)
      await expect(decompress(type, corrupt, { limitBytes, room, hasSpareTime })).rejects.toMatchObject({
        kind: 'corrupt',
      })
    }
  },
)
