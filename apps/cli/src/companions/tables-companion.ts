import { resolve } from 'node:path'
import { ORIGINS_SETTING } from '@ottla/app-kit/allowed-origins'
import { splitList } from '@ottla/platform'
import type { TablesPlan } from '../tables/serve-tables.ts'
import { type Companion, type CompanionContext, findSettingOwner } from './companion.ts'
import { startInThread } from './companion-thread.ts'

/** Runs the table server in a worker thread. The companion Connect worker writes its tables. */
export async function startTablesCompanion({
  listener,
  access,
  platform,
  dataFolder,
  authorizer,
  find,
}: CompanionContext): Promise<Companion> {
  const [registry, connect] = await Promise.all([find('schema-registry'), find('connect')])
  const settings = Object.fromEntries(
    Object.entries(access.settings).filter(([name]) => findSettingOwner(name) === 'tables'),
  )
  if (!settings['iceberg.catalog.uri']) settings['iceberg.catalog.warehouse'] ||= resolve(dataFolder, 'tables')
  const plan: TablesPlan = {
    listener,
    settings,
    connectUrl: connect!.url,
    access: { ...(registry && { 'schema.registry.url': registry.url }), ...access.settings },
    saslMechanisms: access.saslMechanisms,
    sharesLogin: authorizer === undefined,
    allowedOrigins: splitList(access.settings[ORIGINS_SETTING]),
  }
  return startInThread('tables-thread', plan, platform.logger)
}
