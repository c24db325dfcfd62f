import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { compressSync } from './codecs.ts'
import { hasCommonForm, hasLinkedBlocks } from './common-form.ts'

const content = new Uint8Array(200_000).map((_, index) => (index % 251) ^ (index >>> 9))

test.each(['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const)("accepts this package's own output (%s)", (type) => {
  for (const bytes of [content, content.subarray(0, 10), new Uint8Array(0)]) {
    expect(hasCommonForm(type, compressSync(type, bytes), bytes.length)).toBe(true)
  }
})

test.each(['gzip', 'snappy', 'lz4'] as const)('rejects concatenated streams and trailing bytes (%s)', (type) => {
  const [one, none] = [compressSync(type, content), compressSync(type, new Uint8Array(0))]
  const isCommon = (parts: Uint8Array[], times = 1) => hasCommonForm(type, Buffer.concat(parts), content.length * times)
  expect([isCommon([one]), isCommon([one, one], 2), isCommon([one, none]), isCommon([none, one])]).toEqual([
    true,
    false,
    false,
    false,
  ])
  expect(isCommon([one, Uint8Array.of(1, 2, 3, 4, 5)])).toBe(false)
})

test('rejects lz4 frames and gzip members that declare a wrong content size', () => {
  expect(hasCommonForm('gzip', gzipSync(content), content.length - 1)).toBe(false)
  const frame = Buffer.from('04224d186840' + '0300000000000000' + '00' + '03000080616263' + '00000000', 'hex')
  expect([3, 4].map((sizeBytes) => hasCommonForm('lz4', frame, sizeBytes))).toEqual([true, false])
})

test('detects linked blocks from the frame flags', () => {
  const frame = compressSync('lz4', content)
  expect(hasLinkedBlocks(frame, 0)).toBe(false)
  frame[4]! &= ~0x20
  expect(hasLinkedBlocks(Buffer.concat([Buffer.alloc(7), frame]), 7)).toBe(true)
})
