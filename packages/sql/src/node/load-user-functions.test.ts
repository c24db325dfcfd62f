import { mkdirSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, onTestFinished, test } from 'vitest'
import { loadUserFunctions } from './load-user-functions.ts'

function createFiles(files: Record<string, string>): string {
  const directory = temporaryDirectory(onTestFinished)
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), text)
  }
  return directory
}

test('loads each function once, follows imports, and skips files that are not modules', async () => {
  const directory = createFiles({
    'a.ts': "export { shared } from './lib'; export const nothing = null",
    'b.ts':
      "export { shared } from './lib/index'; export default { inner: { kind: 'table', name: require('./name.json') } }",
    'c.cjs': "module.exports = { kind: 'aggregate', name: 'C' }",
    'lib/index.ts':
      "import { basename } from 'path'; export const shared = { kind: 'scalar', name: basename(__dirname) }",
    'name.json': '"B"',
    'lib/path.ts': '(',
    '.hidden.ts': '(',
    'a.test.ts': '(',
    'a.d.ts': '(',
    'notes.txt': '(',
  })
  const functions = await loadUserFunctions([directory, join(directory, 'b.ts')])
  expect(functions.map(({ name, path }) => `${name} ${basename(path!)}`)).toEqual(['lib a.ts', 'B b.ts', 'C c.cjs'])
})

test.each([
  ['f.jar', 'f.jar', 'a Java function cannot run in this server'],
  ['bad', 'bad/a.ts', 'broken'],
  ['empty', 'empty', 'it exports no scalar, aggregate or table function'],
])('the error for %s has the absolute path of %s', async (path, file, problem) => {
  const directory = createFiles({ 'bad/a.ts': "throw new Error('broken')", 'empty/a.ts': '' })
  await expect(loadUserFunctions([relative('.', join(directory, path))])).rejects.toMatchObject({
    message: `The SQL functions in ${join(directory, file)} cannot be loaded: ${problem}`,
    cause: { message: problem },
  })
})
