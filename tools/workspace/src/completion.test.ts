// @module-tag tools
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { API } from 'typescript/sync'
import { expect, onTestFinished, test } from 'vitest'

const CALLS = ['connect({ })', 'client.producer({ })', 'client.consumer({ })', 'new KafkaStreams(topology, { })']
const SOURCE = `import { type Client, connect } from '@ottla/client'
import { KafkaStreams, type Topology } from '@ottla/streams'
declare const client: Client, topology: Topology
${CALLS.join('\n')}`

test("an editor offers all options in camelCase before Kafka's dotted names", { timeout: 120_000 }, () => {
  const project = mkdtempSync(join(tmpdir(), 'ottla-completion-'))
  const [config, entry] = [join(project, 'tsconfig.json'), join(project, 'entry.mts')]
  const declarations = (name: string) => [join(workspaceFolder(), 'packages', name, 'dist/index.d.ts')]
  const paths = { '@ottla/client': declarations('client'), '@ottla/streams': declarations('streams') }
  writeFileSync(entry, SOURCE)
  writeFileSync(
    config,
    JSON.stringify({ compilerOptions: { module: 'NodeNext', strict: true, paths }, files: [entry] }),
  )
  const api = new API({ cwd: project })
  onTestFinished(() => {
    api.close()
    rmSync(project, { recursive: true, force: true })
  })
  const { languageService } = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config)!

  for (const call of CALLS) {
    const { entries } = languageService.getCompletionsAtPosition(entry, SOURCE.indexOf(call) + call.indexOf('{') + 1)!
    const ranksOf = (isDotted: boolean) =>
      entries.flatMap(({ name, sortText }) => (name.includes('.') === isDotted ? [sortText!] : [])).sort()
    expect(ranksOf(true).length, call).toBeGreaterThan(5)
    const lastCurrent = ranksOf(false).findLast((rank) => !rank.startsWith('z'))
    expect(ranksOf(true)[0]! > lastCurrent!, call).toBe(true)
  }
})
