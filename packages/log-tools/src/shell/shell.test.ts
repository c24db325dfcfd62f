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

/** Runs command lines and returns their output. Errors are prefixed with `!`. */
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
  it('lists files first, then each folder under its name', () => {
    expect(type('ls')).toEqual(['topics\nversion'])
    expect(type('ls topics/orders version topics')).toEqual([
      'version\n\norders:\n0\nid\n\ntopics:\nevents\nodd name\norders',
    ])
  })

  it('changes the working directory and resolves relative paths against it', () => {
    expect(type('cd topics/orders', 'pwd', 'cat id ../events/id /version', 'cd ..', 'pwd', 'cd', 'pwd')).toEqual([
      ...['/topics/orders', 'O', 'E', '1.0'],
      ...['/topics', '/'],
    ])
  })

  it('expands glob patterns unless they are quoted or escaped', () => {
    expect(type('cat topics/{orders,events}/id')).toEqual(['E', 'O'])
    expect(type('cat topics/o*/i?')).toEqual(['N', 'O'])
    expect(type('cat "topics/odd name/id" topics/odd\\ name/id')).toEqual(['N', 'N'])
    expect(type('cat "topics/o*/id"')).toEqual(['! cat: topics/o\\*/id: No such file or directory.'])
  })

  it('lists a folder recursively with tree and find', () => {
    expect(type('tree topics/orders')).toEqual(['0:', '  partition 0 of O', 'id:', '  O'])
    expect(type('find topics/orders', 'cd topics/events', 'find')).toEqual([
      ...['topics/orders', 'topics/orders/0', 'topics/orders/id'],
      ...['.', './0', './id'],
    ])
  })

  it('reports an invalid command and continues', () => {
    expect(type('cat topics', 'cat nothing', 'cd version', 'dance', 'cat', 'pwd here')).toEqual([
      '! cat: topics: Is a directory',
      '! cat: nothing: No such file or directory.',
      '! cd: version: no such directory.',
      expect.stringContaining("! invalid choice: 'dance' (choose from 'cat', 'cd', "),
      '! cat: too few arguments; usage: cat FILE...',
      '! pwd: too many arguments; usage: pwd',
    ])
  })

  it('keeps a command history', () => {
    expect(type('pwd', 'history', 'history 1')).toEqual(['/', '    0  pwd\n    1  history', '    2  history 1'])
  })

  it('completes commands and paths', () => {
    const shell = new MetadataShell(root)
    expect(shell.completions('t')).toEqual(['tree'])
    expect(shell.completions('ls t')).toEqual(['ls topics/'])
    expect(shell.completions('cat topics/o')).toEqual(['cat topics/odd\\ name/', 'cat topics/orders/'])
  })

  it('rejects cd in non-interactive mode', () => {
    const errors: string[] = []
    new MetadataShell(root).run(['cd', 'topics'], { out: () => {}, error: (text) => errors.push(text) }, false)
    expect(errors).toEqual(["invalid choice: 'cd' (choose from 'cat', 'find', 'ls', 'tree')"])
  })
})

it('returns the result of a command as structured rows', () => {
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
