// @module-tag release
import { copyFileSync, cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BrokerProcess, freePort, ottla, runProgram, workspaceFolder } from '@ottla/rig'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { npmInstall } from './published-package.ts'

const TIMEOUT_MS = 900_000
const root = workspaceFolder()
let folder: string
let tarballs: string

/** Each project gets its tarballs, runs a program that prints `output`, and has the types of a file checked. */
const projects = [
  { names: ['client'], program: 'use.cjs', output: 'none gzip snappy lz4 zstd', types: 'program.ts' },
  { names: ['kafkajs'], program: 'use-kafkajs.cjs', output: 'hello true', types: 'kafkajs.ts' },
  { names: ['testing'], program: 'use-testing.cjs', output: 'done', types: 'testing.ts' },
  { names: ['client', 'kafkajs', 'testing'], program: 'use-together.cjs', output: 'done', types: 'together.ts' },
  {
    names: ['client', 'serdes', 'streams', 'testing'],
    program: 'use-streams.cjs',
    output: 'done',
    types: 'streams.ts',
  },
]

async function run(cwd: string, [program, ...args]: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const options = { cwd, env: { ...process.env, ...env }, timeoutMs: TIMEOUT_MS }
  const { code, stdout, stderr } = await runProgram(program!, args, options)
  expect(code, `${program} ${args.join(' ')}\n${stdout}${stderr}`).toBe(0)
  return String(stdout).trim()
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-standalone-test-'))
  tarballs = join(process.env.OTTLA_TARBALLS ?? folder, 'standalone')
  const pack = [process.execPath, 'tools/workspace/release/pack.mjs', '--no-git', '--out', folder]
  const packages = projects.flatMap(({ names }) => names.map((name) => `@ottla/${name}`))
  if (process.env.OTTLA_TARBALLS === undefined)
    await run(root, [...pack, ...packages], { npm_config_ignore_scripts: 'true' })
  await npmInstall(folder, ['typescript@5.9', '@types/node@26'])
}, TIMEOUT_MS)

afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe.for([
  { ignoresScripts: false, typescript: 'TypeScript 5' },
  { ignoresScripts: true, typescript: "the workspace's TypeScript" },
])('with ignore-scripts=$ignoresScripts', { timeout: TIMEOUT_MS }, ({ ignoresScripts, typescript }) => {
  let broker: BrokerProcess
  let env: NodeJS.ProcessEnv

  beforeAll(async () => {
    broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
    env = {
      BOOTSTRAP_SERVER: broker.bootstrap,
      // Any request for a package of Ottla fails, even if the registry has it.
      'npm_config_@ottla:registry': `http://127.0.0.1:${await freePort()}/`,
      npm_config_prefer_offline: 'true',
      npm_config_audit: 'false',
    }
  }, TIMEOUT_MS)

  afterAll(() => broker?.dispose())

  describe.for(projects)('$names', ({ names, program, output, types }) => {
    let project: string

    test('installs and runs', async () => {
      project = mkdtempSync(join(folder, 'project-'))
      writeFileSync(join(project, 'package.json'), '{}')
      writeFileSync(join(project, '.npmrc'), `ignore-scripts=${ignoresScripts}\n`)
      for (const set of ['published-library', 'standalone'])
        cpSync(join(root, 'tools/workspace/testdata', set), project, { recursive: true })
      for (const name of names) {
        const file = readdirSync(tarballs).find((one) => one.startsWith(`ottla-${name}-`))!
        await run(project, ['npm', 'install', join(tarballs, file)], env)
      }
      expect(await run(project, ['node', program], env)).toBe(output)

      if (names.length > 1) await run(project, ['npm', 'ci'], env)
      await run(project, ['npm', 'ls', '--all'], env)
      // This flag makes Node load the CommonJS builds, as jest does. The KafkaJS program also imports ES modules.
      if (program !== 'use-kafkajs.cjs')
        expect(await run(project, ['node', '--no-experimental-require-module', program], env)).toBe(output)
    })

    test(`has types for ${typescript}`, async () => {
      const files = ['types.mts', 'types.cts']
      for (const file of files) copyFileSync(join(project, types), join(project, file))
      const flags = '--noEmit --strict --module nodenext --target es2022 --lib esnext --types node'.split(' ')
      await run(
        project,
        [join(typescript === 'TypeScript 5' ? folder : root, 'node_modules/.bin/tsc'), ...flags, ...files],
        env,
      )
    })
  })
})
