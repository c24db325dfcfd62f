import { readKeystore } from '@ottla/app-kit/confluent-settings'
import { reachableAddressOf } from '@ottla/app-kit/listen-address'
import { createProcessLogger } from '@ottla/app-kit/log-level'
import { withLoginSources } from '@ottla/app-kit/registry-settings'
import type { RunningServer } from '@ottla/app-kit/running-server'
import { readTlsFiles } from '@ottla/app-kit/tls-files'
import { UsageError } from '@ottla/app-kit/user-errors'
import { NodeClock, NodeDisk, NodeNetwork, NodeRandom } from '@ottla/platform/node'
import { RestServer } from '@ottla/rest-proxy'
import { type RegistryClient, serdeOptions } from '@ottla/serdes'
import type { RestOptions, RestSettings } from './rest-settings.ts'

/** Starts the proxy on the real platform. */
export async function openRest(settings: RestSettings, options: RestOptions = {}): Promise<RunningServer> {
  const logger = createProcessLogger()
  if (settings.ignored.length > 0) logger.warn({ settings: settings.ignored }, 'the REST proxy ignores some settings')
  const platform = {
    clock: new NodeClock(),
    network: new NodeNetwork({ logger }),
    random: new NodeRandom(),
    disk: new NodeDisk(),
    logger,
  }
  const tls = readTlsFiles(options) ?? (settings.keystore && (await readKeystore(settings.keystore)))
  const registry = registryOf(settings.registry)
  const server = await RestServer.start({ ...settings.server, tls, registry, platform })
  return {
    url: `${tls === undefined ? 'http' : 'https'}://${reachableAddressOf(server.listener)}`,
    async stop() {
      await server.stop()
      registry?.close()
    },
  }
}

function registryOf(settings: ReadonlyMap<string, string>): RegistryClient | undefined {
  if (!settings.has('schema.registry.url')) return undefined
  try {
    return serdeOptions({ 'max.retries': 1, ...withLoginSources(settings) }).registry
  } catch (cause) {
    throw cause instanceof TypeError ? new UsageError(cause.message, { cause }) : cause
  }
}
