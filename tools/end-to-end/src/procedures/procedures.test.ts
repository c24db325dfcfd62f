// @module-tag end-to-end
import { appendFileSync, cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { succeeded } from '@ottla/client'
import { freePorts, workspaceFolder } from '@ottla/rig'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { runOttla } from '../command-line/documented.ts'
import { OttlaCommand } from '../command-line/ottla-command.ts'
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
  function procedure(
    title: string,
    steps: () => Promise<void>,
    options: { isInCi?: boolean; skip?: boolean; topics?: string[]; voters?: number } = {},
  ) {
    const tags = options.isInCi && !isDynamic ? [] : ['long']
    test(title, { tags, timeout: 900_000, skip: options.skip ?? false }, async () => {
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
        expect((await describeQuorum()).voters).toHaveLength(options.voters ?? 3)
        isReusable = options.topics === undefined
      } catch (cause) {
        const outputs = [...cluster.nodes.values()].map(({ name, output }) => `${name}:\n${output}`)
        throw new Error([cause, ...outputs].join('\n'), { cause })
      }
    })
  }

  const procedureInCi = (title: string, steps: () => Promise<void>) => procedure(title, steps, { isInCi: true })

  const describeQuorum = () => patiently(() => cluster.ask(({ admin }) => admin.quorum.describe()))
  const untilLogged = (id: number, words: string) => patiently(() => expect(cluster.node(id).output).toContain(words))
  const copy = (from: string, to: string) => cpSync(from, to, { recursive: true })
  const formatNewDisk = (id: number) => cluster.follow('disks.md', /^storage format .*properties$/, id)
  const formatController = (id: number) =>
    cluster.follow(LOST, isDynamic ? /--no-initial-controllers/ : /^storage format .*properties$/, id)

  async function whileStopped(id: number, work: () => unknown): Promise<void> {
    await cluster.node(id).stop()
    await work()
    await cluster.node(id).start()
    await cluster.untilInSync()
  }

  function editSetting(id: number, name: string, edit: (value: string) => string): void {
    const file = cluster.pathOf(id, 'server.properties')
    writeFileSync(file, readFileSync(file, 'utf8').replace(new RegExp(`(?<=^${name}=).*`, 'm'), edit))
  }

  const setLogDirs = (id: number, disks: readonly string[]) =>
    editSetting(id, 'log.dirs', () => disks.map((disk) => cluster.pathOf(id, disk)).join())

  function findFiles(id: number, pattern: RegExp): string[] {
    const paths = readdirSync(cluster.pathOf(id), { recursive: true }).map((name) => cluster.pathOf(id, `${name}`))
    expect(paths).toContainEqual(expect.stringMatching(pattern))
    return paths.filter((path) => pattern.test(path))
  }

  async function whileAllStopped(work: (id: number) => void): Promise<void> {
    await Promise.all([1, 2, 3].map((id) => cluster.node(id).kill()))
    for (const id of [1, 2, 3]) work(id)
    await Promise.all([1, 2, 3].map((id) => cluster.node(id).start()))
    await cluster.untilInSync()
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

  const decommission = (id = 4) =>
    runOttla([...cluster.commandOf('balancer.md', /^cluster decommission/, id, { 4: `${id}` }), '--yes'])

  procedureInCi('in a rolling restart', async () => {
    for (const id of [1, 2, 3]) await whileStopped(id, () => undefined)
    expect(await cluster.follow('../upgrade/README.md', /^topics describe/)).toContain('payments')
  })

  procedureInCi('when a disk fails and comes back', async () => {
    const [disk, away] = [cluster.pathOf(1, 'disk-a'), cluster.pathOf(1, 'unmounted')]
    renameSync(disk, away)
    await untilLogged(1, 'log directory is offline')
    await whileStopped(1, () => renameSync(away, disk))
  })

  procedureInCi('when a disk is replaced', () =>
    whileStopped(2, () => {
      cluster.remove(2, ['disk-a'])
      return formatNewDisk(2)
    }),
  )

  procedureInCi('when a disk is given up, and another is added later', async () => {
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

  procedure('when all nodes are restored from backups', async () => {
    const backupOf = (id: number) => join(cluster.folder, `backup-${id}`)
    const offsetsAt = (offset: number) => [{ topic: 'payments', partition: 0, offset }]
    await cluster.ask(({ admin }) => admin.groups.commit('audit', offsetsAt(1)))
    // A restore gives up the records that are acknowledged after the backup.
    await cluster.stopLoad()
    await whileAllStopped((id) => copy(cluster.pathOf(id), backupOf(id)))
    await patiently(() => cluster.ask(({ admin }) => admin.groups.commit('audit', offsetsAt(2))))
    await cluster.ask((client) => client.produce('payments', [{ value: 'after the backup' }]))
    await runOttla(['backup', 'verify', ...[1, 2, 3].flatMap((id) => DISKS.map((disk) => join(backupOf(id), disk)))])
    await whileAllStopped((id) => {
      cluster.remove(id, DISKS)
      copy(backupOf(id), cluster.pathOf(id))
    })
    expect(await patiently(() => cluster.ask(({ admin }) => admin.groups.committed('audit')))).toMatchObject(
      offsetsAt(1),
    )
    cluster.resumeLoad()
  })

  procedure('when a topic is exported and written back', async () => {
    await cluster.ask(({ admin }) => admin.createTopic({ name: 'copy', partitions: PARTITIONS.length }))
    const read = (orders: string) => cluster.follow('backup.md', /^consume/, 1, { orders })
    const exported = await read('payments')
    await runOttla(cluster.commandOf('backup.md', /^produce/, 1, { orders: 'copy' }), exported)
    const contentOf = (lines: string) => lines.match(/"timestampMs".*/g)!.sort()
    expect(contentOf(await read('copy'))).toEqual(contentOf(exported))
    await cluster.ask(({ admin }) => admin.deleteTopics(['copy']))
  })

  procedure('when the small files of a log directory are repaired', async () => {
    await cluster.ask(async (client) => {
      succeeded(await client.admin.topics.create([{ name: 'ledger', assignment: [[1]] }]))
      const producer = client.producer({ transactionalId: 'ledger' })
      for (const value of ['abort', 'commit'] as const) {
        await producer.begin()
        await producer.send('ledger', [{ value }])
        await producer[value]()
      }
      await producer.close()
    })
    const consume = 'consume ledger --from-beginning --max 1 --isolation read-committed -b'.split(' ')
    const repair = async (damage: () => void) => {
      await whileStopped(1, damage)
      await cluster.follow('partitions.md', /^partitions elect/)
      await cluster.checkRecords()
      expect(await runOttla([...consume, cluster.bootstrap])).toBe('commit\n')
    }
    await repair(() => {
      for (const path of findFiles(1, /\.txnindex$/)) for (const one of [path, path.replace('.txn', '.')]) rmSync(one)
      writeFileSync(cluster.pathOf(1, 'disk-b/meta.properties'), '')
    })
    await repair(() => {
      const small =
        /(index|\.snapshot|-checkpoint|partition\.metadata|quorum-state|cleanshutdown|bootstrap\.checkpoint)$/
      for (const path of findFiles(1, small)) writeFileSync(path, '')
    })
    const [, voterId] = /^1\s+(\S+)/m.exec(await cluster.follow('disks.md', /^quorum describe/))!
    await repair(() => {
      const page = readFileSync(join(workspaceFolder(), 'docs/broker/disks.md'), 'utf8')
      const [lines] = /^version=1\n[^`]*cluster\.id=/m.exec(page)!
      for (const path of findFiles(1, /meta\.properties$/)) writeFileSync(path, `${lines}${cluster.clusterId}\n`)
      if (isDynamic) appendFileSync(cluster.pathOf(1, 'metadata/meta.properties'), `directory.id=${voterId}\n`)
    })
    await cluster.ask(({ admin }) => admin.deleteTopics(['ledger']))
    expect((await describeQuorum()).observers).toEqual([])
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
    'when a node with both roles is decommissioned',
    async () => {
      await cluster.addBroker(4)
      const stopWhenDrained = async () => {
        await patiently(async () => expect(await countReplicas(3)).toBe(0))
        const DIRECTORY_ID = (await describeQuorum()).voters.find(({ id }) => id === 3)!.directoryId
        if (isDynamic) await cluster.follow('balancer.md', /remove-controller/, 3, { 4: '3', DIRECTORY_ID })
        await cluster.node(3).stop()
      }
      await Promise.all([decommission(3), stopWhenDrained()])
      if (isDynamic) return
      editSetting(3, 'process.roles', () => 'controller')
      editSetting(3, 'listeners', (listeners) => listeners.split(',')[1]!)
      const controller = new OttlaCommand('broker', 'start', cluster.pathOf(3, 'server.properties'))
      onTestFinished(() => controller.signal('SIGKILL'))
      const { highWatermark } = await describeQuorum()
      await patiently(async () => {
        const { voters } = await describeQuorum()
        expect(voters.filter(({ logEndOffset }) => logEndOffset > highWatermark)).toHaveLength(3)
      })
    },
    { voters: isDynamic ? 2 : 3 },
  )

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
      const values = { orders: 'clicks', 's3://bucket/prefix': join(cluster.folder, 'cold') }
      await cluster.follow('tiered-storage.md', /^tiered restore .*--take-over/, 1, values)
      await cluster.checkRecords(['clicks'])
      for (const flag of [/--dry-run/, /--take-over/]) await cluster.follow('restore-cluster.md', flag)
      expect(await cluster.ask(({ admin }) => admin.groups.committed('billing'))).toMatchObject(offsets)
    },
    { topics: ['clicks'] },
  )
})
