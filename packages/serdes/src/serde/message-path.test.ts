import { expect, it } from 'vitest'
import { readMessagePath, writeMessagePath } from './message-path.ts'

it('writes the first message as one byte, and others as their indexes', () => {
  expect(writeMessagePath([0])).toEqual(Uint8Array.of(0))
  expect(writeMessagePath([1, 2, 3])).toEqual(Uint8Array.of(6, 2, 4, 6))
  expect(readMessagePath(Uint8Array.of(9, 0, 9), 1)).toEqual({ path: [0], end: 2 })
  expect(readMessagePath(Uint8Array.of(2, 0, 9), 0)).toEqual({ path: [0], end: 2 })
})

it.each([[[0, 0]], [[63]], [[64, 8191, 8192]], [[2 ** 30 - 1]], [Array.from({ length: 100 }, (_, index) => index)]])(
  'reads the path %j that it wrote',
  (path) => {
    const bytes = writeMessagePath(path)
    expect(readMessagePath(bytes, 0)).toEqual({ path, end: bytes.length })
  },
)

it.each(['', '01', '04', '0402', '0201', '80', 'feffffff0f02', 'ffffffffffff'])('rejects the bytes "%s"', (hex) => {
  expect(() => readMessagePath(Buffer.from(hex, 'hex'), 0)).toThrow('no valid Protobuf message index')
})
