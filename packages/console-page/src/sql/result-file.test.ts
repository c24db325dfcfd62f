import { expect, it } from 'vitest'
import { formatCsv } from './result-file.ts'

it('keeps numbers exact, tells null from empty, and escapes formulas', () => {
  const values = ['-12345678901234567.80', '-1.5E-7', null, '', 'say "hi",\nÅsa', '=1+1', '-1+1', ' @x']
  const lines = [
    "'=A",
    '-12345678901234567.80',
    '-1.5E-7',
    '',
    '""',
    '"say ""hi"",\nÅsa"',
    "'=1+1",
    "'-1+1",
    "' @x",
    '',
  ]
  expect(
    formatCsv(
      ['=A'],
      values.map((value) => ({ cells: [value] })),
    ),
  ).toBe(lines.join('\r\n'))
})

it('marks deleted rows in a column of their own', () => {
  const rows = [{ cells: ['7', 'paid'] }, { cells: ['7'], isTombstone: true }]
  expect(formatCsv(['ID', 'STATE'], rows)).toBe('ID,STATE,deleted\r\n7,paid,false\r\n7,,true\r\n')
})
