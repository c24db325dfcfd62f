// @module-tag release
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { stripVTControlCharacters } from 'node:util'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { npmInstall } from './published-package.ts'

const TIMEOUT_MS = 1_800_000
const scripts = join(workspaceFolder(), 'tools/workspace/release')
const load = (name: string) => import(pathToFileURL(join(scripts, name)).href)
const packages: { name: string; bin?: unknown }[] = (await load('packages.mjs')).allPackages()
const libraries = packages.filter(({ bin }) => bin === undefined)
const { tarballPath } = await load('tarballs.mjs')
let folder: string
let tarballs: string

async function expectSuccess(program: string, ...args: string[]): Promise<void> {
  const { code, stdout, stderr } = await runProgram(program, args, { cwd: folder, timeoutMs: TIMEOUT_MS })
  expect(code, `${stdout}${stderr}`).toBe(0)
}

const binOf = (tool: string) => join(folder, 'node_modules/.bin', tool)
const tarballOf = (member: object) => join(tarballs, tarballPath(member))

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-linters-'))
  tarballs = process.env.OTTLA_TARBALLS ?? join(folder, 'tarballs')
  if (process.env.OTTLA_TARBALLS === undefined)
    await expectSuccess(process.execPath, join(scripts, 'pack.mjs'), '--no-git', '--out', tarballs)
  await npmInstall(folder, ['--ignore-scripts', 'publint@0.3', '@arethetypeswrong/cli@0.18'])
}, TIMEOUT_MS)

afterAll(() => rmSync(folder, { recursive: true, force: true }))

test.for(packages)('publint has no error or warning for $name', async (member) => {
  const { code, stdout, stderr } = await runProgram(binOf('publint'), [tarballOf(member), '--level=warning'], {
    timeoutMs: TIMEOUT_MS,
  })
  expect(code, `${stdout}${stderr}`).toBe(0)
  // The CLI compiles this script itself, so Node never decides on its module format.
  const harmless = member.name === '@ottla/cli' ? [expect.stringContaining('quick.js is written in CJS')] : []
  expect(stripVTControlCharacters(String(stdout)).match(/^\d+\. .*/gm) ?? []).toEqual(harmless)
})

test.for(libraries)('the types of $name are right in every mode of module resolution', (member) =>
  expectSuccess(binOf('attw'), tarballOf(member), '--no-definitely-typed', '--format=ascii'),
)
