/**
 * The variables that Bitnami's image supports in addition to `KAFKA_CFG_*`. Its start script would translate them to
 * settings.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Environment } from '@ottla/app-kit/environment'
import { addDefaults, parseBoolean } from '@ottla/app-kit/given-settings'
import { formatJaasLogin } from '@ottla/app-kit/jaas-login'
import { JAAS_PROPERTY } from '@ottla/app-kit/jvm-variables'
import { readTextFile } from '@ottla/app-kit/text-file'
import { UsageError } from '@ottla/app-kit/user-errors'
import { splitList } from '@ottla/platform'
import { listenersOf, protocolMapOf } from '../listener-settings.ts'
import { readSecret } from './secret-files.ts'

export const BITNAMI_VARIABLE =
  /^KAFKA_((CLIENT_(USERS|PASSWORDS)|(INTER_BROKER|CONTROLLER)_(USER|PASSWORD)|CERTIFICATE_PASSWORD)(_FILE)?|TLS_(TYPE|TRUSTSTORE_FILE|(\w+_)?CLIENT_AUTH)|KRAFT_CLUSTER_ID|ENABLE_KRAFT|CLIENT_LISTENER_NAME|SKIP_KRAFT_STORAGE_INIT|INITIAL_CONTROLLERS|MOUNTED_CONF_DIR)$/

type Settings = Map<string, string>
type Login = readonly [user: string, password: string]

/** A SCRAM user to write to the metadata log when it is formatted. */
export interface ScramUser {
  readonly mechanism: string
  readonly name: string
  readonly password: string
}

export function isBitnami(env: Environment): boolean {
  return Object.keys(env).some(
    (name) => name.startsWith('KAFKA_CFG_') || name === 'ALLOW_PLAINTEXT_LISTENER' || BITNAMI_VARIABLE.test(name),
  )
}

export function bitnamiConfigFolders(env: Environment): string[] {
  return [env.KAFKA_MOUNTED_CONF_DIR || 'bitnami/kafka/config', 'opt/bitnami/kafka/config']
}

/**
 * Adds the TLS and SASL settings that Bitnami's environment variables describe, unless they are already set. Returns
 * the SCRAM users that must be created for these settings.
 */
export function addBitnamiSecurity(settings: Settings, env: Environment, root: string): ScramUser[] {
  const allowsPlaintext = env.ALLOW_PLAINTEXT_LISTENER
  if (allowsPlaintext) {
    const value = String(parseBoolean('ALLOW_PLAINTEXT_LISTENER', allowsPlaintext))
    addDefaults(settings, [['allow.insecure.listeners', value]])
  }
  // A broker-only node does not listen on the controller listener, but still connects to it.
  const controller = splitList(settings.get('controller.listener.names'))[0]?.toUpperCase() ?? ''
  const protocols = new Map(listenersOf(settings).map(({ name, protocol }) => [name, protocol]))
  protocols.set(controller, protocolMapOf(settings).get(controller) ?? 'PLAINTEXT')
  const named = (pattern: RegExp) =>
    [...protocols].flatMap(([name, protocol]) => (pattern.test(protocol) ? [name] : []))
  if (named(/SSL$/).length > 0) addDefaults(settings, readTlsSettings(settings, env, root))
  if (named(/^SASL_/).length === 0) return []
  addDefaults(settings, [['sasl.enabled.mechanisms', 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512']])
  if (settings.has(JAAS_PROPERTY)) return []
  const interBroker =
    settings.get('inter.broker.listener.name')?.trim().toUpperCase() ??
    [...protocols].find(
      ([name, protocol]) => name !== controller && protocol === settings.get('security.inter.broker.protocol'),
    )?.[0]
  const users = named(/^SASL_/).flatMap((name) => {
    const role = name === controller ? 'CONTROLLER' : name === interBroker ? 'INTER_BROKER' : undefined
    return addLogins(settings, env, name, role)
  })
  return [...new Map(users.map((user) => [`${user.mechanism} ${user.name}`, user])).values()]
}

function readTlsSettings(settings: Settings, env: Environment, root: string): [string, string][] {
  const type = (env.KAFKA_TLS_TYPE || 'JKS').toUpperCase()
  if (type !== 'JKS' && type !== 'PEM') throw new UsageError(`KAFKA_TLS_TYPE=${type}: expected JKS or PEM`)
  const find = (name: string) =>
    bitnamiConfigFolders(env)
      .map((folder) => join(root, folder, 'certs', name))
      .find((path) => existsSync(path))
  const read = (name: string) => {
    const path = find(name)
    return path && readTextFile(path).text
  }
  const password = readVariable(env, 'KAFKA_CERTIFICATE_PASSWORD')
  const isSet = (store: string) =>
    [...settings.keys()].some((name) => /\.(location|key|certificates)$/.test(name) && name.startsWith(store))
  const keystore =
    type === 'PEM'
      ? { key: read('kafka.keystore.key'), 'certificate.chain': read('kafka.keystore.pem'), type }
      : { location: find('kafka.keystore.jks'), password }
  const location = env.KAFKA_TLS_TRUSTSTORE_FILE || find(`kafka.truststore.${type.toLowerCase()}`)
  const truststore = { location, type, password: type === 'PEM' ? undefined : password }
  const prefixed = (prefix: string, values: object) =>
    isSet(prefix) ? [] : Object.entries(values).map(([name, value]) => [prefix + name, value])
  const entries = [
    ...prefixed('ssl.keystore.', keystore),
    ...prefixed('ssl.truststore.', location === undefined ? {} : truststore),
    ['ssl.key.password', password],
    ['ssl.client.auth', env.KAFKA_TLS_CLIENT_AUTH || 'required'],
    ...listenersOf(settings).map(({ name }) => [
      `listener.name.${name.toLowerCase()}.ssl.client.auth`,
      env[`KAFKA_TLS_${name}_CLIENT_AUTH`],
    ]),
  ]
  return entries.filter((entry): entry is [string, string] => Boolean(entry[1]))
}

/**
 * Adds a listener's JAAS settings and returns its SCRAM users. `role` is set if this is the controller listener or the
 * inter-broker listener, on which the nodes authenticate to each other.
 */
function addLogins(
  settings: Settings,
  env: Environment,
  listener: string,
  role: 'CONTROLLER' | 'INTER_BROKER' | undefined,
): ScramUser[] {
  const prefix = `listener.name.${listener.toLowerCase()}.`
  const ofController = role === 'CONTROLLER' && settings.get('sasl.mechanism.controller.protocol')
  if (ofController) addDefaults(settings, [[`${prefix}sasl.enabled.mechanisms`, ofController]])
  const mechanisms = splitList(
    settings.get(`${prefix}sasl.enabled.mechanisms`) ?? settings.get('sasl.enabled.mechanisms'),
  )
  const settingOf = (mechanism: string) => `${prefix}${mechanism.toLowerCase()}.sasl.jaas.config`
  const isConfigured = mechanisms.some((mechanism) => settings.has(settingOf(mechanism)))
  const own = role && readNodeLogin(env, role, isConfigured)
  const users = new Map(role === 'CONTROLLER' ? [] : readClientLogins(env))
  if (own !== undefined) {
    if ((users.get(own[0]) ?? own[1]) !== own[1]) {
      throw new UsageError(`KAFKA_${role}_USER and KAFKA_CLIENT_USERS give the user ${own[0]} different passwords`)
    }
    users.set(...own)
  }
  if (users.size === 0 && !isConfigured && mechanisms.includes('PLAIN')) throw missingPassword('KAFKA_CLIENT_PASSWORDS')
  const asClient: Login[] =
    own === undefined
      ? []
      : [
          ['username', own[0]],
          ['password', own[1]],
        ]
  return mechanisms.flatMap((mechanism) => {
    const isScram = mechanism.startsWith('SCRAM-')
    if (!isScram && mechanism !== 'PLAIN') return []
    const accepted = isScram ? [] : [...users].map(([name, password]): Login => [`user_${name}`, password])
    const loginModule = `org.apache.kafka.common.security.${isScram ? 'scram.Scram' : 'plain.Plain'}LoginModule`
    addDefaults(settings, [[settingOf(mechanism), formatJaasLogin(loginModule, [...asClient, ...accepted])]])
    return isScram ? [...users].map(([name, password]) => ({ mechanism, name, password })) : []
  })
}

function readNodeLogin(env: Environment, role: 'CONTROLLER' | 'INTER_BROKER', isOptional: boolean): Login | undefined {
  const user = readVariable(env, `KAFKA_${role}_USER`) ?? (role === 'CONTROLLER' ? 'controller_user' : 'user')
  const password = readVariable(env, `KAFKA_${role}_PASSWORD`)
  if (password === undefined && !isOptional) throw missingPassword(`KAFKA_${role}_PASSWORD`)
  return password === undefined ? undefined : [user, password]
}

function readClientLogins(env: Environment): Login[] {
  const split = (variable: string) =>
    readVariable(env, variable)
      ?.split(/[,;\s]+/)
      .filter(Boolean)
  const passwords = split('KAFKA_CLIENT_PASSWORDS') ?? []
  const users = split('KAFKA_CLIENT_USERS') ?? (passwords.length === 0 ? [] : ['user'])
  if (users.length !== passwords.length) {
    throw new UsageError(
      `KAFKA_CLIENT_USERS has ${users.length} entries, but KAFKA_CLIENT_PASSWORDS has ${passwords.length}`,
    )
  }
  return users.map((user, index) => [user, passwords[index]!])
}

function missingPassword(variable: string): UsageError {
  return new UsageError(`a SASL listener needs ${variable}: unlike Bitnami's image, Ottla has no default password`)
}

function readVariable(env: Environment, variable: string): string | undefined {
  const path = env[`${variable}_FILE`]
  return (path ? readSecret(`${variable}_FILE`, path) : env[variable]) || undefined
}
