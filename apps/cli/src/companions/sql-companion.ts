import { join } from 'node:path'
import { addressOf } from '@ottla/app-kit/listen-address'
import { isRegistrySetting } from '@ottla/app-kit/registry-settings'
import type { Companion, CompanionContext } from './companion.ts'
import { startInThread } from './companion-thread.ts'

/** The `workerData` of the `--with sql` thread. */
export interface SqlThreadData {
  /** The settings, as in a `ksql-server.properties`. */
  readonly settings: ReadonlyMap<string, string>
  readonly saslMechanisms: readonly string[]
}

/** Runs the SQL server in a worker thread, connected to the companion registry and Connect worker if they run. */
export async function startSqlCompanion({
  listener,
  access,
  platform,
  dataFolder,
  authorizer,
  find,
}: CompanionContext): Promise<Companion> {
  const [registry, connect] = await Promise.all([find('schema-registry'), find('connect')])
  const given = Object.entries(access.settings)
  const hasRegistryLogin = given.some(([name]) => /(basic|bearer)\.auth\./.test(name))
  const toSqlName = (name: string) =>
    isRegistrySetting(name) ? `ksql.schema.registry.${name.replace(/^schema\.registry\./, '')}` : name
  const settings = new Map([
    ['ksql.streams.state.dir', join(dataFolder, 'sql-state')],
    ['ksql.connect.url', connect?.url ?? ''],
    ['ksql.schema.registry.url', registry?.url ?? ''],
    ...(registry?.writeToken === undefined || hasRegistryLogin
      ? []
      : [['ksql.schema.registry.bearer.auth.token', registry.writeToken] as const]),
    ...given.map(([name, value]) => [toSqlName(name), value] as const),
    ['listeners', `http://${addressOf(listener.host, listener.port).replace('*', '')}`],
    ['shared.login', String(authorizer === undefined)],
  ])
  const data: SqlThreadData = { settings, saslMechanisms: access.saslMechanisms }
  return startInThread('sql-thread', data, platform.logger)
}
