/** Entry point of the worker thread for `--with tables`. */
import { workerData } from 'node:worker_threads'
import { serveInThread } from './companions/serve-in-thread.ts'
import { openTables } from './tables/serve-tables.ts'

serveInThread(openTables(workerData))
