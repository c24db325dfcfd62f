import { type Clock, nextTurn } from '@ottla/platform'

export type CallSite = NodeJS.CallSite & { getEnclosingLineNumber?(): number; getEnclosingColumnNumber?(): number }

/** The maximum number of stack frames to inspect. It exceeds the length of any real chain of awaits. */
const FRAMES_MAX = 200

let instanceCount = 0

/**
 * Detects that a consumer's own handler or loop body is awaiting `close`, which in turn waits for that handler or body.
 *
 * V8's async stack traces list the functions that await the current one. That is exactly the question here, and it costs nothing
 * per record. `AsyncLocalStorage` cannot tell `await close()` from `void close()`. If an
 * engine or a hand-made promise hides the chain, `close` falls back to its timeout.
 */
export class OwnCaller {
  /** Awaits a handler's result inside a stack frame whose name is unique to this consumer. */
  readonly awaitHandler: (
    result: unknown,
    onDone: (value: unknown) => void,
    onFailed: (error: unknown) => unknown,
  ) => Promise<void>
  readonly #handlerFrame = `consumerHandler${++instanceCount}`
  #loopFunction: string | undefined

  constructor() {
    // Bun takes the name of an async frame only from the source text.
    const awaitNamed =
      process.versions.bun === undefined
        ? undefined
        : new Function(`return async function ${this.#handlerFrame}(result) { return await result }`)()
    this.awaitHandler = async (result, onDone, onFailed) => {
      let value: unknown
      try {
        value = await (awaitNamed?.(result) ?? result)
      } catch (error) {
        await onFailed(error)
        return
      }
      onDone(value)
    }
    Object.defineProperty(this.awaitHandler, 'name', { value: this.#handlerFrame })
  }

  /** Remembers the function that has called `method`, which is the one with the `for await` loop. Returns its top frames. */
  beginLoop(method: object): CallSite[] {
    const sites = captureCallSites(method, 3)
    // Bun drops the frame of `method` if it has made a tail call to the caller of this function.
    const site = sites[0] ?? captureCallSites(this.beginLoop, 2)[1]
    this.#loopFunction = site && identifyFunction(site)
    return site === undefined ? [] : [site, ...sites.slice(1)]
  }

  /**
   * Returns whether the calling function is being awaited by one of this consumer's handlers, by its `for await` loop,
   * or by neither (`undefined`). The calling function must await the result directly.
   */
  async find(clock: Clock): Promise<'handler' | 'loop' | undefined> {
    // Wait for one iteration of the event loop. By then the callers are awaiting their promises, and so appear in the
    // async stack trace.
    await nextTurn(clock)
    const sites = captureCallSites(captureCallSites)
    if (sites.some((site) => site.getFunctionName() === this.#handlerFrame)) return 'handler'
    return sites.some((site) => identifyFunction(site) === this.#loopFunction) ? 'loop' : undefined
  }
}

export function identifyFunction(site: CallSite): string {
  const start = `${site.getEnclosingLineNumber?.()}:${site.getEnclosingColumnNumber?.()}`
  return `${site.getFileName()}:${start} ${site.getFunctionName()}`
}

export function captureCallSites(above: object, limit = FRAMES_MAX): CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error
  // `Reflect.set` does not throw if the intrinsics are frozen.
  Reflect.set(Error, 'prepareStackTrace', (_error: Error, sites: CallSite[]) => sites)
  Reflect.set(Error, 'stackTraceLimit', limit)
  try {
    const trace: { stack?: unknown } = {}
    Error.captureStackTrace(trace, above as () => void)
    return Array.isArray(trace.stack) ? trace.stack : []
  } finally {
    Reflect.set(Error, 'prepareStackTrace', prepareStackTrace)
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit)
  }
}
