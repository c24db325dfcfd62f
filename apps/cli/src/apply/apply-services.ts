import { connect } from 'node:net'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { ConnectionError } from '@ottla/client/connection'
import type { Services } from '@ottla/operations/apply'
import { SqlConnectionError, SqlServerError } from '@ottla/sql-client'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { type ConnectAccess, requestService } from '../connection/connect-api.ts'
import { InputError, UsageError } from '../errors/user-errors.ts'
import { findServiceAccess } from '../profile/service-access.ts'
import type { RegistryAccess } from '../schema/registry-option.ts'
import { createSqlClient, type SqlAccess } from '../sql/sql-access.ts'

export interface ServiceFlags extends ClusterAccess, RegistryAccess, Omit<ConnectAccess, 'url'> {
  readonly connectUrl?: string
  readonly sqlUrl?: string
  readonly profile?: string
}

const FLAGS = { registry: '--registry', connect: '--connect-url', sql: '--sql-url' }
const PROGRAMS = { registry: 'schema-registry', connect: 'connect', sql: 'sql' }
const LOCAL_REGISTRY = 'http://127.0.0.1:8081'

/**
 * Runs `work` with the servers of one environment. The default addresses on this machine apply only together with the
 * default broker, so that one plan never mixes a remote cluster with local servers.
 */
export async function withServices<T>(
  flags: ServiceFlags,
  needs: { readonly needed: readonly string[]; readonly wantsAll: boolean },
  work: (services: Services) => Promise<T>,
): Promise<T> {
  const { bootstrapServer, commandConfig } = flags
  const isUsed = async (service: keyof typeof FLAGS, { url, isDefault }: { url: string; isDefault: boolean }) => {
    const isNeeded = needs.needed.includes(service)
    if (!isNeeded && !needs.wantsAll) return false
    if (!isDefault || (bootstrapServer === null && commandConfig === undefined && (await isListening(url)))) return true
    if (!isNeeded) return false
    throw new UsageError(
      `the files need a ${PROGRAMS[service]} server; give its URL with ${FLAGS[service]}, or start the broker --with ${PROGRAMS[service]}`,
    )
  }
  const accessOf = (service: 'connect' | 'sql', url: string | undefined) =>
    findServiceAccess(service, { ...flags, ...(url !== undefined && { url }) }, commandConfig ?? null)
  const [connectAccess, sqlAccess] = [accessOf('connect', flags.connectUrl), accessOf('sql', flags.sqlUrl)]
  const hasRegistry =
    flags.registry !== null ||
    (commandConfig !== undefined && readSettingsFile(commandConfig).entries.has('schema.registry.url'))
  const others = {
    connect: (await isUsed('connect', connectAccess)) ? connectServiceOf(connectAccess) : undefined,
    sql: (await isUsed('sql', sqlAccess)) ? sqlServiceOf(sqlAccess) : undefined,
    databases: needs.needed.includes('databases') ? await loadDatabases(flags) : undefined,
  }
  if (!(await isUsed('registry', { url: LOCAL_REGISTRY, isDefault: !hasRegistry })))
    return withClient(flags, (client) => work({ ...others, client }))
  const { withRegistry } = await import('../schema/registry-access.ts')
  return withRegistry(flags, (registry) => withClient(flags, (client) => work({ ...others, client, registry })))
}

/** The drivers are large, and most files need none. */
async function loadDatabases(flags: ServiceFlags): Promise<Services['databases']> {
  const [{ createDatabases }, { describeCatalog, readKafkaSettings }] = await Promise.all([
    import('@ottla/connect-databases/internal/declared-syncs'),
    import('../sync/create-sync.ts'),
  ])
  return createDatabases({
    variables: process.env,
    kafka: readKafkaSettings(flags),
    describeCatalog: (namespace) => describeCatalog(namespace, flags),
  })
}

function connectServiceOf(access: ConnectAccess): Services['connect'] {
  const service = { name: 'a Connect worker', advice: 'use --connect-url for another worker' }
  return {
    async request(method, path, body) {
      const text = await requestService(service, access, `${method} /${path.slice(1)}`, JSON.stringify(body))
      return JSON.parse(text || 'null')
    },
  }
}

function sqlServiceOf(access: SqlAccess): Services['sql'] {
  const client = createSqlClient(access)
  const explain = (cause: unknown): never => {
    if (cause instanceof SqlConnectionError)
      throw new ConnectionError('unreachable', `${cause.message} (use --sql-url for another server)`)
    if (!(cause instanceof SqlServerError)) throw cause
    throw Object.assign(new InputError(cause.message, { cause }), { statementText: cause.statementText })
  }
  return { execute: (statements) => client.execute(statements).catch(explain) }
}

function isListening(url: string): Promise<boolean> {
  const { hostname, port } = new URL(url)
  return new Promise((resolve) => {
    const socket = connect(Number(port), hostname, () => {
      socket.destroy()
      resolve(true)
    })
    socket.once('error', () => resolve(false))
  })
}
