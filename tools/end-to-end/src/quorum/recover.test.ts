// @module-tag end-to-end
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { succeeded } from '@ottla/client'
import { ottlaNode, ThreeNodes } from '@ottla/rig'
import { expect, onTestFinished, test, vi } from 'vitest'
import { documented, runOttla } from '../command-line/documented.ts'
import { withClient } from '../load/with-client.ts'

const DIRECTORY_IDS = ['62CVufFbAod23_ZEY5Iqlg', 'FrMrBkD7RSeYx7oHVMT00g', '90IiYherR-Ssn3l5gWQwhw']
const ORDERS = Array.from({ length: 300 }, (_, number) => `order ${number}`)
const patiently = (check: () => Promise<unknown>) => vi.waitFor(check, { timeout: 180_000, interval: 1_000 })

for (const kind of ['static', 'dynamic']) {
  const options = { timeout: 900_000, tags: kind === 'dynamic' ? ['long'] : [] }
  test(
    `the manual recovers every record when two of three nodes in a ${kind} quorum lose their disks`,
    options,
    async () => {
      let clusterId = ''
      const nodes = await ThreeNodes.launch({
        settings: { 'min.insync.replicas': '2' },
        programOf(node) {
          clusterId = node.clusterId
          const voters = [...node.controllerPorts].map(
            ([id, port]) => `${id}@127.0.0.1:${port}:${DIRECTORY_IDS[id - 1]}`,
          )
          return ottlaNode({ ...node, ...(kind === 'dynamic' && { initialControllers: voters.join() }) })
        },
      })
      onTestFinished(() => nodes.dispose())
      const survivor = nodes.node(1)
      const follow = (pattern: RegExp, id = 1, page = 'lost-controllers.md') => {
        const file = join(nodes.node(id).folder, 'server.properties')
        const values = { 'server.properties': file, CLUSTER_ID: clusterId, 'BROKER:9092': survivor.bootstrap }
        return runOttla(documented(page, pattern, values))
      }
      await withClient(survivor.bootstrap, async ({ admin }) =>
        succeeded(await admin.topics.create([{ name: 'orders', partitions: 3, replicationFactor: 3 }])),
      )
      await runOttla(
        ['produce', 'orders', '-k', ' ', '-b', nodes.bootstrap],
        ORDERS.map((order, key) => `${key} ${order}\n`).join(''),
      )
      await survivor.stop()
      await expect(follow(/recover .* --yes/)).rejects.toThrow(/controller [23] is running/)
      for (const id of [2, 3]) await nodes.node(id).kill()
      for (const id of [2, 3]) rmSync(join(nodes.node(id).folder, 'data'), { recursive: true })

      expect(await follow(/recover .* --dry-run/)).toContain('Afterwards')
      if (kind === 'static') await follow(/recover .* --yes/)
      else {
        // The metadata log comes from another directory, as when only a broker has it.
        const [data, copy] = [join(survivor.folder, 'data'), join(survivor.folder, 'copy')]
        cpSync(data, copy, { recursive: true })
        rmSync(join(data, '__cluster_metadata-0'), { recursive: true })
        await expect(follow(/recover .* --yes/)).rejects.toThrow('there is no metadata log')
        await runOttla(['quorum', 'recover', '-c', join(survivor.folder, 'server.properties'), '--from', copy, '--yes'])
      }
      const starting = survivor.start()
      for (const id of [2, 3]) {
        await follow(kind === 'static' ? /^storage format .*properties$/ : /--no-initial-controllers/, id)
        await Promise.all([starting, nodes.node(id).start()])
        if (kind === 'dynamic') await patiently(() => follow(/add-controller/, id))
      }
      await follow(/unclean --yes/, 1, 'lost-records.md')
      await patiently(async () => {
        const lines = await runOttla(['consume', 'orders', '--from-beginning', '-e', '-b', nodes.bootstrap])
        expect(lines.trim().split('\n').sort()).toEqual(ORDERS.toSorted())
      })
      const { voters } = await withClient(survivor.bootstrap, ({ admin }) => admin.quorum.describe())
      expect(voters).toHaveLength(3)
    },
  )
}
