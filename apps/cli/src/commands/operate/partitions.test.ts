// @module-tag slow
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { main } from '../../main.ts'

let first: DiskBroker
let second: DiskBroker
let client: Client
let folder: string
const RECORD_BYTES = 100_000
/** A timeout that is long enough that only a hanging test reaches it. */
const WAIT_MS = 120_000

/** Starts two brokers. The first is also the controller and has all partitions of `orders`. */
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-partitions-'))
  const controller = `127.0.0.1:${await freePort()}`
  first = await startDiskBroker({ settings: { listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://${controller}` } })
  second = await startDiskBroker({
    clusterId: first.broker.clusterId,
    settings: {
      'process.roles': 'broker',
      'node.id': '2',
      listeners: 'PLAINTEXT://127.0.0.1:0',
      'controller.quorum.bootstrap.servers': controller,
    },
  })
  client = await connect({ bootstrapServers: first.bootstrap })
  await client.admin.topics.create([{ name: 'orders', assignment: [[1], [1], [1], [1]] }])
  const value = 'x'.repeat(RECORD_BYTES)
  await client.produce(
    'orders',
    [0, 1, 2, 3].map((partition) => ({ partition, value })),
  )
})
afterAll(async () => {
  await client?.close()
  await second?.stop()
  await first?.stop()
  rmSync(folder, { recursive: true, force: true })
})

function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const address = server.address()
      server.close(() => resolve(typeof address === 'object' ? address!.port : 0))
    })
  })
}

/** Returns the command's output and exit code. */
async function run(...args: string[]): Promise<{ out: string; err: string; code: number }> {
  const texts = { out: '', err: '' }
  const spies = (['out', 'err'] as const).map((name) =>
    vi.spyOn(name === 'out' ? process.stdout : process.stderr, 'write').mockImplementation((text) => {
      // Ignores Node's process warnings, which other tests in the same process can cause.
      if (!/^\((node:|Use `node)/.test(String(text))) texts[name] += String(text)
      return true
    }),
  )
  process.exitCode = undefined
  try {
    await main([...args, '--bootstrap-server', first.bootstrap])
    return { ...texts, code: Number(process.exitCode ?? 0) }
  } finally {
    process.exitCode = undefined
    for (const spy of spies) spy.mockRestore()
  }
}

const reassign = (...args: string[]) => run('partitions', 'reassign', ...args)

function fileWith(content: string | Uint8Array): string {
  const path = join(folder, 'plan.json')
  writeFileSync(path, content)
  return path
}

async function throttles(): Promise<(string | null)[]> {
  const names = ['leader.replication.throttled.rate', 'follower.replication.throttled.replicas']
  const resources = [
    { type: 'broker', name: '2' },
    { type: 'topic', name: 'orders' },
  ] as const
  const described = await client.admin.configs.describe(resources, { names })
  return described.flatMap((one) => (one.error === undefined ? one.settings : []).map(({ value }) => value))
}

describe('ottla partitions', () => {
  it('shows the plan, executes it with a throttle, and removes the throttle', async () => {
    const planned = await reassign('-o', 'yaml')
    expect(planned.out.match(/bytesToCopy: 100\d{3}\b/g)).toHaveLength(2)
    expect(planned.err).toMatch(
      /^2 partitions change, 2 replicas are copied, 200\d{3} bytes in all; --execute begins it\n$/,
    )
    const before = await throttles()

    const begun = await reassign('--execute', '--throttle', '50000000')
    expect(begun.code).toBe(0)
    expect(begun.out).toMatch(/\nSuccessfully started partition reassignments for orders-\d,orders-\d\n$/)
    const held = ['50000000', expect.stringMatching(/^\d:2,\d:2$/)]
    await vi.waitFor(async () => expect(await throttles()).toEqual(held), WAIT_MS)
    await vi.waitFor(async () => expect((await reassign('--verify')).out).toContain('topic orders\n'), WAIT_MS)
    // The request may go to any broker, and one of them may apply the change slightly later.
    await vi.waitFor(async () => expect(await throttles()).toEqual(before), WAIT_MS)
    expect(await reassign()).toEqual({ out: '', err: 'nothing has to move: the replicas are balanced\n', code: 0 })

    // The assignment that --execute printed first is the rollback plan.
    const rollbackPlan = fileWith(begun.out.split('\n')[2]!)
    expect((await reassign('--execute', '--reassignment-json-file', rollbackPlan)).code).toBe(0)
    await vi.waitFor(async () => {
      const { out } = await reassign('--verify', '--reassignment-json-file', rollbackPlan)
      expect(out.match(/is completed\.\n/g)).toHaveLength(2)
    }, WAIT_MS)
  })

  it('cancels reassignments, and rejects new ones while some are in progress', async () => {
    const plan = fileWith('{"version":1,"partitions":[{"topic":"orders","partition":3,"replicas":[2]}]}')
    const file = ['--reassignment-json-file', plan]
    // The first fetch response is never throttled, so the partition needs more data than one response holds.
    const more = Array.from({ length: 12 }, () => ({ partition: 3, value: 'x'.repeat(900_000) }))
    for (const record of more) await client.produce('orders', [record])
    await reassign('--execute', ...file, '--throttle', '1')
    const tool = 'kafka-reassign-partitions'
    expect((await run(tool, '--list')).out).toBe(
      'Current partition reassignments:\norders-3: replicas: 2,1. adding: 2. removing: 1.\n',
    )
    const rejected = await run(tool, '--execute', ...file)
    expect(rejected.code).toBe(1)
    expect(rejected.out).toMatch(/^Error: a reassignment is already in progress/)
    expect((await run(tool, '--cancel', ...file)).out).toBe(
      'Successfully cancelled partition reassignment for: orders-3\n' +
        'None of the specified partition moves are active.Clearing broker-level throttles on brokers 1,2\n' +
        'Clearing topic-level throttles on topic orders\n',
    )
    expect((await reassign('--list')).out).toBe('No partition reassignments found.\n')
  })

  it('reports what is wrong with a plan file, and starts nothing', async () => {
    const tried = async (content: string | Uint8Array) => {
      const { err, code } = await reassign('--execute', '--reassignment-json-file', fileWith(content))
      expect(code).toBe(1)
      return err.replace(/^ottla: (\S*plan\.json)?:? ?/, '').trimEnd()
    }
    const plan = (...entries: string[]) => `{"version":1,"partitions":[${entries.join()}]}`
    const entry = '{"topic":"orders","partition":0,"replicas":[2]}'
    expect(await tried(Buffer.from(`${entry}é`, 'latin1'))).toMatch(/^line 1 is not UTF-8, .*save the file as UTF-8$/)
    expect(await tried('')).toBe('is empty')
    expect(await tried('{"version":1,')).toMatch(/^is not valid JSON: .+/)
    expect(await tried('{"version":9,"partitions":[]}')).toBe('has version 9; only 1 is known')
    expect(await tried(plan())).toBe('lists no partitions')
    expect(await tried(plan(entry, entry))).toBe('names partitions more than once: orders-0')
    expect(await tried(plan(entry.replace('[2]', '[2,2]')))).toBe('orders-0 has broker 2 twice among its replicas')
    expect(await tried(plan(entry.replace('[2]', '[9]')))).toBe(
      'orders-0 is assigned to broker 9, which is not running; the brokers are 1, 2',
    )
    expect(await tried(plan(entry.replace('0', '7')))).toBe('there is no partition orders-7')
    expect((await reassign('--list')).out).toBe('No partition reassignments found.\n')
  })

  it('reads an election file saved as UTF-16 on Windows', async () => {
    const path = fileWith(Buffer.from('\ufeff{"partitions":[{"topic":"orders","partition":0}]}', 'utf16le'))
    const tool = ['kafka-leader-election', '--election-type', 'PREFERRED']
    const valid = { out: 'Valid replica already elected for partitions orders-0\n', err: '', code: 0 }
    expect(await run(...tool, '--path-to-json-file', path)).toEqual(valid)
    expect(await run('partitions', 'elect')).toEqual({ out: '', err: '', code: 0 })
    const missing = await run(...tool, '--topic', 'orders', '--partition', '9')
    expect(missing.out).toMatch(/^Error completing leader election \(PREFERRED\) for partition: orders-9: /)
    expect(missing).toMatchObject({ err: '1 replica(s) could not be elected\n', code: 1 })
  })

  it("exits with the code of Kafka's tool on a usage error", async () => {
    const tool = 'kafka-reassign-partitions'
    expect(await run(tool)).toMatchObject({
      out: '',
      code: 1,
      err: expect.stringMatching(/^give exactly one of --gen/),
    })
    expect(await run(tool, '--execute')).toMatchObject({
      code: 1,
      err: expect.stringMatching('needs --reassignment-json'),
    })
    expect(await run(tool, '--list', '--throttle', '5')).toMatchObject({
      code: 1,
      err: expect.stringMatching('--throttle'),
    })
    expect(await run(tool, '--version')).toMatchObject({ out: '4.4.0\n', code: 0 })
    expect(await reassign('--verify', '--cancel')).toMatchObject({ code: 2 })
  })
})

// This group stops the second broker, so it comes last.
describe('cluster drain and decommission', () => {
  it('rejects a drain that cannot succeed, and changes nothing in a dry run', async () => {
    expect(await run('cluster', 'drain', '7')).toMatchObject({
      code: 1,
      err: expect.stringMatching('there is no broker 7'),
    })
    expect(await run('cluster', 'drain', '2', '--cancel')).toMatchObject({
      code: 1,
      err: expect.stringMatching('not being drained'),
    })
    expect((await run('cluster', 'drain', '2', '--dry-run')).err).toMatch(
      /^would move \d+ replicas? away from broker 2/,
    )
    expect((await run('cluster', 'balancer')).out).toBe('balancer: off\n')
  })

  it('names a mistyped command', async () => {
    expect(await run('cluster', 'balancer', 'enabel')).toMatchObject({
      code: 2,
      err: expect.stringMatching("unknown command 'enabel'"),
    })
  })

  it('warns before a controller is decommissioned', async () => {
    expect((await run('cluster', 'decommission', '1', '--dry-run')).err).toMatch('node 1 is also the only controller')
  })

  it('resumes a drain after a pause, and unregisters the broker once it has stopped', {
    timeout: WAIT_MS,
  }, async () => {
    await client.admin.topics.create([{ name: 'leaving', assignment: [[2]] }])
    await client.produce('leaving', [{ value: 'kept' }])
    await run('cluster', 'balancer', 'pause')
    expect((await run('cluster', 'balancer', 'disable')).err).toMatch('is paused until')
    expect(await run('cluster', 'drain', '2')).toMatchObject({
      code: 1,
      err: expect.stringMatching('the balancer is paused'),
    })
    expect(await run('cluster', 'drain', '1')).toMatchObject({
      code: 1,
      err: expect.stringMatching('add a broker first'),
    })
    await run('cluster', 'balancer', 'resume')
    expect(await run('cluster', 'drain', '2')).toMatchObject({
      code: 0,
      err: expect.stringMatching('broker 2 has no replicas'),
    })
    const [ended] = await Promise.all([run('cluster', 'decommission', '2', '--yes'), second.broker.stop()])
    expect(ended).toMatchObject({ code: 0, err: expect.stringMatching('decommissioned broker 2') })
    expect((await client.admin.cluster.describe({ includeFencedBrokers: true })).brokers).toMatchObject([{ id: 1 }])
    expect((await client.admin.partitions.balancer())?.drains).toEqual([])
    expect(await client.admin.partitions.offsetAt({ topic: 'leaving', partition: 0 }, 'latest')).toBe(1)
  })
})
