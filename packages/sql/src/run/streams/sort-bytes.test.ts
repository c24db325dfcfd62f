// @ts-nocheck
import { expect, it } from 'vitest'
import { encodeSortKey } from './sort-bytes.ts'

const ASCENDING = {
  BOOLEAN: [false, true],
  BIGINT: [-(2n ** 63n), -129, -128, -1, 0, 1, 127, 128, 256, 2n ** 62n],
  DECIMAL: [-(10n ** 900n), -300n, -1n, 0n, 300n, 10n ** 900n].map((unscaled) => ({ unscaled })),
  DOUBLE: [-Infinity, -2, -1.5, -1, -Number.MIN_VALUE, 0, Number.MIN_VALUE, 1, 1.5, 2, 256, Infinity, Number.NaN],
  STRING: ['', '\0', '\0\0', 'a', 'a\0', 'ab', 'ÿ', 'Ā', '😀', '\uffff'],
  BYTES: [[], [-128], [-128, -128], [-128, 0], [-127], [-1], [0], [1], [127]].map((bytes) => Uint8Array.from(bytes)),
}

it.each(Object.entries(ASCENDING))('sorts a %s in each direction, whatever the next column has', (kind, values) => {
  for (const isDescending of [false, true])
    for (const isNullFirst of [false, true]) {
      const ordered = isDescending ? values.toReversed() : values
      const orderBy = [{ type: { kind }, isDescending, isNullFirst }, { type: { kind: 'INTEGER' } }]
      const keys = (isNullFirst ? [null, ...ordered] : [...ordered, null]).flatMap((value) =>
        [0, null].map((next) => encodeSortKey([value, next], orderBy)),
      )
      expect(keys.slice(1).map((key, index) => key.compare(keys[index]))).toEqual(keys.slice(1).map(() => 1))
    }
})

it.each([
  ['INTEGER', 5, '01800105'],
  ['INTEGER', -1, '017fffff'],
  ['STRING', 'a', '010001610000'],
  ['DOUBLE', 1, '01bff0000000000000'],
  ['DOUBLE', null, '02'],
])('keeps the stored bytes of the %s %s', (kind, value, hex) => {
  expect(encodeSortKey([value], [{ type: { kind } }]).toString('hex')).toBe(hex)
})
