import { reachableAddressOf } from '@ottla/app-kit/listen-address'
import { logLevel } from '@ottla/app-kit/log-level'
import { withLoginSources } from '@ottla/app-kit/registry-settings'
import type { RunningServer } from '@ottla/app-kit/running-server'
import { readTlsFiles } from '@ottla/app-kit/tls-files'
import { UsageError } from '@ottla/app-kit/user-errors'
import type { TlsIdentity } from '@ottla/platform'
import { createLogger, NodeClock, NodeDisk, NodeNetwork, NodeRandom } from '@ottla/platform/node'
import { RestServer } from '@ottla/rest-proxy'
import { TlsSource } from '@ottla/security'
import { type RegistryClient, serdeOptions } from '@ottla/serdes'
import type { RestOptions, RestSettings } from './rest-settings.ts'

/** Starts the proxy on the real platform. */
export async function openRest(settings: RestSettings, options: RestOptions = {}): Promise<RunningServer> {
  const logger = createLogger({ level: logLevel(), format: process.stderr.isTTY ? 'plain' : 'json' })
  if (settings.ignored.length > 0)
    logger.warn({ settings: settings.ignored }, 'the REST proxy does not act on some settings')
  const platform = {
    clock: new NodeClock(),
    network: new NodeNetwork({ logger }),
    random: new NodeRandom(),
    disk: new NodeDisk(),
    logger,
  }
  const tls = readTlsFiles(options) ?? (settings.keystore && (await identityIn(settings.keystore)))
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

async function identityIn(keystore: ReadonlyMap<string, string>): Promise<TlsIdentity> {
  const settings = {
    sslKeystoreLocation: keystore.get('ssl.keystore.location'),
    sslKeystorePassword: keystore.get('ssl.keystore.password'),
    sslKeyPassword: keystore.get('ssl.key.password'),
    sslKeystoreCertificateChain: undefined,
    sslKeystoreKey: undefined,
    sslTruststoreCertificates: undefined,
    sslTruststoreLocation: undefined,
    sslEndpointIdentificationAlgorithm: '',
    sslEnabledProtocols: ['TLSv1.2', 'TLSv1.3'],
    sslCipherSuites: [],
  }
  const { identity } = await new TlsSource(settings, new NodeDisk()).options().catch((cause: Error) => {
    throw new UsageError(cause.message, { cause })
  })
  if (identity !== undefined) return identity
  throw new UsageError('an https listener needs ssl.keystore.location, or --tls-certificate and --tls-key')
}
