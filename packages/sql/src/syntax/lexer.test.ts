// @ts-nocheck
import { expect, it } from 'vitest'
import { tokenize } from './lexer.ts'

const scan = (text, variables = {}) => tokenize(text, { line: 3, column: 5 }, new Map(Object.entries(variables)))
const NAME = `\${name}`

it('counts lines with every kind of line ending', () => {
  expect(scan('a\r\nb\r c/*/\n*/d/**/e').map(({ position }) => `${position.line}:${position.column}`)).toEqual([
    '3:5',
    '4:1',
    '5:2',
    '6:3',
    '6:8',
    '6:9',
  ])
})

it.each([
  [{ NAME: 'b', name: 'a' }, 'word', 'A'],
  [{ Name: 'a', NAME: '1e3' }, 'double', '1e3'],
  [{ other: 'a', Name: "'it''s'" }, 'string', "it's"],
  [{ name: '"a b"' }, 'quoted', 'a b'],
])('takes the closest spelling of a variable from %j', (variables, kind, value) => {
  expect(scan(NAME, variables)).toMatchObject([{ kind, value, startOffset: 0, endOffset: 7 }, { kind: 'end' }])
})

it.each([
  [{}, "The variable name is not defined. Define it with DEFINE name = 'value';"],
  [{ names: 'a' }, 'The variable name is not defined. Did you mean names?'],
  ...['', '.', '-a', 'a b', `a${NAME}`].map((name) => [
    { name },
    `The value of ${NAME} is not a single name or literal. To use it as a string, write '${NAME}'.`,
  ]),
])('rejects a variable with the definitions %j', (variables, problem) => {
  expect(() => scan(NAME, variables)).toThrow(
    expect.objectContaining({ code: 'syntax', message: `Line 3, column 5: ${problem}` }),
  )
})

it('counts the values of variables towards the length of a statement', () => {
  expect(() => scan(`'${NAME}' '${NAME}'`, { name: 'a'.repeat(2 ** 19) })).toThrow(
    'Line 3, column 15: The statement is longer than 1048576 characters.',
  )
})
