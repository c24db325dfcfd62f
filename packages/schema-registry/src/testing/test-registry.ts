import { startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import { SchemaRegistryServer, type SchemaRegistryServerOptions } from '../server.ts'

/** Starts a broker, a client, and a registry on a free port. */
export async function startTestRegistry(options: Partial<SchemaRegistryServerOptions> = {}) {
  // Disable the initial rebalance delay, or the new group would wait for more members.
  const kafka = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const client = await connect({ bootstrapServers: kafka.bootstrap })
  const listeners = [{ host: '127.0.0.1', port: 0 }]
  const server = await SchemaRegistryServer.start({ ...kafka.platform, client, listeners, ...options })
  return {
    client,
    url: `http://127.0.0.1:${server.listeners[0]!.port}`,
    async stop(): Promise<void> {
      await server.stop()
      await client.close()
      await kafka.stop()
    },
  }
}

export type TestRegistry = Awaited<ReturnType<typeof startTestRegistry>>
