// @module-tag end-to-end
import { rmSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { succeeded } from '@ottla/client'
import { addRaftVoterApi, createTopicsApi } from '@ottla/protocol/messages'
import { BrokerProcess, freePorts, until } from '@ottla/rig'
import { expect, onTestFinished, test, vi } from 'vitest'
import { documented, runOttla } from '../command-line/documented.ts'
import { withClient } from '../load/with-client.ts'
import { growingNode } from './growing-node.ts'

const CLUSTER_ID = 'q1Sh-9_ISia_zwGINzRvyQ'

test('the manual recovers a quorum whose second voter loses its disk while it is being added', {
  timeout: 300_000,
}, async () => {
  const [brokerPort, firstPort, secondPort, relayPort] = (await freePorts(4)) as [number, number, number, number]
  const quorum = { 'controller.quorum.bootstrap.servers': `127.0.0.1:${firstPort}` }
  const launch = async (id: number, roles: ('broker' | 'controller')[], flag: string, ports: number[]) => {
    const program = growingNode({ id, roles, clusterId: CLUSTER_ID, quorum, formatFlags: [flag] })
    const node = await BrokerProcess.launch(program, { ports })
    onTestFinished(() => node.dispose())
    return node
  }
  const first = await launch(1, ['broker', 'controller'], '--standalone', [brokerPort, firstPort])
  const second = await launch(2, ['controller'], '--no-initial-controllers', [secondPort])
  const follow = (pattern: RegExp, node: BrokerProcess) => {
    const values = {
      'server.properties': join(node.folder, 'server.properties'),
      CLUSTER_ID,
      'BROKER:9092': first.bootstrap,
    }
    return runOttla(documented('lost-controllers.md', pattern, values))
  }
  await withClient(first.bootstrap, async ({ admin }) =>
    succeeded(await admin.topics.create([{ name: 'orders', partitions: 1 }])),
  )
  await runOttla(['produce', 'orders', '-b', first.bootstrap], 'order 1\n')

  // The leader checks the new voter before it adds it. The voter dies between its last response and that response's arrival.
  const relay = createServer((leader) => {
    const voter = connect(secondPort, '127.0.0.1')
    for (const socket of [leader, voter]) socket.on('error', () => socket.destroy())
    leader.pipe(voter, { end: false })
    let responseCount = 0
    voter.on('data', async (bytes) => {
      responseCount += 1
      // The first response is that of the connection's version negotiation.
      if (responseCount === 2) await second.kill()
      leader.write(bytes)
    })
  }).listen(relayPort, '127.0.0.1')
  onTestFinished(() => void relay.close())
  await withClient(first.bootstrap, async (client) => {
    const newcomer = await until('the second controller follows', async () =>
      (await client.admin.quorum.describe()).observers.find(({ id, logEndOffset }) => id === 2 && logEndOffset > 0),
    )
    const listeners = [{ name: 'CONTROLLER', host: '127.0.0.1', port: relayPort }]
    const voter = { clusterId: CLUSTER_ID, voterId: 2, voterDirectoryId: newcomer.directoryId, listeners }
    expect((await client.send(addRaftVoterApi, { ...voter, timeoutMs: 5_000 })).errorCode).not.toBe(0)
    // The quorum is lost.
    const { topics } = await client.send(createTopicsApi, {
      topics: [{ name: 'lost', numPartitions: 1, replicationFactor: 1 }],
      timeoutMs: 3_000,
    })
    expect(topics[0]!.errorCode).not.toBe(0)
  })
  relay.close()
  rmSync(join(second.folder, 'data'), { recursive: true })

  await first.stop()
  expect(await follow(/recover .* --dry-run/, first)).toContain('Afterwards')
  await follow(/recover .* --yes/, first)
  await first.start()
  await follow(/--no-initial-controllers/, second)
  await second.start()
  await vi.waitFor(() => follow(/add-controller/, second), { timeout: 60_000, interval: 1_000 })
  await withClient(first.bootstrap, async ({ admin }) => {
    expect((await admin.quorum.describe()).voters).toHaveLength(2)
    succeeded(await admin.topics.create([{ name: 'invoices', partitions: 1 }]))
  })
  expect(await runOttla(['consume', 'orders', '--from-beginning', '-e', '-b', first.bootstrap])).toBe('order 1\n')
})
