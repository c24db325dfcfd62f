import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { findCycles } from './checks/cycles.ts'
import { exportList } from './checks/export-list.ts'
import { filesInMap } from './checks/file-map.ts'
import { readExportedNames } from './exported-names.ts'
import { checks } from './tidy.ts'
import { importsOf, Tree } from './tree.ts'

const folders: string[] = []
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true })
})

/** Creates a tree with one valid package, plus the given files. */
function treeOf(files: Record<string, string>): Tree {
  const root = mkdtempSync(join(tmpdir(), 'tidy-'))
  folders.push(root)
  const all: Record<string, string> = {
    'packages/storage/package.json': JSON.stringify({
      name: '@ottla/storage',
      scripts: {
        build: '',
        check: '',
        test: 'node ../../tools/workspace/test-package.mjs',
        prepack: 'node ../../tools/workspace/library.mjs',
      },
      exports: { '.': { source: './src/index.ts' } },
    }),
    'packages/storage/turbo.json': JSON.stringify({ tags: ['L1'], tasks: { build: { outputs: ['dist/**'] } } }),
    'packages/storage/tsconfig.json': '{}',
    'packages/storage/README.md': '## File map\n\n| `index.ts` | the list |\n| `a.ts` | a |\n',
    'packages/storage/src/index.ts': "export * from './a.ts'\n",
    'packages/storage/src/a.ts': 'export const a = 1\n',
    'tools/tidy/exports.txt': '@ottla/storage a public\n',
    ...files,
  }
  for (const [path, text] of Object.entries(all)) {
    mkdirSync(join(root, dirname(path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  return new Tree(root)
}

/** Returns the messages of failing checks, by check name. */
function failures(tree: Tree): Record<string, string[]> {
  return Object.fromEntries(
    checks
      .filter((check) => check.level === 'fails')
      .map((check) => [check.name, check.run(tree).map(({ message }) => message)] as const)
      .filter(([, messages]) => messages.length > 0),
  )
}

describe('tidy', () => {
  it('reports nothing for a clean tree', () => {
    expect(failures(treeOf({}))).toEqual({})
  })

  it.each([
    ['a.push(...b)', true],
    ["a.splice(\n  f(')'),\n  0,\n  ...b,\n)", true],
    ['Math.max(0, ...b.map(size))', true],
    ["a.push({ ...b }, [...c], 'wait...'); f(...pair)", false],
  ])('finds a list that is spread into a call in %j: %s', (code, isFound) => {
    const found = failures(treeOf({ 'packages/storage/src/a.ts': `${code}\n` }))
    expect('no list is spread into a call' in found).toBe(isFound)
  })

  it('finds references in the docs to things that do not exist', () => {
    const page = [
      'See `a.ts`, `storage/src/index.ts` and [the code](packages/storage), but not `b.ts` or [this](docs/none.md).',
      'A `PartitionLog` is gone; `NONE` and `NN-name.ts` are no names of ours.',
      '```',
      '`c.ts`',
      '```',
    ]
    expect(failures(treeOf({ 'ARCHITECTURE.md': page.join('\n') }))).toEqual({
      'what the docs name is there': [
        'links to docs/none.md, which does not exist',
        'names the file b.ts, which does not exist',
        'names PartitionLog, which no source has',
      ],
    })
  })

  it.for([
    ['docs/start/a.md', 'sh', 'ottla topics list', 'step by step'],
    ['docs/a.md', 'ts', 'console.log(1) // prints: 1', 'shows its output'],
    ['docs/a.md', 'sh', 'ottla --version\n```\n\n```text output\n1', 'shows its output'],
    ['docs/a.md', 'sh', 'ottla broker start\nottla topics list', 'starts a broker'],
    ['docs/a.md', 'ts', "import { a } from 'a'", 'is not compiled'],
    ['docs/a.md', 'sh rnu', 'ls', "unknown mark 'rnu'"],
    ['docs/a.md', 'sh skip', 'ls', 'needs a reason'],
    ['docs/a.md', 'sh poll', 'ls', 'no output to wait for'],
    ['docs/start/shop.md', 'sql file=a.sql', 'SELECT 2;', 'differs from examples/shop/a.sql'],
    ['docs/start/shop.md', 'sql file=a.sql', 'SELECT 1;', undefined],
    ['docs/start/a.md', 'sh skip="needs Docker"', 'docker ps', undefined],
    ['docs/a.md', 'sh', 'ottla topics list', undefined],
  ])('checks whether a test covers a block in %s that is marked "%s": %j', ([page, info, code, message]) => {
    const tree = treeOf({ [page!]: `\`\`\`${info}\n${code}\n\`\`\`\n`, 'examples/shop/a.sql': 'SELECT 1;\n' })
    expect(Object.values(failures(tree)).flat()).toEqual(message ? [expect.stringContaining(message)] : [])
  })

  it('finds clocks and files outside the platform, but not in comments', () => {
    const source =
      "import fs from 'node:fs'\n// Date.now() is fine here\nexport const a = Date.now() + fs.constants.F_OK\n"
    const found = failures(treeOf({ 'packages/storage/src/a.ts': source }))
    expect(found['outside world only in platform/node, apps and tools']).toHaveLength(2)
    expect(found['pure folders import nothing else']).toEqual(['packages/storage/src/ may not import node:fs'])
  })

  it('finds import cycles, including type-only cycles', () => {
    const found = failures(
      treeOf({ 'packages/storage/src/a.ts': "import type { b } from './index.ts'\nexport const a: b = 1\n" }),
    )
    expect(found['no import cycle']).toHaveLength(1)
  })

  it('finds a source that nothing imports, and one that the README does not list', () => {
    const found = failures(treeOf({ 'packages/storage/src/lost.ts': 'export const lost = 1\n' }))
    expect(found['every source is imported, every test has its subject']).toEqual(['nothing imports it'])
    expect(found['README file map equals src']).toEqual(['does not list src/lost.ts'])
  })

  it('finds generic file names and leftovers', () => {
    const found = failures(
      treeOf({
        'packages/storage/src/a.ts': "export * from './utils.ts' // TODO rename\n",
        'packages/storage/src/utils.ts': 'export const a = 1\n',
        'packages/storage/README.md': '## File map\n- `index.ts`\n- `{a,utils}.ts`\n',
      }),
    )
    expect(found['names and leftovers']).toHaveLength(2)
  })

  it('finds a missing script and a host in the lock file', () => {
    const found = failures(
      treeOf({
        'packages/storage/package.json': JSON.stringify({
          name: '@ottla/storage',
          exports: { '.': { source: './src/index.ts' } },
        }),
        'pnpm-lock.yaml': 'resolution: {tarball: x}\n',
      }),
    )
    expect(found['members look alike']).toHaveLength(3)
    expect(found['no host in the lock file']).toHaveLength(1)
  })

  it('finds dependencies that are missing from the root package.json', () => {
    const program = {
      name: '@ottla/cli',
      version: '2.0.0',
      files: ['bin'],
      scripts: { build: '', check: '' },
      dependencies: { snappy: 'catalog:' },
      devDependencies: { '@ottla/storage': 'workspace:*', yaml: 'catalog:', vitest: 'catalog:' },
    }
    const dependencies = { snappy: '7.0.0' }
    const devDependencies = { esbuild: '0.1.0', yaml: '1.0.0' }
    const root = { version: '2.0.0', files: ['NOTICE', 'apps/cli/bin'], dependencies, devDependencies }
    const files = (manifest: object) => ({
      'apps/cli/package.json': JSON.stringify(program),
      'apps/cli/README.md': '## File map\n',
      'apps/cli/turbo.json': JSON.stringify({ tags: ['L5'], tasks: { build: { outputs: ['dist/**'] } } }),
      'apps/cli/tsconfig.json': JSON.stringify({ references: [{ path: '../../packages/storage' }] }),
      'pnpm-workspace.yaml': 'catalog:\n  esbuild: 0.1.0\n  snappy: 7.0.0\n  "yaml": 1.0.0\n',
      'package.json': JSON.stringify(manifest),
      'package-lock.json': JSON.stringify({ packages: { '': { dependencies, devDependencies } } }),
    })
    expect(failures(treeOf(files(root)))).toEqual({})
    const old = { ...root, devDependencies: { esbuild: '0.1.0' } }
    expect(failures(treeOf(files(old)))['package.json of the root installs the program']).toEqual([
      'devDependencies should be {"esbuild":"0.1.0","yaml":"1.0.0"}',
      'is older than package.json: run `node tools/workspace/npm-lock.mjs`',
    ])
  })
})

describe('the list of exports', () => {
  const list = 'tools/tidy/exports.txt'
  const source = 'packages/storage/src/a.ts'
  const manifest = 'packages/storage/package.json'
  const internal = { [list]: '# Frozen internal names: 1\n@ottla/storage a internal\n' }
  const withEntryPoint = (subpath: string) => ({
    [manifest]: JSON.stringify({
      name: '@ottla/storage',
      exports: { '.': { source: './src/index.ts' }, [subpath]: { source: './src/a.ts' } },
    }),
  })

  it.each(['./internal', './internal/testing'])('needs no line for the names of %s', (subpath) => {
    expect(exportList.run(treeOf(withEntryPoint(subpath)))).toEqual([])
  })

  it.each<[string, Record<string, string>, string]>([
    ['a new type', { [source]: 'export const a = 1\nexport type B = 1\n' }, 'add the line "@ottla/storage B public"'],
    ['a new internal line', { [list]: '@ottla/storage a internal\n' }, 'has 1 internal names, but states 0'],
    ['a stale count', { [list]: '# Frozen internal names: 1\n@ottla/storage a public\n' }, 'lower that number'],
    ['an entry point that only begins with "internal"', withEntryPoint('./internal-topics'), 'new export'],
    [
      'an internal entry point in the docs',
      { 'docs/a.md': "import { b } from '@ottla/storage/internal'" },
      'b is internal',
    ],
    ['a removed name', { [source]: '' }, '@ottla/storage a is no longer exported'],
    ['a removed internal name', { ...internal, [source]: '' }, 'export it again'],
    ['a removed entry point', { [manifest]: '{ "name": "@ottla/storage" }' }, 'no longer exported'],
    ['a removed package', { [list]: '@ottla/storage a public\n@ottla/gone a public\n' }, '@ottla/gone a is no longer'],
    ['two marks for one name', { [list]: `${internal[list]}@ottla/storage a public\n` }, 'listed twice'],
    ['a line without a mark', { [list]: '@ottla/storage a public\n@ottla/storage b\n' }, 'expected'],
    [
      'an internal name in the docs',
      { ...internal, 'docs/a.md': "import {\n  type a as b,\n} from '@ottla/storage'" },
      'a is internal',
    ],
    [
      'an internal name in an example',
      { ...internal, 'examples/a/a.cjs': "const { a } = require('@ottla/storage')" },
      'a is internal',
    ],
  ])('reports %s', (_, files, expected) => {
    expect(exportList.run(treeOf(files)).map(({ message }) => message)).toEqual([expect.stringContaining(expected)])
  })

  it('reads declarations, lists and re-exports', () => {
    const lines = [
      'export async function* a() {}',
      'export abstract class B {}',
      'export declare const enum C {}',
      "export {\n  /** Old, but kept. */\n  x as d,\n  type E,\n} from './x.ts'",
      'export const { x: f, g } = x',
      "export * as h from './x.ts'",
      "export type * from '@ottla/storage'",
      'export default x',
    ]
    const tree = treeOf({ [source]: lines.join('\n') })
    expect(readExportedNames(tree, source).join(' ')).toBe('a B C d E f g h default')
    expect(readExportedNames(tree, 'packages/storage/src/index.ts').join(' ')).toBe('a B C d E f g h')
  })

  it.each([
    ['export const [a] = x', 'as export { NAME }'],
    ["export * from 'zod'", 'Cannot list the exports of zod'],
  ])('rejects %s, whose names it cannot read', (code, message) => {
    expect(() => exportList.run(treeOf({ [source]: code }))).toThrow(message)
  })
})

describe('reading sources', () => {
  it('sees static, type, re-exporting and lazy imports over several lines', () => {
    const text =
      "import {\n  a,\n} from './a.ts'\nimport type { B } from './b.ts'\nexport * from './c.ts'\nconst d = await import('./d.ts')\n"
    const found = importsOf({ path: 'x.ts', text, lines: text.split('\n') })
    expect(found.map(({ specifier, isType, isLazy }) => [specifier, isType, isLazy])).toEqual([
      ['./a.ts', false, false],
      ['./b.ts', true, false],
      ['./c.ts', false, false],
      ['./d.ts', false, true],
    ])
  })

  it('finds the shortest cycle of each group', () => {
    const edges = new Map([
      ['a', ['b']],
      ['b', ['c', 'a']],
      ['c', ['b']],
      ['d', ['a']],
    ])
    expect(findCycles(edges)).toEqual([['a', 'b', 'a']])
  })

  it('accepts a folder in a file map for all its files, and finds a missing folder', () => {
    const readme = '## File map\n- `{a,index}.ts`\n- `gone/`\n- `log/`\n'
    const found = failures(
      treeOf({
        'packages/storage/README.md': readme,
        'packages/storage/src/index.ts': "export * from './log/deep/a.ts'\n",
        'packages/storage/src/log/deep/a.ts': 'export const a = 1\n',
      }),
    )
    expect(found['README file map equals src']).toEqual(['lists src/gone/, which does not exist'])
  })

  it('enforces the import order of an ordered file map, except for tests and test-only files', () => {
    const rows =
      '## File map\nEach row imports only from rows below it.\n- `index.ts`\n- `top/`\n- `bottom/`\n- `a.ts`\n'
    const treeWith = (readme: string) =>
      treeOf({
        'packages/storage/README.md': readme,
        'packages/storage/src/index.ts': "import './top/a.ts'\nimport './bottom/b.ts'\n",
        'tools/tidy/exports.txt': '',
        'packages/storage/src/top/a.ts': "import '../bottom/c.ts'\nimport '../a.ts'\n",
        'packages/storage/src/bottom/b.ts': "import '../top/a.ts'\nimport './c.ts'\n",
        'packages/storage/src/bottom/c.ts': 'export const c = 1\n',
        'packages/storage/src/bottom/c.test.ts': "import './stage.ts'\nimport '../top/a.ts'\n",
        'packages/storage/src/bottom/stage.ts': "import '../top/a.ts'\n",
      })
    expect(failures(treeWith(rows))).toEqual({
      'folders import in the order of their file map': [
        'imports ../top/a.ts, which is listed above it in packages/storage/README.md',
      ],
    })
    expect(failures(treeWith(rows.replace('only from rows below', 'what it likes')))).toEqual({})
  })

  it('finds an object literal that is spread into another, and no other spread', () => {
    const spread = '...' + '{ b: 1 }'
    const text = `export const a = { c: 2, ${spread} }\nconst d = { ...a, ...(a ? {} : { e: 1 }) } // ${spread}\n`
    const tree = treeOf({ 'packages/storage/src/a.ts': text })
    expect(failures(tree)).toEqual({
      'no object literal is spread into another': ['write the properties of `...{ }` without the spread'],
    })
  })

  it('expands braces in file maps and stops at the next heading', () => {
    expect([...filesInMap('## File map\n| `x/{a,b}.ts` | two |\n## Other\n| `c.ts` | no |\n')]).toEqual([
      'x/a.ts',
      'x/b.ts',
    ])
  })
})
