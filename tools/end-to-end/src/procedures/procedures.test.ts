import { cpSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { succeeded } from '@ottla/client'
import { freePorts } from '@ottla/rig'
import { afterAll, describe, expect, test, vi } from 'vitest'
import { runOttla } from '../command-line/documented.ts'
import { isInstalled, runTool } from '../deploy/run-tool.ts'
import { DISKS, OperatedCluster, PARTITIONS } from './operated-cluster.ts'

const LOST = 'lost-controllers.md'
const patiently = <T>(check: () => T | Promise<T>) => vi.waitFor(check, { timeout: 120_000, interval: 500 })

describe.each(['static', 'dynamic'])('with a %s quorum, the manual loses no acknowledged record', (kind) => {
  const isDynamic = kind === 'dynamic'
  let cluster: OperatedCluster
  let isReusable = false
  afterAll(() => cluster?.dispose())

  /** Declares a test. The tests share a cluster, which is replaced after a failure. */
  function procedure(title: string, steps: () => Promise<void>, options: { skip?: boolean; topics?: string[] } = {}) {
    test(title, { timeout: 900_000, skip: options.skip ?? false }, async () => {
      try {
        if (!isReusable) {
          await cluster?.dispose()
          cluster = new OperatedCluster(isDynamic)
          await cluster.launch()
          await cluster.startLoad()
          await cluster.checkRecords()
        }
        isReusable = false
        await steps()
        await cluster.checkRecords(options.topics)
        expect((await describeQuorum()).voters).toHaveLength(3)
        isReusable = options.topics === undefined
      } catch (cause) {
        const outputs = [...cluster.nodes.values()].map(({ name, output }) => `${name}:\n${output}`)
        throw new Error([cause, ...outputs].join('\n'), { cause })
      }
    })
  }

  const describeQuorum = () => patiently(() => cluster.ask(({ admin }) => admin.quorum.describe()))
  const untilLogged = (id: number, words: string) => patiently(() => expect(cluster.node(id).output).toContain(words))
  const copy = (from: string, to: string) => cpSync(from, to, { recursive: true })
  const formatNewDisk = (id: number) => cluster.follow('disk-failure.md', /^storage format/, id)
  const formatController = (id: number) =>
    cluster.follow(LOST, isDynamic ? /--no-initial-controllers/ : /^storage format .*properties$/, id)

  async function whileStopped(id: number, work: () => unknown): Promise<void> {
    await cluster.node(id).stop()
    await work()
    await cluster.node(id).start()
    await cluster.untilInSync()
  }

  function setLogDirs(id: number, disks: readonly string[]): void {
    const line = `log.dirs=${disks.map((disk) => cluster.pathOf(id, disk))}`
    const file = cluster.pathOf(id, 'server.properties')
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^log\.dirs=.*/m, line))
  }

  async function bringBack(id: number): Promise<void> {
    await formatController(id)
    await cluster.node(id).start()
    if (isDynamic) await patiently(() => cluster.follow(LOST, /add-controller/, id))
  }

  async function replaceActiveController(lostDisks: readonly string[]): Promise<void> {
    const { leaderId: id, voters } = await describeQuorum()
    await cluster.node(id).kill()
    cluster.remove(id, lostDisks)
    await patiently(() => cluster.follow(LOST, /^quorum describe/))
    const values = { 1: `${id}`, DIRECTORY_ID: voters.find((voter) => voter.id === id)!.directoryId }
    if (isDynamic) await patiently(() => cluster.follow(LOST, /remove-controller/, id, values))
    await bringBack(id)
  }

  async function restartQuorum(): Promise<void> {
    await Promise.all([cluster.node(1).start(), bringBack(2)])
    await bringBack(3)
  }

  async function addFilledBroker(): Promise<void> {
    await cluster.addBroker(4)
    await cluster.follow('partitions.md', /reassign --execute/)
    await patiently(async () => expect(await cluster.ask(({ admin }) => admin.partitions.moves())).toEqual([]))
    await cluster.follow('partitions.md', /reassign --verify/)
    expect(await countReplicas(4)).toBeGreaterThan(0)
  }

  async function countReplicas(id: number): Promise<number> {
    const topics = await cluster.ask(({ admin }) => admin.topics.list())
    return topics.flatMap(({ partitions }) => partitions.filter(({ replicas }) => replicas.includes(id))).length
  }

  const decommission = () => runOttla([...cluster.commandOf('balancer.md', /^cluster decommission/), '--yes'])

  procedure('in a rolling restart', async () => {
    for (const id of [1, 2, 3]) await whileStopped(id, () => undefined)
    expect(await cluster.follow('upgrade.md', /^topics describe/)).toContain('payments')
  })

  procedure('when a disk fails and comes back', async () => {
    const [disk, away] = [cluster.pathOf(1, 'disk-a'), cluster.pathOf(1, 'unmounted')]
    renameSync(disk, away)
    await untilLogged(1, 'log directory is offline')
    await whileStopped(1, () => renameSync(away, disk))
  })

  procedure('when a disk is replaced', () =>
    whileStopped(2, () => {
      cluster.remove(2, ['disk-a'])
      return formatNewDisk(2)
    }),
  )

  procedure('when a disk is given up, and another is added later', async () => {
    await whileStopped(3, () => setLogDirs(3, ['disk-a']))
    cluster.remove(3, ['disk-b'])
    setLogDirs(3, ['disk-a', 'disk-b'])
    await whileStopped(3, () => formatNewDisk(3))
  })

  procedure("when a broker's copies of partitions are removed after a long downtime", () =>
    whileStopped(1, () =>
      cluster.remove(
        1,
        DISKS.flatMap((disk) => PARTITIONS.map((number) => `${disk}/payments-${number}`)),
      ),
    ),
  )

  procedure('when a backup is verified, started beside its original, and restored', async () => {
    const backups = DISKS.map((disk) => join(cluster.folder, 'backup', disk))
    await whileStopped(2, () => copy(cluster.pathOf(2), join(cluster.folder, 'backup')))
    const verify = cluster
      .commandOf('backup.md', /^backup verify/)
      .flatMap((arg) => (arg === '/backup/copy' ? backups : arg))
    expect(await runOttla(verify)).toContain('payments')
    const [port, controllerPort] = await freePorts(2)
    const overrides = [
      `metadata.log.dir=${backups[0]}`,
      `log.dirs=${backups.slice(1)}`,
      `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    ].flatMap((setting) => ['--override', setting])
    const twin = runOttla(['broker', 'start', cluster.pathOf(2, 'server.properties'), ...overrides])
    await expect(twin).rejects.toThrow('node 2 of this cluster is already running')
    await whileStopped(2, () => {
      cluster.remove(2, DISKS)
      copy(join(cluster.folder, 'backup'), cluster.pathOf(2))
    })
  })

  procedure(
    "when the active controller's disks are full (needs prlimit)",
    async () => {
      const { leaderId } = await describeQuorum()
      // Unlike a small file system, a limit on the size of files needs no privileges. The broker treats both alike.
      const limit = (size: string) => runTool('prlimit', [`--pid=${cluster.node(leaderId).pid}`, `--fsize=${size}:`])
      await limit('0')
      await patiently(async () => {
        const { brokers } = await cluster.ask(({ admin }) => admin.cluster.describe())
        expect(brokers.map(({ id }) => id)).not.toContain(leaderId)
      })
      await limit('unlimited')
    },
    { skip: !isInstalled('prlimit') },
  )

  procedure('when a damaged metadata log is moved away', () =>
    whileStopped(3, () => cluster.remove(3, ['metadata/__cluster_metadata-0'])),
  )

  procedure('when a metadata disk is replaced', () => replaceActiveController(['metadata']))

  procedure('when a dead node is replaced', () => replaceActiveController(DISKS))

  procedure('when two nodes lose all their disks', async () => {
    await Promise.all([2, 3].map((id) => cluster.node(id).kill()))
    for (const id of [2, 3]) cluster.remove(id, DISKS)
    await cluster.node(1).stop()
    await cluster.follow(LOST, /recover .* --yes/)
    await restartQuorum()
    await cluster.follow('lost-records.md', /unclean --yes/)
  })

  procedure('when all controllers lose their metadata, and a broker is decommissioned afterwards', async () => {
    await addFilledBroker()
    await Promise.all([1, 2, 3, 4].map((id) => cluster.node(id).kill()))
    for (const id of [1, 2, 3]) cluster.remove(id, ['metadata'])
    await formatController(1)
    await cluster.follow(LOST, /recover .* --from/, 1, { COPY: cluster.pathOf(4, 'metadata') })
    await restartQuorum()
    await cluster.node(4).start()
    await cluster.checkRecords()
    const drained = patiently(async () => expect(await countReplicas(4)).toBe(0))
    await Promise.all([decommission(), drained.then(() => cluster.node(4).stop())])
  })

  procedure('when a dead broker is decommissioned', async () => {
    await addFilledBroker()
    await cluster.node(4).kill()
    await decommission()
    await patiently(async () => expect(await countReplicas(4)).toBe(0))
  })

  procedure('when an unclean election sets records aside, and they are written back', async () => {
    const topic = { name: 'orders', assignment: [[1, 2]], configs: { 'min.insync.replicas': '1' } }
    await cluster.ask(async ({ admin }) => succeeded(await admin.topics.create([topic])))
    const write = (value: string) => cluster.ask((client) => client.produce('orders', [{ value }]))
    await write('on both')
    await cluster.node(2).stop()
    await write('only on 1')
    await cluster.node(1).stop()
    await cluster.node(2).start()
    await cluster.follow('lost-records.md', /unclean --yes/)
    await cluster.node(1).start()
    await cluster.untilInSync()
    const DATA = DISKS.map((disk) => cluster.pathOf(1, disk)).find((path) => readdirSync(path).includes('orders-0'))!
    const [ID] = /orders-0\.\S+/.exec(await cluster.follow('lost-records.md', /^storage truncated/, 1, { DATA }))!
    const lost = await cluster.follow('lost-records.md', /--export/, 1, { DATA, ID })
    await runOttla(cluster.commandOf('lost-records.md', /^produce/), lost)
    expect(await runOttla(['consume', 'orders', '--from-beginning', '-e', '-b', cluster.bootstrap])).toBe(
      'on both\nonly on 1\n',
    )
  })

  procedure(
    'of a tiered topic when the cluster is restored from its store',
    async () => {
      const offsets = [{ topic: 'clicks', partition: 0, offset: 1 }]
      await cluster.ask(({ admin }) => admin.groups.commit('billing', offsets))
      await cluster.stopLoad()
      const snapshots = join(cluster.folder, 'cold/ottla-clusters')
      await patiently(async () => {
        const read = (part: string) => readFileSync(join(snapshots, readdirSync(snapshots)[0]!, part), 'utf8')
        expect(read('metadata') + read('offsets-0') + read('offsets-1')).toMatch(/"offsetsPartitions":2.*billing/s)
        const status = await runOttla(['tiered', 'status', '-o', 'json', '-b', cluster.bootstrap])
        expect(JSON.parse(status)).toMatchObject([{ localBytes: 0 }])
      })
      await cluster.launch()
      for (const flag of [/--dry-run/, /--take-over/]) await cluster.follow('restore-cluster.md', flag)
      expect(await cluster.ask(({ admin }) => admin.groups.committed('billing'))).toMatchObject(offsets)
    },
    { topics: ['clicks'] },
  )
})
