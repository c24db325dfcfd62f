/** The entry of the thread in which `--with connect` runs its worker. */
import { workerData } from 'node:worker_threads'
import { NodeClock } from '@ottla/platform/node'
import { serveInThread } from './companions/serve-in-thread.ts'
import type { ConnectBeside } from './connect-worker/beside-broker.ts'
import { authenticateBrokerUsers } from './connect-worker/broker-users.ts'
import { openWorker } from './connect-worker/open-worker.ts'

const { properties, authAccess } = workerData as ConnectBeside
serveInThread(
  openWorker({ properties, authenticate: authAccess && authenticateBrokerUsers(authAccess, new NodeClock()) }),
)
