/** The warnings of validation that need the database. */
import type { SettingWarning, ValidationContext } from '@ottla/connect'
import { losesNull } from '../../events/captured-table.ts'
import { ChangeEvents } from '../../events/change-events.ts'
import {
  CONNECT_TIMEOUT_SECONDS,
  replacesNulls,
  TABLES_MAX,
  warnOfReplacedNulls,
} from '../../events/column-warnings.ts'
import { type CdcSettings, connectionOptions, snapshotPlanOf } from '../cdc-settings.ts'
import { capturedTables } from '../publication.ts'
import { openSession } from '../session.ts'
import { findBlockedWrites } from './blocked-writes.ts'

/** Describes the tables as a snapshot would, and returns the gaps that it would report as warnings. */
export async function findCatalogWarnings(settings: CdcSettings, given: ValidationContext): Promise<SettingWarning[]> {
  // An exact copy has none of these faults.
  if (settings['copy.exact']) return []
  const warnings: SettingWarning[] = []
  const reportGap: ValidationContext['reportGap'] = (gaps) => {
    for (const gap of typeof gaps === 'string' ? [] : [gaps].flat())
      warnings.push({ setting: gap.code === 'FIELD_DROPPED' ? 'include.unknown.datatypes' : 'database.user', gap })
  }
  const context = { ...given, taskId: 0, reportGap }
  const format = settings['record.format'] === 'legacy' ? 'legacy' : 'debezium'
  const options = connectionOptions(settings, {
    ...context.properties,
    'driver.connectTimeout': String(CONNECT_TIMEOUT_SECONDS),
  })
  const session = await openSession({ settings, context, options, format, events: new ChangeEvents(settings, context) })
  try {
    const nullable: string[] = []
    for (const listed of (await capturedTables(session.client, settings)).slice(0, TABLES_MAX)) {
      const { table } = await session.tables.ofTable(listed, { skipsUnused: true })
      const columns = table.valueIndexes.map((index) => table.definition.columns[index]!).filter(losesNull)
      for (const { name } of replacesNulls(given.pipeline) ? columns : []) nullable.push(`${table.name}.${name}`)
    }
    // Those identities are set before the publication is.
    const checksWrites = snapshotPlanOf(settings).streams && settings['replica.identity.autoset.values'].length === 0
    const blocked = checksWrites ? await findBlockedWrites(session, { isPlanned: true }) : []
    return [
      ...blocked.map((gap) => ({ setting: 'publication.autocreate.mode', gap })),
      ...warnOfReplacedNulls(nullable, given.pipeline),
      ...warnings,
    ]
  } finally {
    await session.client.close()
  }
}
