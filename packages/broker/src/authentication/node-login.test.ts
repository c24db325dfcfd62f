// @module-tag release
import { createServer } from 'node:net'
import { STANDARD_AUTHORIZER } from '@ottla/broker-config'
import { connect, succeeded } from '@ottla/client'
import { listenLocally, temporaryDirectory } from '@ottla/platform/testing'
import { expect, it, onTestFinished } from 'vitest'
import { type DiskBroker, startDiskBroker } from '../testing/disk-broker.ts'
import { plainSettings } from '../testing/secure-settings.ts'

const IDS = [0, 1, 2]
const mechanism = 'SCRAM-SHA-512'

/** Brokers log in to each other with SCRAM, and to the controllers with PLAIN, so both forms of the procedure run. */
it("keeps all replicas in sync while the nodes' login is rotated as the manual says", {
  timeout: 240_000,
}, async () => {
  const servers = Array.from({ length: 9 }, () => createServer())
  const ports = await Promise.all(servers.map((server) => listenLocally(server)))
  for (const server of servers) server.close()
  const address = (id: number, listener: number) => `127.0.0.1:${ports[3 * id + listener]}`
  const directories = IDS.map(() => temporaryDirectory(onTestFinished))
  const nodes: DiskBroker[] = []
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))), 120_000)
  const start = async (id: number, users: readonly string[]) => {
    const settings = {
      'node.id': String(id),
      listeners: ['OPEN', 'NODES', 'CONTROLLER'].map((name, index) => `${name}://${address(id, index)}`).join(),
      'listener.security.protocol.map': 'OPEN:PLAINTEXT,NODES:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
      'inter.broker.listener.name': 'NODES',
      'controller.quorum.voters': IDS.map((voter) => `${voter}@${address(voter, 2)}`).join(),
      'sasl.enabled.mechanisms': mechanism,
      'sasl.mechanism.inter.broker.protocol': mechanism,
      'listener.name.nodes.scram-sha-512.sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule required username="${users[0]}" password="${users[0]}-secret";`,
      'listener.name.controller.sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.controller.protocol': 'PLAIN',
      ...plainSettings('CONTROLLER', users),
      'authorizer.class.name': STANDARD_AUTHORIZER,
      'super.users': ['ANONYMOUS', ...users].map((user) => `User:${user}`).join(';'),
      'min.insync.replicas': '2',
    }
    nodes[id] = await startDiskBroker({ settings, directory: directories[id]!, clusterId: 'dGVzdC1jbHVzdGVyLTAwMQ' })
  }
  await Promise.all(IDS.map((id) => start(id, ['broker'])))
  await using client = await connect({ bootstrapServers: IDS.map((id) => address(id, 0)) })
  const { scramUsers, topics, partitions } = client.admin
  const addUser = async (user: string) =>
    succeeded(await scramUsers.set([{ user, mechanism, password: `${user}-secret` }]))
  await addUser('broker')
  succeeded(await topics.create([{ name: 'orders', assignment: [IDS] }]))
  const roll = async (...users: string[]) => {
    for (const id of IDS) {
      await nodes[id]!.stop()
      await client.produce('orders', [{ value: 'written while a node is down' }])
      await start(id, users)
      const readIsr = async () => (await client.topic('orders', { fresh: true })).partitions[0]!.isr
      await expect.poll(readIsr, { timeout: 30_000 }).toHaveLength(3)
    }
  }

  await addUser('broker-2')
  await roll('broker', 'broker-2')
  await roll('broker-2', 'broker')
  succeeded(await scramUsers.delete([{ user: 'broker', mechanism }]))
  await roll('broker-2')
  expect((await partitions.bounds({ topic: 'orders', partition: 0 })).latest).toBe(9)
})
