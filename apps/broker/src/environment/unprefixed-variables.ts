/** The variables of Debezium's and wurstmeister's images that have no prefix. They are too generic to read outside a container. */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import type { Environment } from '@ottla/app-kit/environment'
import { addDefaults } from '@ottla/app-kit/given-settings'
import { UsageError } from '@ottla/app-kit/user-errors'
import { namesQuorum, singleNodeDefaults } from '../single-node.ts'
import { debezium, replacedImages, wurstmeister } from './replaced-images.ts'
import type { Surroundings } from './surroundings.ts'

type Settings = Map<string, string>

const COMMAND_TIMEOUT_MS = 30_000
const ROLES = new Map(Object.entries({ combined: 'broker,controller', broker: 'broker', controller: 'controller' }))

/** Other settings that make a setting unnecessary. */
const REPLACED_BY: Readonly<Record<string, readonly string[]>> = {
  'broker.id': ['node.id'],
  'advertised.host.name': ['advertised.listeners'],
  'advertised.port': ['advertised.listeners'],
}

/** Adds the settings that these variables describe, unless they are already set. */
export function addUnprefixedVariables(settings: Settings, { env, logger, root = '/' }: Surroundings): void {
  const lacks = (name: string) => ![name, ...(REPLACED_BY[name] ?? [])].some((one) => settings.has(one))
  for (const [name, value] of settings) {
    const expand = (_: string, variable: string) => runCommand(variable, name, env)
    settings.set(name, value.replace(/_\{((?:HOSTNAME|PORT)_COMMAND)\}/g, expand))
  }
  for (const [variable, name] of Object.entries(wurstmeister.commands ?? {})) {
    const isUnused = name === 'advertised.host.name' && settings.has('listeners')
    if (env[variable] && lacks(name) && !isUnused) settings.set(name, runCommand(variable, name, env))
  }
  const aliases = Object.entries(debezium.aliases ?? {}).filter(([variable]) => env[variable])
  for (const [variable, name] of aliases) if (lacks(name)) settings.set(name, env[variable]!)
  if ((aliases.length > 0 || env.NODE_ROLE) && !settings.has('process.roles')) {
    addDebeziumRoles(settings, env.NODE_ROLE || 'combined')
    const address = lacks('listeners') && lacks('advertised.host.name') && findOwnAddress()
    if (address) settings.set('advertised.host.name', address)
  }

  const variables = replacedImages.flatMap(({ unsupported = [] }) => unsupported).filter((name) => env[name])
  if (variables.length > 0) logger.warn({ variables }, 'variables of another image have no effect')
  if (lacks('listeners') && lacks('advertised.port') && existsSync(join(root, 'var/run/docker.sock'))) {
    const remedy = `if it is not ${settings.get('port') ?? 9092}, publish a fixed port and set KAFKA_ADVERTISED_PORT to it`
    logger.warn({ remedy }, 'the broker does not ask Docker for its published port')
  }
}

function addDebeziumRoles(settings: Settings, role: string): void {
  const roles = ROLES.get(role)
  if (roles === undefined) throw new UsageError(`NODE_ROLE=${role}: expected combined, broker or controller`)
  if (role === 'combined' && !namesQuorum(settings)) return
  settings.set('process.roles', roles)
  // The image starts from Kafka's sample server.properties, which sets every replication factor to 1.
  addDefaults(settings, singleNodeDefaults(settings))
}

function findOwnAddress(): string | undefined {
  const addresses = Object.values(networkInterfaces()).flatMap((ofInterface) => ofInterface ?? [])
  return addresses.find(({ family, internal }) => family === 'IPv4' && !internal)?.address
}

function runCommand(variable: string, setting: string, env: Environment): string {
  const options = { env, encoding: 'utf8', timeout: COMMAND_TIMEOUT_MS } as const
  const { status, stdout, stderr, error } = spawnSync('bash', ['-c', env[variable] ?? ''], options)
  if (status === 0 && stdout.trim() !== '') return stdout.trim()
  const reason = error?.message ?? (stderr.trim() || `exit code ${status}`)
  const instead = `KAFKA_${setting.toUpperCase().replaceAll('.', '_')}`
  throw new UsageError(`${variable} returned no value (${reason}). Remove it, and write the value into ${instead}.`)
}
