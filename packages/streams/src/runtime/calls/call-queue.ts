import { inspect } from 'node:util'
import { type Caller, CallRunner, type CompletePolicy, type HandlerWatch } from '@ottla/client/internal/user-code'
import type { CallInput, CallSpec } from '../../operators/call.ts'
import { ProcessingFailure } from '../../operators/processing-failure.ts'
import type { RecordMetadata } from '../../record.ts'

/** A record that waits for the result of its call. */
export interface PendingCall extends CallInput<unknown, unknown> {
  readonly origin: RecordMetadata
  /** The run of the task that waits for it. */
  readonly owner: { readonly isClosed: boolean }
  succeed(result: unknown): void
  /** Reports that the record is bad. */
  fail(error: unknown): void
}

/** Makes the calls of one step. */
export interface CallQueue {
  readonly spec: CallSpec
  /** True if a call can be judged only by the outcome of further ones. */
  readonly needsComparison: boolean
  add(call: PendingCall): void
  /** Starts the calls that have been added, as far as there is room. Only a queue that waits for them returns a promise. */
  start(): Promise<void> | undefined
  /** Aborts and forgets the calls of owners that have closed. */
  dropClosed(): void
}

export interface ThreadCallParts {
  readonly watch: HandlerWatch
  readonly policy: CompletePolicy
  onChanged(): void
  onFatal(error: unknown): void
}

/**
 * The calls of one step for all tasks of a thread, under the rules for the user's code. They share its concurrency, and
 * a record of one partition can show that one of another is bad.
 */
export class ThreadCallQueue implements CallQueue {
  readonly spec: CallSpec
  readonly #runner: CallRunner<PendingCall>
  /** The calls for which the runner has had no room yet, from `#next` on. */
  #backlog: PendingCall[] = []
  #next = 0
  #isStopping = false

  constructor(name: string, spec: CallSpec, { watch, policy, onChanged, onFatal }: ThreadCallParts) {
    const caller: Caller<PendingCall> = {
      laneOf: ({ key }) => laneOf(key),
      passing: 'none',
      keyOf: () => undefined,
      // The partitions limit the bytes that they read ahead.
      sizeOf: () => 0,
      locate: ({ origin }) => origin,
      call: (calls, context) => context.limit(invoke(spec, calls, context), spec.timeoutMs),
      setAside: (call, { error }) => call.fail(error),
      onFinished: (calls, results, isSetAside) => {
        const problem = isSetAside ? undefined : deliver(name, calls, results)
        if (problem !== undefined) onFatal(problem)
      },
      isLost: ({ owner }) => owner.isClosed,
      isObsolete: ({ owner }) => owner.isClosed || this.#isStopping,
      onDropped: () => {},
      onFatal: (error) => {
        this.#isStopping = true
        onFatal(error)
      },
      onChanged: () => {
        this.start()
        onChanged()
      },
    }
    this.spec = spec
    this.#runner = new CallRunner(caller, { watch, policy, concurrency: spec.concurrency })
  }

  get needsComparison(): boolean {
    return this.#runner.heldCount > 0 && this.#runner.hasRoom
  }

  get isCalling(): boolean {
    return this.#runner.isCalling
  }

  /** When the oldest running call began, on the monotonic clock. */
  get busySinceMs(): number | undefined {
    return this.#runner.findBusySinceMs()
  }

  add(call: PendingCall): void {
    this.#backlog.push(call)
  }

  start(): undefined {
    while (this.#next < this.#backlog.length && !this.#isStopping && this.#runner.hasRoom) {
      const calls = this.#backlog.slice(this.#next, this.#next + this.spec.batchSize)
      this.#next += calls.length
      if (2 * this.#next >= this.#backlog.length) {
        this.#backlog = this.#backlog.slice(this.#next)
        this.#next = 0
      }
      this.#runner.add(calls)
    }
  }

  dropClosed(): void {
    const isClosed = ({ owner }: PendingCall) => owner.isClosed
    this.#backlog = this.#backlog.slice(this.#next).filter((call) => !isClosed(call))
    this.#next = 0
    this.#runner.abort(isClosed)
    this.#runner.drop(isClosed)
  }

  /** Lets the running calls finish, and starts no others. */
  stop(): void {
    this.#isStopping = true
    this.#runner.drop(() => true)
  }

  /** Call it after the tasks have closed. */
  close(): void {
    this.stop()
    this.#runner.close()
  }
}

/** Makes each call once, and alone. A test driver has neither time for retries nor other records to compare with. */
export class DirectCallQueue implements CallQueue {
  readonly spec: CallSpec
  readonly needsComparison = false
  readonly #name: string
  readonly #calls: PendingCall[] = []

  constructor(name: string, spec: CallSpec) {
    this.#name = name
    this.spec = spec
  }

  add(call: PendingCall): void {
    this.#calls.push(call)
  }

  async start(): Promise<void> {
    for (const call of this.#calls.splice(0)) {
      const problem = await invoke(this.spec, [call], new AbortController()).then(
        (results) => deliver(this.#name, [call], results),
        (error: unknown) => call.fail(error),
      )
      if (problem !== undefined) throw problem
    }
  }

  dropClosed(): void {
    this.#calls.length = 0
  }
}

function invoke({ run }: CallSpec, calls: readonly PendingCall[], context: Parameters<CallSpec['run']>[1]) {
  return run(
    calls.map(({ key, value }) => ({ key, value })),
    context,
  )
}

/** Passes the results to their records. Returns an error if they do not fit, which is the fault of no record. */
function deliver(name: string, calls: readonly PendingCall[], results: unknown): Error | undefined {
  if (!Array.isArray(results) || results.length !== calls.length) {
    const found = Array.isArray(results) ? `${results.length} results` : 'no array'
    return new ProcessingFailure(
      'processing',
      `the call ${name} returned ${found} for ${calls.length} records: return one result for each`,
    )
  }
  for (const [index, call] of calls.entries()) call.succeed(results[index])
  return undefined
}

const COMPLETE = { sorted: true, depth: null, maxArrayLength: null, maxStringLength: null }

/** Equal keys get the same lane, also if they are objects. Records without a key have no order to keep. */
function laneOf(key: unknown): unknown {
  if (key instanceof Uint8Array) return Buffer.from(key).toString('latin1')
  return typeof key === 'object' ? ((key && inspect(key, COMPLETE)) ?? undefined) : key
}
