import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { defaultPlatform } from '../define/context.ts'
import { discoverPlugins } from './discover-plugins.ts'

const plugin = (name: string) => `{ className: '${name}', config: {}, create() {} }`

test('finds plug-ins in plugin.path and keyword-tagged packages in node_modules, and reports those that fail to load', async () => {
  const folder = temporaryDirectory(onTestFinished)
  const files = {
    'node_modules/@scope/marked/package.json':
      '{"keywords":["ottla-connect-plugin"],"exports":{".":{"types":"./x.d.ts","import":"./x.mjs"}}}',
    'node_modules/@scope/marked/x.mjs': `export const all = [${plugin('Marked')}]`,
    'node_modules/other/package.json': '{}',
    'node_modules/other/index.js': 'throw new Error("must not be loaded")',
    'plugins/broken.mjs': 'throw new Error("broken")',
    'plugins/common/package.json': '{"main":"main.cjs"}',
    'plugins/common/main.cjs': `module.exports = { one: ${plugin('Common')} }`,
    'plugins/file.mjs': `export default ${plugin('File')}`,
    'plugins/old.jar': '',
    'plugins/name.ts': "export const name: string = 'Typed'",
    'plugins/own.test.ts': 'throw new Error("must not be loaded")',
    'plugins/own.ts': `import { defineSink } from '@ottla/connect'
      import { z } from 'zod'
      import { name } from './name.js'
      export default defineSink({ name, settings: { url: z.url().describe('Where to write.') }, start: () => ({ put() {} }) })`,
  }
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  const error = vi.fn()
  const found = await discoverPlugins({
    paths: [join(folder, 'plugins')],
    from: folder,
    logger: { ...defaultPlatform().logger, error },
  })
  expect(found.map(({ className }) => className)).toEqual(['Marked', 'Common', 'File', 'Typed'])
  expect(error.mock.calls.map(([{ reason }]) => reason)).toEqual([
    'Error: broken',
    'Error: a Java plug-in cannot run in this worker',
  ])
})
