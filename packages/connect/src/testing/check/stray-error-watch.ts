import { AsyncLocalStorage } from 'node:async_hooks'

type Emit = (event: string | symbol, ...parameters: unknown[]) => boolean

/**
 * Passes the uncaught errors of a connector's code to its task, as a worker's process does. A listener would not be enough,
 * because the test runner has its own, which fails the test. The errors of other code still reach that one.
 */
export class StrayErrorWatch {
  static readonly #handlers = new AsyncLocalStorage<(error: unknown) => void>()
  static #count = 0
  static #restore = () => {}

  constructor() {
    if (StrayErrorWatch.#count++ > 0) return
    const emitter = process as unknown as { emit: Emit }
    const { emit } = emitter
    emitter.emit = (event, ...parameters) => {
      const isStray = event === 'uncaughtException' || event === 'unhandledRejection'
      const onError = isStray ? StrayErrorWatch.#handlers.getStore() : undefined
      if (onError === undefined) return emit.call(process, event, ...parameters)
      onError(parameters[0])
      return true
    }
    StrayErrorWatch.#restore = () => {
      emitter.emit = emit
    }
  }

  guard<T>(onError: (error: unknown) => void, run: () => T): T {
    return StrayErrorWatch.#handlers.run(onError, run)
  }

  close(): void {
    if (--StrayErrorWatch.#count === 0) StrayErrorWatch.#restore()
  }
}
