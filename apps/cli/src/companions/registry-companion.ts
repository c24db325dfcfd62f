import { ORIGINS_SETTING } from '@ottla/app-kit/allowed-origins'
import { reachableAddressOf } from '@ottla/app-kit/listen-address'
import { connect, settingsByOwner } from '@ottla/client'
import { splitList } from '@ottla/platform'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import type { Companion, CompanionContext } from './companion.ts'
import { createBrokerUsers } from './registry-users.ts'

/** Starts a schema registry in the broker's process, for development and small installations. */
export async function startRegistryCompanion(context: CompanionContext): Promise<Companion> {
  const { access, listener, platform } = context
  const users = context.authorizer && createBrokerUsers(context, context.authorizer)
  const { clock, logger } = platform
  const settings = settingsByOwner(Object.entries(access.settings)).client
  const client = await connect({ ...settings, platform, openTelemetry: false })
  try {
    const registry = await SchemaRegistryServer.start({
      client,
      listeners: [listener],
      allowedOrigins: splitList(access.settings[ORIGINS_SETTING]),
      ...(users && { authenticate: users.authenticate }),
      clock,
      logger,
    })
    return {
      url: `http://${reachableAddressOf(registry.listeners[0]!)}`,
      readToken: users?.readToken,
      writeToken: users?.writeToken,
      async stop() {
        await registry.stop()
        await client.close()
      },
    }
  } catch (error) {
    await client.close()
    throw error
  }
}
