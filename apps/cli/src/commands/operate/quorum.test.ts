import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { runOttlaOrThrow } from '../../testing/run-ottla.ts'

let disk: DiskBroker
let folder: string
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-quorum-'))
  disk = await startDiskBroker()
})
afterAll(async () => {
  await disk.stop()
  rmSync(folder, { recursive: true, force: true })
})

async function run(...args: string[]): Promise<string> {
  return (await runOttlaOrThrow('quorum', ...args)).out
}

/** Formats a controller's log directory and returns the path of its settings file. */
async function formattedController(): Promise<string> {
  const file = join(folder, 'controller.properties')
  const settings = [
    'process.roles=controller',
    'node.id=7',
    'controller.listener.names=CONTROLLER',
    'listeners=CONTROLLER://127.0.0.1:9393',
    'controller.quorum.bootstrap.servers=127.0.0.1:9093',
    `log.dirs=${join(folder, 'data')}`,
  ]
  writeFileSync(file, settings.join('\n'))
  await runOttlaOrThrow('storage', 'format', '-t', 'T3R0bGEtZ29sZGVuLWRhdA', '-c', file, '--no-initial-controllers')
  return file
}

describe('ottla quorum', () => {
  it('describes the quorum, with the connection flags before or after the subcommand', async () => {
    const status = await run('describe', '--status', '-b', disk.bootstrap)
    expect(status).toMatch(/^ClusterId: +\S{22}\nLeaderId: +1\n/)
    expect(status).toMatch(/CurrentVoters: +\[\{"id": 1, "endpoints": \["CONTROLLER:\/\/127.0.0.1:\d+"\]\}\]\n/)
    expect(await run('--bootstrap-server', disk.bootstrap, 'describe', '--replication')).toMatch(/\tLeader\t\n$/)
    const rows = JSON.parse(await run('describe', '--replication', '-o', 'json', '-b', disk.bootstrap))
    expect(rows).toMatchObject([{ nodeId: 1, lag: 0, status: 'Leader' }])
    const controller = /CONTROLLER:\/\/([^"]+)/.exec(status)![1]!
    expect(await run('--bootstrap-controller', controller, 'describe')).toContain('LeaderId:               1\n')
  })

  it('rejects invalid flag combinations', async () => {
    const rejected = (...args: string[]) => expect(run(...args, '-b', disk.bootstrap)).rejects
    await rejected('describe', '--status', '--replication').toThrow('Only one of --status or --replication')
    await rejected('describe', '--human-readable').toThrow('only supported along with --replication')
    await rejected('add-controller').toThrow('You must supply the configuration file of the controller')
    await rejected('remove-controller', '-i', '9', '-d', 'nonsense').toThrow('is not an id of 22 characters')
  })

  it('adds and removes voters only if kraft.version allows it', async () => {
    const file = await formattedController()
    const added = await run('--command-config', file, '-b', disk.bootstrap, 'add-controller', '--dry-run')
    expect(added).toMatch(
      /^DRY RUN of adding controller 7 with directory id \S{22} and endpoints: CONTROLLER:\/\/127.0.0.1:9393\n$/,
    )
    const why = 'the voters are fixed by the settings as long as kraft.version is 0'
    await expect(run('add-controller', '--config', file, '-b', disk.bootstrap)).rejects.toThrow(why)
    const asked = ['remove-controller', '-i', '9', '-d', 'AAAAAAAAAAAAAAAAAAAAAQ']
    expect(await run(...asked, '--dry-run')).toBe(
      'DRY RUN of removing  KRaft controller 9 with directory id AAAAAAAAAAAAAAAAAAAAAQ\n',
    )
    await expect(run(...asked, '-b', disk.bootstrap)).rejects.toThrow(why)
  })
})
