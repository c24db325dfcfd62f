import { join } from 'node:path'
import type { ConsoleFlags } from 'ottla-console/console-flags'
import type { ConsolePlace } from 'ottla-console/open-console'
import type { Companion, CompanionContext } from './companion.ts'
import { startInThread } from './companion-thread.ts'

export interface ConsoleThreadData {
  readonly place: ConsolePlace
  /** Default values for the console's flags. Environment variables override them. */
  readonly defaults: Partial<ConsoleFlags>
}

/** Runs the console in a worker thread, so that searches and filters cannot block the broker. */
export async function startConsoleCompanion(context: CompanionContext): Promise<Companion> {
  const { listener, access, platform, dataFolder, find } = context
  const [registry, connect, sql, tables] = await Promise.all(['schema-registry', 'connect', 'sql', 'tables'].map(find))
  const defaults = {
    history: join(dataFolder, 'console-history'),
    ...(registry && { registry: registry.url }),
    ...(connect && { connect: connect.url }),
    ...(sql && { sql: sql.url }),
    ...(tables && { tables: tables.url }),
  }
  const data: ConsoleThreadData = { place: { listener, ...access }, defaults }
  return startInThread('console-thread', data, platform.logger)
}
