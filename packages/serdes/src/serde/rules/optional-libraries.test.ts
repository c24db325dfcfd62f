import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { build } from 'esbuild'
import { expect, it, onTestFinished } from 'vitest'

const PROGRAM = `
  import { RuleList } from './rule-list.ts'
  import { RuleRuntime } from './rule-runtime.ts'
  for (const type of ['CEL', 'JSONATA']) {
    const rule = { name: 'check', type, mode: 'WRITE', kind: 'TRANSFORM', expr: '1', onFailure: 'NONE' }
    const place = { schema: { ruleSet: { domainRules: [rule] } }, mode: 'WRITE', subject: 'orders-value', values: {} }
    const rules = RuleList.of('domainRules', place, new RuleRuntime(undefined, {}))
    await rules.run({}, { headers: [] }).catch((error) => console.log(error.isTransient, error.message))
  }`

/** The optional peer dependencies, which are left out of the bundle. A static import of one would crash at startup. */
const peers = ['@bufbuild/cel', '@noble/ciphers', 'jsonata']

it('bundles without the optional libraries, and names the one that a rule needs', async () => {
  const folder = temporaryDirectory(onTestFinished)
  const outfile = join(folder, 'program.mjs')
  await build({
    stdin: { contents: PROGRAM, resolveDir: import.meta.dirname },
    banner: {
      js: "import { createRequire as makeRequire } from 'node:module'; const require = makeRequire(import.meta.url)",
    },
    external: peers,
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['source'],
    outfile,
  })
  const { stdout, stderr } = spawnSync(process.execPath, [outfile], { encoding: 'utf8' })
  expect([stderr, ...stdout.trim().split('\n')]).toEqual([
    '',
    expect.stringMatching(/^true CEL rules need .* npm install @bufbuild\/cel$/),
    expect.stringMatching(/^true JSONata rules need .* npm install jsonata$/),
  ])
})
