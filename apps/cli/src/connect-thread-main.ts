/** Entry point of the worker thread for `--with connect`. */
import { workerData } from 'node:worker_threads'
import { NodeClock } from '@ottla/platform/node'
import { openWorker } from 'ottla-connect/open-worker'
import type { ConnectThreadData } from './companions/connect-companion.ts'
import { authenticateBrokerUsers } from './companions/connect-users.ts'
import { serveInThread } from './companions/serve-in-thread.ts'

const { properties, authAccess } = workerData as ConnectThreadData
serveInThread(
  openWorker({ properties, authenticate: authAccess && authenticateBrokerUsers(authAccess, new NodeClock()) }),
)
