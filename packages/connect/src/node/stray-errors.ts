import { AsyncLocalStorage } from 'node:async_hooks'
import type { Guard } from '../worker/worker-parts.ts'

/**
 * Makes an uncaught exception or unhandled rejection in connector code fail the task that caused it, instead of ending
 * the process. Errors from any other origin go to `onFatal`. Call this only from an application that owns its process.
 */
export function guardProcess(onFatal: (error: unknown) => void): Guard {
  const handlers = new AsyncLocalStorage<(error: unknown) => void>()
  const dispatch = (error: unknown) => (handlers.getStore() ?? onFatal)(error)
  process.on('uncaughtException', dispatch).on('unhandledRejection', dispatch)
  return (onError, run) => handlers.run(onError, run)
}
