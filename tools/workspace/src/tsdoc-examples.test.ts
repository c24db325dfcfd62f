import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'

const root = workspaceFolder()
const PACKAGES = ['client', 'streams', 'testing', 'serdes', 'connect']
const tsc = (...args: string[]) => runProgram(join(root, 'node_modules/.bin/tsc'), args, { timeoutMs: 280_000 })

/** The code of each `@example` in a package, by a file name that shows where it came from. */
function examplesOf(name: string): [file: string, code: string][] {
  const source = join(root, 'packages', name, 'src')
  const files = readdirSync(source, { encoding: 'utf8', recursive: true }).filter((file) => file.endsWith('.ts'))
  return files.flatMap((file) => {
    const text = readFileSync(join(source, file), 'utf8')
    return [...text.matchAll(/\* @example\b(.*?)(?=\* @\w+|\*\/)/gs)].map((match): [string, string] => {
      const line = text.slice(0, match.index).split('\n').length
      const code = /```ts\n(.*?)```/s.exec(match[1]!.replace(/^ *\* ?/gm, ''))?.[1]
      if (code === undefined) throw new Error(`${name}/src/${file}:${line}: the example has no \`\`\`ts block`)
      return [`${name}-${file.replaceAll('/', '-')}-line-${line}.mts`, `${code}\nexport {}\n`]
    })
  })
}

test('every @example in the TSDoc of the public libraries compiles in a project of its own', async () => {
  const project = mkdtempSync(join(tmpdir(), 'ottla-examples-'))
  onTestFinished(() => rmSync(project, { recursive: true, force: true }))
  mkdirSync(join(project, 'node_modules/@ottla'), { recursive: true })
  for (const name of ['@types', 'vitest'])
    symlinkSync(join(root, 'node_modules', name), join(project, 'node_modules', name))
  symlinkSync(join(root, 'packages/connect/node_modules/zod'), join(project, 'node_modules/zod'))
  for (const name of PACKAGES) {
    symlinkSync(join(root, 'packages', name), join(project, 'node_modules/@ottla', name))
    const examples = examplesOf(name)
    expect(examples.length, `examples in ${name}`).toBeGreaterThan(0)
    for (const [file, code] of examples) writeFileSync(join(project, file), code)
  }
  const compilerOptions = {
    target: 'ES2023',
    lib: ['ESNext'],
    module: 'NodeNext',
    types: ['node'],
    strict: true,
    skipLibCheck: true,
    noEmit: true,
  }
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions }))

  // The examples are checked against the built declarations, which is what users see.
  await tsc('-b', ...PACKAGES.map((name) => join(root, 'packages', name)))
  const { code, stdout } = await tsc('-p', project)
  expect({ code, errors: stdout.toString() }).toEqual({ code: 0, errors: '' })
})
