// @module-tag slow
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

/** From its registration on, `import()` loads a second copy of each module of the workspace. */
const HOOK = `export async function resolve(specifier, context, next) {
  const found = await next(specifier, context)
  return /^file:(?!.*node_modules).*\\.js$/.test(found.url) ? { ...found, url: found.url + '?copy' } : found
}`

const PROGRAM = `import { register } from 'node:module'
import { defineSink } from '@ottla/connect'
import { checkSink } from '@ottla/connect/testing'
register('data:text/javascript,' + encodeURIComponent(${JSON.stringify(HOOK)}))
const ids = []
const put = (records) => void ids.push(...records.map(({ value }) => value.id))
const { problems } = await checkSink(defineSink({ name: 'S', settings: {}, start: () => ({ put }) }), {
  skip: ['redelivery', 'rebalance', 'retry', 'tombstones', 'schema change', 'crash'],
  timeoutMs: 60_000,
  prepare: () => ({ properties: {}, written: () => ids }),
})
console.log(JSON.stringify(problems))`

test('a check runs if import() loads other copies of the modules, as under tsx with CommonJS', {
  timeout: 180_000,
}, async () => {
  const cwd = fileURLToPath(new URL('.', import.meta.url))
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', PROGRAM], { cwd })
  expect(stdout.trim()).toBe('[]')
})
