/** Entry point of the worker thread for `--with console`. */
import { workerData } from 'node:worker_threads'
import { Command } from 'commander'
import { addConsoleFlags, type ConsoleFlags } from 'ottla-console/console-flags'
import { openConsole } from 'ottla-console/open-console'
import type { ConsoleThreadData } from './companions/console-companion.ts'
import { serveInThread } from './companions/serve-in-thread.ts'

const { place, defaults } = workerData as ConsoleThreadData
const flags = addConsoleFlags(new Command()).parse([], { from: 'user' }).opts<ConsoleFlags>()

serveInThread(openConsole(place, { ...defaults, ...flags }))
