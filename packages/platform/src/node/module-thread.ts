import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { type MessagePort, type ResourceLimits, Worker } from 'node:worker_threads'
import { NICENESS } from './workers.ts'

export { MessageChannel } from 'node:worker_threads'

/** The default export of a module that runs on a thread of its own. The thread ends when `serve` resolves. */
export interface ThreadProgram<Data> {
  serve(port: MessagePort, data: Data): Promise<void>
}

/**
 * The thread's entry point, as a string so that it survives bundling. Transpiled CommonJS nests its default export one
 * level deeper.
 */
const loader = `
import { getPriority, setPriority } from 'node:os'
import { parentPort, workerData as given } from 'node:worker_threads'
const { default: found } = await import(given.url)
const program = found?.serve === undefined ? found?.default : found
if (typeof program?.serve !== 'function') throw new TypeError(given.url + ': its default export is not ' + given.expected)
try {
  if (given.isBackground && process.platform === 'linux' && getPriority() < ${NICENESS}) setPriority(${NICENESS})
} catch {
  // A sandbox may forbid this, and the thread works at any priority.
}
await program.serve(parentPort, given.data)
process.exit(0)`

export interface ModuleThreadOptions {
  readonly data: unknown
  /** Describes the expected default export, for the error message. */
  readonly expected: string
  /** Node's command-line options for the thread. Defaults to the options of this process. */
  readonly execArgv?: readonly string[] | undefined
  readonly resourceLimits?: ResourceLimits
  /** Lowers the thread's priority once its module is loaded. Only Linux has per-thread priorities. */
  readonly isBackground?: boolean
}

/** Runs a module's `ThreadProgram` on a worker thread. A relative path is resolved against the working directory. */
export function startModuleThread(
  module: string | URL,
  { data, expected, execArgv, resourceLimits, isBackground }: ModuleThreadOptions,
): Worker {
  const url = module instanceof URL || module.startsWith('file:') ? String(module) : pathToFileURL(resolve(module)).href
  return new Worker(new URL(`data:text/javascript,${encodeURIComponent(loader)}`), {
    workerData: { url, data, expected, isBackground },
    resourceLimits,
    ...(execArgv !== undefined && { execArgv: [...execArgv] }),
  })
}
