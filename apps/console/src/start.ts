import { LOCAL_BROKER } from '@ottla/app-kit/cluster-access'
import { defaultHost } from '@ottla/app-kit/environment'
import { takeOptions } from '@ottla/app-kit/given-settings'
import { addJaasClientLogin } from '@ottla/app-kit/jaas-login'
import { parseListenSetting } from '@ottla/app-kit/listen-address'
import type { RunningServer } from '@ottla/app-kit/running-server'
import type { StartContext } from '@ottla/app-kit/serve-app'
import { clusterFlagTypes, listUnknownSettings, stripClientPrefix } from './cluster-settings.ts'
import { openConsole } from './open-console.ts'

/**
 * Starts `ottla-console`. It takes the flags of `ottla console` as settings; all other settings go to the Kafka client,
 * with or without the prefix `kafka.`.
 */
export function startConsoleApp({ settings, env, logger, waitForKafka }: StartContext): Promise<RunningServer> {
  const { listen = `${defaultHost(env)}:8080`, ...flags } = takeOptions(settings, {
    listen: 'string',
    publicUrl: 'string',
    clusterName: 'string',
    clusters: 'string',
    tlsCertificate: 'string',
    tlsKey: 'string',
    ...clusterFlagTypes,
  })
  const client = stripClientPrefix(settings)
  addJaasClientLogin(client, [''], env)
  const unknown = listUnknownSettings(client)
  if (unknown.length > 0) logger.warn({ settings: unknown }, 'unknown settings are ignored')
  const place = {
    listener: parseListenSetting('listen', listen),
    settings: { 'bootstrap.servers': LOCAL_BROKER, ...Object.fromEntries(client) },
  }
  return waitForKafka(() => openConsole(place, { oidcScope: 'openid', ...flags }))
}
