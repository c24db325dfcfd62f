import { existsSync } from 'node:fs'
import { defaultHost, type Environment, isContainer } from '@ottla/app-kit/environment'
import { addDefaults, takeOptions } from '@ottla/app-kit/given-settings'
import { addJaasClientLogin } from '@ottla/app-kit/jaas-login'
import { JAAS_PROPERTY, readSystemProperties } from '@ottla/app-kit/jvm-variables'
import { bracketIpv6 } from '@ottla/app-kit/listen-address'
import type { StartContext } from '@ottla/app-kit/serve-app'
import { readTextFile } from '@ottla/app-kit/text-file'
import type { Properties } from '@ottla/connect'
import { findUnknownSettings } from '@ottla/connect/worker'
import { splitList } from '@ottla/platform'
import { defaultConverters, defaultGroup } from './default-settings.ts'

/**
 * The variables that Debezium's image reads without a prefix. The names are too generic to read outside a container.
 */
const UNPREFIXED =
  /^(BOOTSTRAP_SERVERS|GROUP_ID|(CONFIG|OFFSET|STATUS)_STORAGE_TOPIC|(KEY|VALUE)_CONVERTER|OFFSET_FLUSH_(INTERVAL|TIMEOUT)_MS)$/

/** Settings that are common in Compose files but have no effect, here or in Kafka 4. */
const OBSOLETE = /^(internal\.(key|value)\.converter|zookeeper\.connect$|confluent\.)/

const MONITORING_INTERCEPTOR = 'io.confluent.monitoring.'

/** Completes the settings of `ottla-connect`, and removes those that only make sense in Confluent's image. */
export function completeWorkerSettings({ settings, env, logger }: Omit<StartContext, 'waitForKafka'>): Properties {
  const unprefixed = Object.entries(isContainer(env) ? env : {}).filter(
    ([name, value]) => value && UNPREFIXED.test(name),
  )
  addDefaults(
    settings,
    unprefixed.map(([name, value]) => [name.toLowerCase().replaceAll('_', '.'), value!]),
  )
  // Debezium's image runs on one broker, and needs no name for the status topic.
  if (unprefixed.some(([name]) => name === 'CONFIG_STORAGE_TOPIC')) {
    addDefaults(
      settings,
      Object.entries(defaultGroup).filter(([name]) => /\.(replication\.factor|topic)$/.test(name)),
    )
  }
  const { restHostName = defaultHost(env), restPort = '8083' } = takeOptions(settings, {
    restHostName: 'string',
    restPort: 'string',
  })
  addDefaults(
    settings,
    Object.entries({ ...defaultConverters, listeners: `http://${bracketIpv6(restHostName)}:${restPort}` }),
  )
  if (!settings.has('group.id') && !settings.has('offset.storage.file.filename'))
    addDefaults(settings, Object.entries(defaultGroup))
  addJaasClientLogin(settings, ['', 'producer.', 'consumer.', 'admin.'], env)
  const ignored = [...settings.keys()].filter((name) => OBSOLETE.test(name))
  for (const name of ignored) settings.delete(name)
  for (const name of ['producer.interceptor.classes', 'consumer.interceptor.classes']) {
    if (removeItems(settings, name, (item) => item.startsWith(MONITORING_INTERCEPTOR)).length > 0) ignored.push(name)
  }
  if (ignored.length > 0) logger.warn({ settings: ignored }, 'settings have no effect here')
  const unknown = findUnknownSettings(settings)
  if (unknown.length > 0) logger.warn({ settings: unknown }, 'unknown settings are ignored; check their spelling')
  const paths = removeItems(settings, 'plugin.path', (path) => !existsSync(path))
  if (paths.length > 0) logger.warn({ paths }, 'entries of plugin.path do not exist; the built-in plug-ins need none')
  return withUsersFile(Object.fromEntries(settings), env)
}

/** Removes matching items from a list setting, and returns them. */
function removeItems(settings: Map<string, string>, name: string, isRemoved: (item: string) => boolean): string[] {
  const items = splitList(settings.get(name))
  const kept = items.filter((item) => !isRemoved(item))
  if (kept.length === 0) settings.delete(name)
  else settings.set(name, kept.join())
  return items.filter((item) => !kept.includes(item))
}

/** Sets `rest.basic.auth.file` from the JVM's JAAS file, which is where Kafka's worker finds its users file. */
export function withUsersFile(properties: Properties, env: Environment): Properties {
  const path = readSystemProperties(env).get(JAAS_PROPERTY)
  if (!path || !properties['rest.extension.classes'] || properties['rest.basic.auth.file'] !== undefined)
    return properties
  const [, file] =
    /KafkaConnect\s*\{[^}]*PropertyFileLoginModule[^}]*\bfile\s*=\s*"([^"]+)"/.exec(readTextFile(path).text) ?? []
  return { ...properties, 'rest.basic.auth.file': file }
}
