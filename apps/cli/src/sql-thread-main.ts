/** Entry point of the worker thread for `--with sql`. */
import { workerData } from 'node:worker_threads'
import { parseAppSettings } from 'ottla-sql/app-settings'
import { openSql } from 'ottla-sql/open-sql'
import type { Companion } from './companions/companion.ts'
import { serveInThread } from './companions/serve-in-thread.ts'
import type { SqlThreadData } from './companions/sql-companion.ts'

async function start({ settings, saslMechanisms }: SqlThreadData): Promise<Companion> {
  const app = parseAppSettings(settings)
  return openSql({ ...app, server: { ...app.server, saslMechanisms } })
}

serveInThread(start(workerData))
