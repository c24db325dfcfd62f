// @module-tag manual
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { readCodeBlocks, runMarkOf } from '@ottla/rig/code-blocks'
import { expect, onTestFinished, test } from 'vitest'
import { CLIENT_PAGES } from './page-reader.ts'
import { buildLibraries, linkPackages } from './reader-project.ts'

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

/** The marked TypeScript blocks of the Markdown pages. A block that imports a file of its page is compiled when it runs. */
function pageExamples(): [file: string, code: string][] {
  return readCodeBlocks(root)
    .filter((block) => block.marks.has('check') || (runMarkOf(block) && !CLIENT_PAGES.includes(block.page)))
    .filter(({ language, marks, code }) => language === 'ts' && (marks.has('check') || !code.includes("from './")))
    .map(({ page, line, marks, code }) => {
      const assumed = (marks.get('check') ?? '').split(',').filter(Boolean)
      const declarations = assumed.map((name) => `declare const ${name}: any\n`).join('')
      return [`${page.replaceAll('/', '-')}-line-${line}.mts`, `${code}${declarations}export {}\n`]
    })
}

test('every @example in the TSDoc of the public libraries, and every marked block in the docs, compiles', async () => {
  const project = mkdtempSync(join(tmpdir(), 'ottla-examples-'))
  onTestFinished(() => rmSync(project, { recursive: true, force: true }))
  linkPackages(project)
  for (const name of PACKAGES) {
    const examples = examplesOf(name)
    expect(examples.length, `examples in ${name}`).toBeGreaterThan(0)
    for (const [file, code] of examples) writeFileSync(join(project, file), code)
  }
  for (const [file, code] of pageExamples()) writeFileSync(join(project, file), code)
  const compilerOptions = {
    target: 'ES2025',
    lib: ['ESNext'],
    module: 'NodeNext',
    types: ['node'],
    strict: true,
    skipLibCheck: true,
    noEmit: true,
  }
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions }))

  await buildLibraries()
  const { code, stdout } = await tsc('-p', project)
  expect({ code, errors: stdout.toString() }).toEqual({ code: 0, errors: '' })
})
