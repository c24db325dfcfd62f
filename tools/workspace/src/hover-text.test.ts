// @module-tag packaging
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'
import { DOCUMENTED_MODULES, findUndocumented } from './hover-text.ts'

const root = workspaceFolder()
const PACKAGES = ['client', 'serdes', 'streams', 'connect', 'testing']

/** Builds a package as `pnpm pack` does, and returns the published declarations of its entry points. */
async function buildDeclarations(name: string): Promise<[string, string[]][]> {
  const cwd = join(root, 'packages', name)
  const script = join(root, 'tools/workspace/library.mjs')
  const { code, stdout, stderr } = await runProgram(process.execPath, [script], { cwd, timeoutMs: 280_000 })
  expect(code, `${stdout}${stderr}`).toBe(0)
  const { exports } = JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8'))
  return Object.entries<{ types?: string }>(exports).flatMap(([path, { types }]): [string, string[]][] =>
    types ? [[`@ottla/${name}${path.slice(1)}`, [join(cwd, types.replace('dist/', 'dist/esm/'))]]] : [],
  )
}

test('an editor shows a text for every public member, and offers no internal one', { timeout: 600_000 }, async () => {
  const project = mkdtempSync(join(tmpdir(), 'ottla-hover-text-'))
  onTestFinished(() => rmSync(project, { recursive: true, force: true }))
  const paths: Record<string, string[]> = {}
  for (const name of PACKAGES) Object.assign(paths, Object.fromEntries(await buildDeclarations(name)))

  const listed = readFileSync(join(root, 'tools/tidy/exports.txt'), 'utf8').matchAll(/^(\S+) (\S+) public$/gm)
  const lines = [...listed]
    .filter(([, module]) => DOCUMENTED_MODULES.includes(module!))
    .map(([, module, name], index) => `export type { ${name} as name${index} } from '${module}'`)
  expect(lines.length).toBeGreaterThan(600)
  const [config, entry] = [join(project, 'tsconfig.json'), join(project, 'entry.mts')]
  writeFileSync(entry, lines.join('\n'))
  const typeRoots = [join(root, 'node_modules/@types')]
  const compilerOptions = { module: 'NodeNext', target: 'ESNext', strict: true, types: ['node'], typeRoots, paths }
  writeFileSync(config, JSON.stringify({ compilerOptions, files: [entry] }))

  // A declaration must not refer to an internal member, because the build removes those.
  const { stdout } = await runProgram(join(root, 'node_modules/.bin/tsc'), ['-p', config, '--noEmit'], {
    timeoutMs: 280_000,
  })
  expect(
    stdout
      .toString()
      .split('\n')
      .filter((line) => /dist\/esm\/|entry\.mts/.test(line)),
  ).toEqual([])

  const found = findUndocumented(config, entry)
  expect(found.map(({ name, problem, file }) => `${name} ${problem}, in ${file.slice(root.length)}`)).toEqual([])
})
