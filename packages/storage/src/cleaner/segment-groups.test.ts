import { describe, expect, test } from 'vitest'
import { groupSegments } from './segment-groups.ts'

const config = { segmentSizeBytes: 100, indexSizeBytesMax: 1_000_000, indexIntervalBytes: 4_096 }
const grouped = (sizes: readonly [number, number][], endOffset: number, changed: Partial<typeof config> = {}) =>
  groupSegments(
    sizes.map(([baseOffset, sizeBytes]) => ({ baseOffset, sizeBytes })),
    endOffset,
    { ...config, ...changed },
  ).map((group) => group.map(({ baseOffset }) => baseOffset))

describe('adjacent segments', () => {
  test('are grouped as long as they fit in one segment', () => {
    const sizes: [number, number][] = [
      [0, 40],
      [10, 40],
      [20, 40],
      [30, 100],
      [40, 1],
      [50, 99],
    ]
    expect(grouped(sizes, 60)).toEqual([[0, 10], [20], [30], [40, 50]])
  })

  test('are not grouped if each is already too large', () => {
    expect(
      grouped(
        [
          [0, 500],
          [10, 500],
        ],
        20,
      ),
    ).toEqual([[0], [10]])
  })

  test('are not grouped if their offset range is too wide', () => {
    const far = 2 ** 31
    expect(
      grouped(
        [
          [0, 10],
          [10, 10],
        ],
        far,
      ),
    ).toEqual([[0, 10]])
    expect(
      grouped(
        [
          [0, 10],
          [10, 10],
        ],
        far + 1,
      ),
    ).toEqual([[0], [10]])
    // An empty segment joins a group regardless of its offset range.
    expect(
      grouped(
        [
          [0, 10],
          [10, 0],
        ],
        far * 2,
      ),
    ).toEqual([[0, 10]])
  })

  test('are not grouped if the index could not hold all entries', () => {
    expect(
      grouped(
        [
          [0, 50_000],
          [10, 50_000],
        ],
        20,
        { segmentSizeBytes: 1e9, indexSizeBytesMax: 240 },
      ),
    ).toEqual([[0], [10]])
  })

  test('are grouped at most 100 at a time, to limit open files', () => {
    const many = Array.from({ length: 250 }, (_, index): [number, number] => [index, 0])
    expect(grouped(many, 250).map((group) => group.length)).toEqual([100, 100, 50])
  })
})
