import { createRequire } from 'node:module'
import { bufferOf } from '@ottla/platform'
import { crc32c } from '@ottla/protocol'
import { BatchView } from '@ottla/protocol/record'
import { buildBatches } from '../load/workload.ts'
import type { CommonOptions } from '../options.ts'
import type { Column, Round } from '../report.ts'

export const nativeColumns: readonly Column[] = [
  { measure: 'cpuSecondsPerGb', title: 'CPU s/GB', digits: 3, better: 'less' },
]

const BYTES_PER_ROUND = 500e6
const FRAME_HEADER_BYTES = 7

/** Compares the broker's lz4 decompression and CRC-32C with the best time that native code could achieve. */
export async function benchNative({ rounds }: CommonOptions, onRound: (round: Round) => void): Promise<void> {
  const [batch] = await buildBatches({ name: '', recordBytes: 1_000, compression: 'lz4' }, 1_000_000, 1)
  const view = new BatchView(batch!.bytes)
  const room = new Uint8Array(2_000_000)
  const plain = view.decodedRecordsSync(room.length).bytes
  const small = Array.from({ length: Math.floor(plain.length / 16_384) }, (_, at) =>
    plain.subarray(at * 16_384, (at + 1) * 16_384),
  )
  const decompress = systemLz4()
  const works = [
    ['lz4 of 1 MB', 'ottla', () => view.decodedRecordsSync(room.length, () => room)],
    ['lz4 of 1 MB', 'native', () => decompress(view.recordsBytes, room)],
    ['CRC-32C of 1 MB: a call for each 16 KB, or one', 'ottla', () => small.map((bytes) => crc32c(bytes))],
    ['CRC-32C of 1 MB: a call for each 16 KB, or one', 'native', () => crc32c(plain)],
  ] as const
  for (let round = 0; round < rounds; round++) {
    for (const [row, broker, work] of works) {
      const before = process.cpuUsage()
      for (let bytes = 0; bytes < BYTES_PER_ROUND; bytes += plain.length) {
        work()
        // Yield, because native buffers are freed only between event loop turns.
        await new Promise(setImmediate)
      }
      const { user, system } = process.cpuUsage(before)
      onRound({ row, broker, measures: { cpuSecondsPerGb: (user + system) / 1e6 / (BYTES_PER_ROUND / 1e9) } })
    }
  }
}

/** Loads the system's liblz4, which decompresses a frame's blocks into a caller's buffer. */
function systemLz4(): (frame: Uint8Array, room: Uint8Array) => void {
  const library = createRequire(import.meta.url)('koffi').load('liblz4.so.1')
  const decompress = library.func('int LZ4_decompress_safe(uint8_t *, uint8_t *, int, int)')
  return (frame, room) => {
    const bytes = bufferOf(frame)
    let [from, to] = [FRAME_HEADER_BYTES, 0]
    for (let length = bytes.readInt32LE(from); length !== 0; length = bytes.readInt32LE(from)) {
      const count = decompress(bytes.subarray(from + 4), room.subarray(to), length, room.length - to)
      if (count < 0) throw new Error(`liblz4 rejected the block at ${from}`)
      to += count
      from += 4 + length
    }
  }
}
