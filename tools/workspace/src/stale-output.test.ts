// @module-tag tools
import { execFileSync } from 'node:child_process'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { expect, it, onTestFinished } from 'vitest'
import { discardStaleOutput } from '../stale-output.mjs'

function createPackage() {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-stale-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const at = (path: string) => join(folder, path)
  const config = { extends: join(workspaceFolder(), 'tsconfig.package.json'), compilerOptions: { types: [] } }
  mkdirSync(at('src'))
  writeFileSync(at('package.json'), '{ "type": "module" }')
  writeFileSync(at('tsconfig.json'), JSON.stringify(config))
  writeFileSync(at('src/limit.ts'), 'export const limit = 1\n')
  const build = () => {
    discardStaleOutput(folder, 0)
    execFileSync(join(workspaceFolder(), 'node_modules/.bin/tsc'), ['-b', folder])
  }
  build()
  return { folder, at, build }
}

it('removes the output of a renamed source, and keeps a bundle', () => {
  const { at, build } = createPackage()
  writeFileSync(at('dist/bundle.js'), '')
  renameSync(at('src/limit.ts'), at('src/limits.ts'))
  build()
  expect(readdirSync(at('dist')).filter((name) => name.endsWith('.js'))).toEqual(['bundle.js', 'limits.js'])
})

it('lets tsc compile a source that an older file has replaced', () => {
  const { at, build } = createPackage()
  writeFileSync(at('backup'), 'export const limit = 2\n')
  utimesSync(at('backup'), new Date('2020-01-01'), new Date('2020-01-01'))
  renameSync(at('backup'), at('src/limit.ts'))
  build()
  expect(readFileSync(at('dist/limit.js'), 'utf8')).toContain('limit = 2')
})

it('lets tsc compile a source that was saved after tsc had read it', () => {
  const { at, build } = createPackage()
  writeFileSync(at('src/limit.ts'), 'export const limit = 2\n')
  writeFileSync(at('dist/.tsbuildinfo'), readFileSync(at('dist/.tsbuildinfo')))
  build()
  expect(readFileSync(at('dist/limit.js'), 'utf8')).toContain('limit = 2')
})

it('keeps a build that is current', () => {
  const { folder, at } = createPackage()
  discardStaleOutput(folder, Date.now())
  expect(readdirSync(at('dist'))).toEqual(['.tsbuildinfo', 'limit.d.ts', 'limit.js', 'limit.js.map'])
})
