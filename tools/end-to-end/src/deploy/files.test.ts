// @module-tag end-to-end
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { expect, test } from 'vitest'
import { hasCompose, readComposeFile } from './compose.ts'
import { TARGETS } from './image.ts'
import { isInstalled } from './run-tool.ts'

const root = workspaceFolder()
const dockerfile = readFileSync(join(root, 'deploy/Dockerfile'), 'utf8')
const units = readdirSync(join(root, 'deploy/systemd')).map((name) => join(root, 'deploy/systemd', name))

test("the Dockerfile and the systemd units run every app's command", () => {
  const unitTexts = units.map((unit) => readFileSync(unit, 'utf8')).join('')
  for (const app of readdirSync(join(root, 'apps'))) {
    const [command] = Object.keys(JSON.parse(readFileSync(join(root, 'apps', app, 'package.json'), 'utf8')).bin)
    expect(unitTexts).toContain(`ExecStart=/usr/bin/env ${command} `)
    if (app !== 'cli') expect(dockerfile).toContain(`CMD ["${command}"]`)
  }
  for (const target of TARGETS) expect(dockerfile).toMatch(new RegExp(`^FROM \\S+ AS ${target}$`, 'm'))
})

test('confluent-hub fails, and says what to do instead', async () => {
  const result = await runProgram('sh', [join(root, 'deploy/image/confluent-hub'), 'install', 'acme/sink:latest'])
  expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('keep the Java image') })
})

test.skipIf(!isInstalled('systemd-analyze'))('the systemd units are valid (needs systemd-analyze)', async () => {
  const { code, stderr } = await runProgram('systemd-analyze', ['verify', ...units])
  // An unknown directive causes only a warning, so check stderr as well as the exit code.
  expect({ code, warnings: stderr.split('\n').filter((line) => line.includes('ottla')) }).toEqual({
    code: 0,
    warnings: [],
  })
})

test.skipIf(!hasCompose()).each(['single-node', 'cluster'])(
  '%s.yaml is valid, and builds each image that it uses (needs docker-compose 2 or later)',
  async (name) => {
    const services = Object.values(await readComposeFile(name))
    const built = services.flatMap(({ build }) => build?.target ?? [])
    expect(TARGETS).toEqual(expect.arrayContaining(built))
    expect(new Set(services.map(({ image }) => image))).toEqual(new Set(built.map((target) => `ottla/${target}`)))
  },
)
