import type { InterceptedRequest } from '@ottla/broker'
import { type ErrorName, errorCodes, KafkaError, type MessageInput } from '@ottla/protocol'
import { type Duration, millisecondsOf } from '../duration.ts'
import { checkNames } from '../options.ts'
import { type ApiName, checkApiName, type ResponseOf } from './api-names.ts'
import { FILTER_NAMES, fits, type RecordedRequest, type RequestFilter } from './recorded-requests.ts'

/** Selects the requests that a fault applies to. */
export interface FaultOptions<Name extends ApiName = ApiName> extends RequestFilter<Name> {
  /** How many requests the fault applies to. Default: 1. With `Infinity` it lasts until `cancel`. */
  readonly times?: number
}

/** A handle on an injected request fault. */
export interface Fault {
  /** How many requests the fault has been applied to. */
  readonly hits: number
  /** Resolves when the fault has been applied to its last request, or is cancelled. */
  readonly done: Promise<void>
  /** Removes the fault, so that it applies to no more requests. */
  cancel(): void
}

/** A response, or a function that computes one. Omitted fields get Kafka's defaults. */
export type Answer<Name extends ApiName> =
  | MessageInput<ResponseOf<Name>>
  | ((
      request: RecordedRequest<Name>,
      /** Lets the broker handle the request, and returns its response. */
      handle: () => Promise<ResponseOf<Name>>,
    ) => MessageInput<ResponseOf<Name>> | Promise<MessageInput<ResponseOf<Name>>>)

type Effect = (request: InterceptedRequest, recorded: RecordedRequest) => unknown

interface Rule {
  readonly kind: NonNullable<RecordedRequest['fault']>
  readonly api: ApiName
  readonly filter: RequestFilter
  readonly effect: Effect
  readonly onHit: () => void
  readonly cancel: () => void
}

/** How often a held request checks whether its client has disconnected. */
const HOLD_CHECK_MS = 50

/** Injects faults into the next requests of an API. A request gets the oldest fault that matches it. */
export class RequestFaults {
  readonly #rules = new Set<Rule>()
  readonly #onMistake: (error: unknown) => void

  /** `onMistake` receives errors thrown by the test's `when` and `answer` callbacks. */
  constructor(onMistake: (error: unknown) => void) {
    this.#onMistake = onMistake
  }

  /** Responds with an error code, without handling the request. */
  fail<Name extends ApiName>(api: Name, error: ErrorName, options?: FaultOptions<Name>): Fault {
    if (!Object.hasOwn(errorCodes, error) || error === 'NONE') {
      throw new TypeError(`'${error}' is not a Kafka error: use a name such as 'NOT_LEADER_OR_FOLLOWER'`)
    }
    return this.#add('fail', api, options, () => {
      throw new KafkaError(error)
    })
  }

  /** Handles the request after a delay in real time. Later requests on the same connection wait for it. */
  delay<Name extends ApiName>(api: Name, duration: Duration, options?: FaultOptions<Name>): Fault {
    const delayMs = millisecondsOf(duration)
    return this.#add('delay', api, options, async (request) => {
      await hold(request, delayMs)
      return request.handle()
    })
  }

  /** Neither handles the request nor responds. The connection stays silent until the client gives up. */
  drop<Name extends ApiName>(api: Name, options?: FaultOptions<Name>): Fault {
    return this.#add('drop', api, options, async (request) => {
      await hold(request, Number.POSITIVE_INFINITY)
      request.disconnect()
    })
  }

  /** Closes the connection without handling the request. */
  disconnect<Name extends ApiName>(api: Name, options?: FaultOptions<Name>): Fault {
    return this.#add('disconnect', api, options, (request) => request.disconnect())
  }

  /** Handles the request, sends half of the response, and closes the connection. The client cannot know the outcome. */
  cut<Name extends ApiName>(api: Name, options?: FaultOptions<Name>): Fault {
    return this.#add('cut', api, options, async (request) => request.cut(await request.handle()))
  }

  /** Responds with a response that the test supplies or computes. */
  answer<Name extends ApiName>(api: Name, answer: Answer<Name>, options?: FaultOptions<Name>): Fault {
    return this.#add('answer', api, options, async (request, recorded) => {
      try {
        const given: unknown = answer
        const response = typeof given === 'function' ? await given(recorded, async () => request.handle()) : given
        if (typeof response !== 'symbol') request.check(response)
        return response
      } catch (error) {
        if (!(error instanceof KafkaError || (error as Error)?.name === 'CloseConnection')) this.#onMistake(error)
        throw error
      }
    })
  }

  /** Cancels all pending request faults. */
  clear(): void {
    for (const rule of this.#rules) rule.cancel()
  }

  /** @internal */
  apply(request: InterceptedRequest, recorded: RecordedRequest): unknown {
    for (const rule of this.#rules) {
      if (rule.api !== recorded.api || !this.#fits(recorded, rule)) continue
      Object.assign(recorded, { fault: rule.kind })
      rule.onHit()
      return rule.effect(request, recorded)
    }
    return request.handle()
  }

  #fits(recorded: RecordedRequest, rule: Rule): boolean {
    try {
      return fits(recorded, rule.filter)
    } catch (error) {
      this.#onMistake(error)
      return false
    }
  }

  #add<Name extends ApiName>(kind: Rule['kind'], api: Name, options: FaultOptions<Name> = {}, effect: Effect): Fault {
    checkApiName(api)
    checkNames('a fault', options, ['times', ...FILTER_NAMES])
    const { times = 1 } = options
    if (!(times >= 1 && (Number.isInteger(times) || times === Number.POSITIVE_INFINITY))) {
      throw new TypeError(`times must be a positive integer or Infinity, not ${times}`)
    }
    let onDone!: () => void
    const done = new Promise<void>((resolve) => {
      onDone = resolve
    })
    const cancel = () => {
      this.#rules.delete(rule)
      onDone()
    }
    const fault = { hits: 0, done, cancel }
    const onHit = () => {
      fault.hits += 1
      if (fault.hits === times) cancel()
    }
    const rule: Rule = { kind, api, filter: options as RequestFilter, effect, onHit, cancel }
    this.#rules.add(rule)
    return fault
  }
}

/** Resolves after the delay, or sooner when the connection closes. */
async function hold(request: InterceptedRequest, delayMs: number): Promise<void> {
  const endMs = request.clock.monotonicMs() + delayMs
  while (!request.isClosing() && request.clock.monotonicMs() < endMs) {
    await request.clock.sleep(Math.min(HOLD_CHECK_MS, endMs - request.clock.monotonicMs()))
  }
}
