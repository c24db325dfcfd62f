import { deflateRawSync, deflateSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { expectOutcome, hex } from '../../../testing/fixtures.ts'
import { parseColumn } from '../schema/column-definition.ts'
import { Tokens } from '../schema/ddl-tokens.ts'
import { ByteCursor } from '../server/byte-cursor.ts'
import { loadCharacterSets } from '../values/character-sets.ts'
import { formatBinaryJson } from './binary-json.ts'
import { cellDecoder } from './row-decoder.ts'
import { parseStorage } from './storage-types.ts'

await loadCharacterSets()
const deflated = (deflate: typeof deflateSync) => `${deflate('ab').toString('hex')}`

// Each row has a column's definition, its type and metadata in the table map, and its bytes in a row.
it.each<[string, string, string, unknown]>([
  ['mediumint', '09', 'feffff', -2],
  ['tinyint unsigned', '01', 'ff', 255],
  ['bigint', '08', 'feffffffffffffff', -2],
  ['bigint', '08', '0000000000000080', -(2n ** 63n)],
  ['bigint unsigned', '08', 'ffffffffffffffff', 2n ** 64n - 1n],
  ['float', '04 04', '0000c03f', 1.5],
  ['double', '05 08', '000000000000f83f', 1.5],
  ['decimal(14,4)', 'f6 0e04', '7ef204c72dfb2d', '-1234567890.1234'],
  ['decimal(10,10)', 'f6 0a0a', '8000000102', '0.0000000012'],
  ['decimal(7,0)', 'f6 0700', '80000001', '1'],
  ['decimal(11,5)', 'f6 0b05', '800001000002', '1.00002'],
  ['decimal(11,3)', 'f6 0b03', '800000010002', '1.002'],
  ['bit(10)', '10 0201', '0102', hex('0102')],
  ['year', '0d', '00', 0],
  ['year', '0d', '7c', 2024],
  ['date', '0a', '5dd00f', { year: 2024, month: 2, day: 29, micros: 0 }],
  ['time(1)', '13 01', '7fef7cce', -3_723_500_000],
  ['time', '0b', '25d8ff', -3_723_000_000],
  ['datetime', '0c', '1b0ba98b68120000', { year: 2024, month: 2, day: 29, micros: 3_723_000_000 }],
  ['timestamp', '07', '8b0e0000', '1970-01-01T01:02:03Z'],
  ['timestamp(3)', '11 03', '00015180000a', '1970-01-02T00:00:00.001Z'],
  ['timestamp', '11 00', '00000000', ''],
  ['timestamp NOT NULL', '11 00', '00000000', '1970-01-01T00:00:00Z'],
  ["enum('a', 'b\\n ')", 'fe f701', '02', 'b\n'],
  ["enum('a')", 'fe f701', '00', ''],
  ["set('a','b','c','d','e','f','g','h','i')", 'fe f802', '0201', 'b,i'],
  ['varchar(255) CHARSET LATIN1', '0f ff00', '02 809f', '€Ÿ'],
  ['varchar(128) CHARSET ucs2', '0f 0001', '0400 feff0061', '\ufeffa'],
  ['char(64)', 'fe ee00', '0100 61', 'a'],
  ['text CHARSET dec8', 'fc 02', '0000', /dec8 is not supported/],
  ['text', 'fc 02', '0200 61', /truncated/],
  ['binary(2)', 'fe fe02', '01 61', hex('6100')],
  ['vector(1)', 'f2 04', '04000000 0000803f', hex('0000803f')],
  ['varchar(9) COMPRESSED', '8d 0a00', '00', ''],
  ['varchar(9) COMPRESSED', '8d 0a00', '02 0061', 'a'],
  ['text COMPRESSED', '8c 02', `0600 8902 ${deflated(deflateRawSync)}`, 'ab'],
  ['text COMPRESSED', '8c 02', `0c00 8102 ${deflated(deflateSync)}`, 'ab'],
  ['inet4', 'fe fe04', '02 0a01', '10.1.0.0'],
  ['uuid', 'fe fe10', '0c 0123456789abcdef12345678', '01234567-89ab-cdef-1234-567800000000'],
  ['inet6', 'fe fe10', '00', '::'],
  ['inet6', 'fe fe10', '10 00000000000000000000ffff01020304', '::ffff:1.2.3.4'],
  ['inet6', 'fe fe10', '10 00000000000000000000000001020304', '::1.2.3.4'],
  ['inet6', 'fe fe10', '10 00010000000200000000000300040ab5', '1:0:2::3:4:ab5'],
  ['inet6', 'fe fe10', '10 00010002000300040005000600070008', '1:2:3:4:5:6:7:8'],
  ['json', 'f5 01', '02 0401', 'true'],
  ['int', '0f 0100', '', undefined],
  ['text', '03', '', undefined],
  ['time(3)', '0b', '', undefined],
  ['time', '0c', '', undefined],
  ['time', '12 00', '', undefined],
  ['time', '07', '', undefined],
  ['datetime', '0b', '', undefined],
  ['datetime', '11 00', '', undefined],
  ['timestamp', '13 00', '', undefined],
])('decodes %s, stored as %s, from %s', (definition, mapped, stored, expected) => {
  const [storage] = parseStorage({
    database: '',
    table: '',
    types: hex(mapped).subarray(0, 1),
    metadata: hex(mapped).subarray(1),
  })
  const decode = cellDecoder(parseColumn(new Tokens(`c ${definition}`)).column, storage!)
  const cursor = new ByteCursor(hex(stored))
  expectOutcome(() => decode?.(cursor), expected)
  expect(cursor.isAtEnd).toBe(true)
})

it.each([
  ['', 'null'],
  ['02 0300 1100 05ffff 06ffff 080d00 ffffffff', '[-1,65535,4294967295]'],
  ['03 02000000 12000000 07ffffffff 08ffffffff', '[-1,4294967295]'],
  ['01 01000000 14000000 13000000 0100 0402000000 61', '{"a":false}'],
  ['09 ffffffffffffffff', '-1'],
  ['0a ffffffffffffffff', '18446744073709551615'],
  ['0b 000000000000503f', '0.0009765625'],
  ['0b 9a9999999999b93f', '0.1'],
  [`0c 8001 ${'61'.repeat(128)}`, `"${'a'.repeat(128)}"`],
  ['0f fc 01 61', '"YQ=="'],
  ['0f f6 04 0201 8105', '1.5'],
  ['0f 0b 08 0000000591cbffff', '"-838:59:59"'],
  ['0f 0a 08 0000000000bab219', '"2024-02-29"'],
  ['0f 07 08 0a00008310bab219', '"2024-02-29 01:02:03.00001"'],
  ['0f 0c 08 000000fb7efff37e', '"9999-12-31 23:59:59"'],
  ['0d', /invalid type 13/],
  ['02 0100 0700 020000', /at depth 101/],
])('formats the binary JSON %#', (stored, expected) => {
  expectOutcome(() => formatBinaryJson(hex(stored)), expected)
})
