// @ts-nocheck
import { expect, it } from 'vitest'
import { describeOutcome } from '../testing/statement-outcomes.ts'

it.each([
  ['INSERT INTO fixed VALUES (1, 2)', '[read-only] Line 1, column 1: FIXED is a SOURCE STREAM, which is read-only.'],
  [
    'INSERT INTO hourly VALUES (1, 2)',
    '[invalid-insert] Line 1, column 1: Rows cannot be inserted into HOURLY, because it is windowed.',
  ],
  [
    'INSERT INTO headed (h) VALUES (NULL)',
    '[invalid-insert] Line 1, column 1: The header column H cannot be inserted into.',
  ],
  [
    'INSERT INTO s (ROWOFFSET) VALUES (1)',
    '[invalid-insert] Line 1, column 1: The system column ROWOFFSET cannot be inserted into.',
  ],
  [
    'INSERT INTO s (`n`) VALUES (1)',
    '[unknown-column] Line 1, column 1: S has no column `n`. Did you mean `N`? Names keep their letter case only inside backticks.',
  ],
  [
    'INSERT INTO s2 VALUES (1, 2, 3)',
    '[invalid-insert] Line 1, column 1: The statement has 3 values for the 2 columns K, N.',
  ],
  ['INSERT INTO s (n, n) VALUES (1, 2)', '[duplicate-name] Line 1, column 1: The column N is listed twice.'],
  [
    'INSERT INTO s (v) VALUES (UCASE(word))',
    '[constant-required] Line 1, column 33: The value for V is not valid. WORD is a column name, but a value is needed here. Put a string in single quotes.',
  ],
  [
    'INSERT INTO s (n) VALUES (1 / 0)',
    '[invalid-literal] Line 1, column 29: The value for N is not valid. The value cannot be computed: Division by zero.',
  ],
  ['INSERT INTO pairs VALUES (1, 2, 3)', '[read-only] Line 1, column 1: PAIRS is a SOURCE TABLE, which is read-only.'],
  ['INSERT INTO t (n) VALUES (1)', '[invalid-insert] The primary key column K needs a value.'],
  ['INSERT INTO s (ROWTIME) VALUES (-1)', '[invalid-insert] ROWTIME must be a time in or after 1970.'],
  ['INSERT INTO s (ROWTIME) VALUES (NULL)', 'accepted'],
  ["INSERT INTO s (ROWTIME) VALUES ('1970-01-01T00:00:00')", 'accepted'],
])('checks an inserted row: %s', async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})
