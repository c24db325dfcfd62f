import { defaultHost } from '@ottla/app-kit/environment'
import { addDefaults, takeOptions } from '@ottla/app-kit/given-settings'
import { addJaasClientLogin } from '@ottla/app-kit/jaas-login'
import type { RunningServer } from '@ottla/app-kit/running-server'
import type { StartContext } from '@ottla/app-kit/serve-app'
import { UsageError } from '@ottla/app-kit/user-errors'
import { openRest } from './open-rest.ts'
import { restSettingsOf } from './rest-settings.ts'

/**
 * Starts `ottla-rest-proxy`. It takes the settings of `kafka-rest.properties`, plus settings for the `ottla rest` flags
 * that have no equivalent there.
 */
export function startRestProxy({ settings, env, logger, waitForKafka }: StartContext): Promise<RunningServer> {
  const options = takeOptions(settings, {
    sharedLogin: 'boolean',
    allowHost: 'list',
    limit: 'list',
    tlsCertificate: 'string',
    tlsKey: 'string',
  })
  if (settings.has('zookeeper.connect') && !settings.has('bootstrap.servers')) {
    throw new UsageError(
      'the proxy cannot find brokers through ZooKeeper; set bootstrap.servers (KAFKA_REST_BOOTSTRAP_SERVERS)',
    )
  }
  addDefaults(settings, [['listeners', `http://${defaultHost(env)}:${settings.get('port')?.trim() ?? 8082}`]])
  addJaasClientLogin(settings, ['client.'], env)
  const { ignored, ...parsed } = restSettingsOf(options, settings, new Map())
  if (ignored.length > 0) logger.warn({ settings: ignored }, 'the REST proxy ignores some settings')
  return waitForKafka(() => openRest({ ...parsed, ignored: [] }, options))
}
