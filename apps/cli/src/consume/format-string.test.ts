import { expect, it } from 'vitest'
import { compileFormat } from './format-string.ts'
import { printedRecords, type ShownRecord } from './record-text.ts'

const record: ShownRecord = {
  topic: 't',
  partition: 1,
  offset: 258,
  timestampMs: Date.UTC(2026, 0, 31, 9, 8, 7, 6),
  timestampType: 'create',
  key: null,
  value: Buffer.from([0xff, 0xfe, 0x1b, 0x41]),
  headers: [
    { key: 'a', value: Buffer.from('1') },
    { key: 'b', value: null },
  ],
}

it.each([
  ['%t [%p] %o %K %S %H %i 100%% %{\\n\\x00', 't [1] 258 -1 4 2 1 100% {\n\0'],
  ['%k|%s|%R', '|\xff\xfe\x1bA|\0\0\0\x04'],
  ['%h %h{<%k %v{hex}>}', 'a=1,b=NULL <a 31><b >'],
  ['%v{hex} %v{base64} %v{base64raw}', 'fffe1b41 //4bQQ== //4bQQ'],
  ['%v{unpack[hx<B]} %v{unpack[q]}', '-2 65 (too short: 0xfffe1b41)'],
  ['%o{hex16} %o{little16} %K{hex8}', '0102 \x02\x01 ff'],
  ['%T %d{iso} %d{strftime[%d.%m.%Y %T.%L]}', '1769850487006 2026-01-31T09:08:07.006Z 31.01.2026 09:08:07.006'],
  ['%d{go[2006-01-02T15:04:05.000Z07:00]} %d{go##Mon, 02 Jan 06 [%]##}', '2026-01-31T09:08:07.006Z Sat, 31 Jan 26 [%]'],
  ['%o{hex4} %v{unpack[xxxc$]} %v{unpack[xxxs]} %v{unpack[b$]}', '2 A A (too long: 0xfffe1b41)'],
])('prints %s', (format, expected) => {
  expect(compileFormat(format)([record]).toString('latin1')).toBe(expected)
})

it.each(['%', '% ', '%v{upper}', '%d{strftime[%q]}', '%d{go[3:04]}', '%a', '%a{control-bit;upper}'])(
  'rejects %j',
  (format) => {
    expect(() => compileFormat(format)).toThrow('--format')
  },
)

it('escapes control characters on a terminal', () => {
  expect(String(compileFormat('%v\\n', true)([record]))).toBe('\\xff\\xfe\\x1bA\n')
  const text = { ...record, value: Buffer.from('é\n\x1b[2J\x9b') }
  expect(String(printedRecords([text], 'value', { isTerminal: true }))).toBe('é\n\\x1b[2J\\x9b\n')
})

it('shows each byte of a binary value in a table', () => {
  const binary = { ...record, value: Buffer.from([0, 9, 0xc8]) }
  expect(
    String(printedRecords([binary], 'table'))
      .split('\t')
      .at(-1),
  ).toMatch(/^\\x00\\.+\\xc8\n$/)
})

it('prints a hex dump', () => {
  expect(String(printedRecords([record], 'hex'))).toMatch(
    /key: null\n.*value: 4 bytes\n {2}00000000 {2}ff fe 1b 41 +\|\.\.\.A\|\n/s,
  )
})
