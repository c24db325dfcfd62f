import { describe, expect, it } from 'vitest'
import { entryRows } from './entry-rows.ts'
import { MetadataShell } from './shell.ts'
import { splitWords } from './split-words.ts'
import { folder, leaf } from './tree-node.ts'

const topic = (id: string) => () =>
  folder([
    ['0', () => leaf(`partition 0 of ${id}`)],
    ['id', () => leaf(id)],
  ])
const root = folder([
  [
    'topics',
    () =>
      folder([
        ['orders', topic('O')],
        ['events', topic('E')],
        ['odd name', topic('N')],
      ]),
  ],
  ['version', () => leaf('1.0')],
])

/** What some lines print, errors with a mark before them. */
function type(...lines: string[]): string[] {
  const shell = new MetadataShell(root)
  const printed: string[] = []
  const output = { out: (text: string) => printed.push(text), error: (text: string) => printed.push(`! ${text}`) }
  for (const line of lines) {
    shell.history.push(line)
    shell.run(splitWords(line), output, true)
  }
  return printed
}

describe('the metadata shell', () => {
  it('lists a folder by names, files first, and several folders each under its name', () => {
    expect(type('ls')).toEqual(['topics\nversion'])
    expect(type('ls topics/orders version topics')).toEqual([
      'version\n\norders:\n0\nid\n\ntopics:\nevents\nodd name\norders',
    ])
  })

  it('goes from folder to folder, and reads paths from there', () => {
    expect(type('cd topics/orders', 'pwd', 'cat id ../events/id /version', 'cd ..', 'pwd', 'cd', 'pwd')).toEqual([
      ...['/topics/orders', 'O', 'E', '1.0'],
      ...['/topics', '/'],
    ])
  })

  it('takes patterns, and quotes and backslashes around what is no pattern', () => {
    expect(type('cat topics/{orders,events}/id')).toEqual(['E', 'O'])
    expect(type('cat topics/o*/i?')).toEqual(['N', 'O'])
    expect(type('cat "topics/odd name/id" topics/odd\\ name/id')).toEqual(['N', 'N'])
    expect(type('cat "topics/o*/id"')).toEqual(['! cat: topics/o\\*/id: No such file or directory.'])
  })

  it('shows everything below a folder, with contents or as paths', () => {
    expect(type('tree topics/orders')).toEqual(['0:', '  partition 0 of O', 'id:', '  O'])
    expect(type('find topics/orders', 'cd topics/events', 'find')).toEqual([
      ...['topics/orders', 'topics/orders/0', 'topics/orders/id'],
      ...['.', './0', './id'],
    ])
  })

  it('says what is wrong with a command and goes on', () => {
    expect(type('cat topics', 'cat nothing', 'cd version', 'dance', 'cat', 'pwd here')).toEqual([
      '! cat: topics: Is a directory',
      '! cat: nothing: No such file or directory.',
      '! cd: version: no such directory.',
      expect.stringContaining("! invalid choice: 'dance' (choose from 'cat', 'cd', "),
      '! cat: too few arguments; usage: cat FILE...',
      '! pwd: too many arguments; usage: pwd',
    ])
  })

  it('remembers what was typed', () => {
    expect(type('pwd', 'history', 'history 1')).toEqual(['/', '    0  pwd\n    1  history', '    2  history 1'])
  })

  it('goes on where a word ends', () => {
    const shell = new MetadataShell(root)
    expect(shell.completions('t')).toEqual(['tree'])
    expect(shell.completions('ls t')).toEqual(['ls topics/'])
    expect(shell.completions('cat topics/o')).toEqual(['cat topics/odd\\ name/', 'cat topics/orders/'])
  })

  it('has no place for a folder when there is one command only', () => {
    const errors: string[] = []
    new MetadataShell(root).run(['cd', 'topics'], { out: () => {}, error: (text) => errors.push(text) }, false)
    expect(errors).toEqual(["invalid choice: 'cd' (choose from 'cat', 'find', 'ls', 'tree')"])
  })
})

it('gives programs what a command shows as rows', () => {
  const errors: string[] = []
  const rows = (line: string) =>
    entryRows(new MetadataShell(root), splitWords(line), { out() {}, error: (text) => errors.push(text) })
  expect(rows('ls')).toEqual([
    { path: '/topics', kind: 'folder' },
    { path: '/version', kind: 'file' },
  ])
  expect(rows('cat topics topics/o*s/id')).toEqual([{ path: '/topics/orders/id', kind: 'file', text: 'O' }])
  expect(errors).toEqual(['cat: /topics: Is a directory'])
  expect(rows('tree topics/events').map(({ text }) => text)).toEqual([undefined, 'partition 0 of E', 'E'])
  expect(() => rows('')).toThrow('--output needs one of the commands')
})
