// @module-tag tools
import { createFileSystem } from 'typescript/fs'
import { API } from 'typescript/sync'
import { afterAll, describe, expect, it } from 'vitest'
import { applyEdit, type Change, changesOf } from './changes.ts'
import { addSwitches } from './switches.ts'

let text = ''
const api = new API({ cwd: '/' })
afterAll(() => api.close())

function findChanges(source: string): Change[] {
  text = source
  const fileSystem = createFileSystem(Object.entries({ '/tsconfig.json': '{"files":["a.ts"]}', '/a.ts': source }))
  const snapshot = api.createSnapshot({ openProjects: ['/tsconfig.json'], fileSystem })
  const tree = snapshot.getProjects()[0]!.program.getSourceFile('/a.ts')!
  return changesOf(tree, (node) => (node.text === 'up' ? 'down' : undefined))
}

/** Returns each mutation as its old and new text. */
function changesIn(source: string): string[] {
  return findChanges(source).map(({ start, end, shown }) => `${text.slice(start, end)} -> ${shown}`)
}

describe('mutations of a source file', () => {
  it.each([
    ['if (a) b()', ['a -> true', 'a -> false']],
    ['if (a) b(); else c()', ['a -> true', 'a -> false', 'b(); -> removed', 'c() -> removed']],
    ['if (!(a && b)) c()', ['a && b -> false', 'a -> true', 'b -> true']],
    ['x = a || b', ['x = a || b -> removed', 'a || b -> true', 'a -> false', 'b -> false']],
    ['x = a < b', ['x = a < b -> removed', 'a < b -> true', 'a < b -> false', '< -> <=']],
    ['while (a) { b(); c() }', ['a -> false', 'b(); -> removed', 'c() -> removed']],
    [
      'function f() { if (a) { b(); return }; return undefined }',
      ['a -> true', 'a -> false', 'b(); -> removed', 'return -> removed'],
    ],
    ['for (;;) { if (a) break; b() }', ['a -> true', 'a -> false', 'b() -> removed']],
  ])('hold conditions at a value, move bounds and leave out statements: %s', (source, expected) => {
    expect(changesIn(source)).toEqual(expected)
  })

  it.each([
    ['const x = a ?? b', ['a ?? b -> a', 'a ?? b -> b']],
    ['const x = list.filter(f)', ['list.filter(f) -> list', 'list.filter(f) -> f']],
    ['const x = Math.min(a, b)', ['Math.min(a, b) -> a', 'Math.min(a, b) -> b']],
    ['const x = { a, b: c }', ['a -> removed', 'b: c -> removed']],
    ['const x = [1, 1_000, -1, true]', ['1 -> 2', '1_000 -> 0', '-1 -> 0', 'true -> false']],
    ["const x = ['up', 'other']", ["'up' -> 'down'"]],
    ['const x = a + b', ['+ -> -']],
  ])('take another value: %s', (source, expected) => {
    expect(changesIn(source)).toEqual(expected)
  })

  it('skip types, names and logging', () => {
    expect(changesIn("import { a } from 'up'; type T = 1 | 'up'; let x: 7; this.#logger.info({ b: 1 }, 'up')")).toEqual(
      [],
    )
  })
})

it('makes each switch behave like its mutation of the text', () => {
  const source = `
    const list = [3, -1], found = [], nothing = null;
    let sum = 2 * 3 - 4 - 1;
    list.slice(1).forEach((one) => found.push({ one, next: one + 1 }));
    for (const one of list) { if (one > 0 && !nothing) sum += one; else continue; found.push(one) }
    return [sum, found, nothing?.trim().length ?? 7, Math.min(sum, 2)]`
  const evaluate = (code: string, mutations?: object) => {
    try {
      return new Function('globalThis', code)({ mutations })
    } catch (error) {
      return (error as Error).name
    }
  }
  const changes = findChanges(source)
  const switched = addSwitches(source, [...changes.entries()])
  expect(changes.length).toBeGreaterThan(30)
  for (const [applied, change] of [...changes, undefined].entries()) {
    const mutations = {
      isOn: (index: number) => index === applied,
      pass: (value: unknown) => value,
      hold: (index: number, held: boolean, value: unknown) => (index === applied ? held : value),
    }
    expect(evaluate(switched, mutations), change?.shown).toEqual(evaluate(change ? applyEdit(source, change) : source))
  }
})
