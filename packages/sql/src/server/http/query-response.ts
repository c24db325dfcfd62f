import type { ServerResponse } from 'node:http'
import type { Clock, Timer } from '@ottla/platform'
import type { MaybePromise } from '@ottla/streams'
import type { Row } from '../../types/value.ts'
import type { QueryEnding, QuerySink, ResultHeader } from '../queries/query-sink.ts'
import { ServiceError } from '../service-error.ts'
import { ResponseWriter } from './response-writer.ts'
import { DELIMITED, needsFrames, type ResultEncoder, type ResultFormat } from './result-formats.ts'

const KEEP_ALIVE_MS = 1000

const printEncoder: ResultEncoder = {
  header: '',
  keepAlive: '\n',
  row: () => '',
  end: () => '',
  error: (body) => `${JSON.stringify(body)}\n`,
}

/** Sends the results of a query as an HTTP response. */
export class QueryResponse implements QuerySink {
  readonly #writer: ResponseWriter
  readonly #format: ResultFormat
  readonly #clock: Clock
  #encoder: ResultEncoder | undefined
  #abort: AbortController | undefined
  #keepAlive: Timer | undefined
  #isIdle = true

  constructor(
    response: ServerResponse,
    format: ResultFormat,
    options: { readonly clock: Clock; readonly stallTimeoutMs: number },
  ) {
    const { clock, stallTimeoutMs } = options
    const isFramed = needsFrames(format, response.req)
    this.#writer = new ResponseWriter(response, { clock, stallTimeoutMs, isFramed, type: format.type })
    this.#format = format
    this.#clock = options.clock
  }

  get signal(): AbortSignal {
    if (this.#abort === undefined) {
      const abort = new AbortController()
      this.#abort = abort
      this.#writer.onClose = () => abort.abort(new ServiceError('badRequest', 'The client has closed the connection.'))
      if (this.#writer.isClosed) this.#writer.onClose()
    }
    return this.#abort.signal
  }

  start(header: ResultHeader): MaybePromise<void> {
    if (header.kind === 'print' && !this.#format.canPrint) {
      throw new ServiceError('notAcceptable', `PRINT responds with lines of text. Accept ${DELIMITED}.`)
    }
    const begin = (encoder: ResultEncoder) => {
      this.#encoder = encoder
      void this.#writer.write(encoder.header)
      if (header.kind !== 'pull' && encoder.keepAlive !== undefined) this.#sendKeepAlives(encoder.keepAlive)
    }
    const encoder = header.kind === 'print' ? printEncoder : this.#format.open(header)
    return encoder instanceof Promise ? encoder.then(begin) : begin(encoder as ResultEncoder)
  }

  writeRow(row: Row, isTombstone: boolean): Promise<void> | undefined {
    this.#isIdle = false
    return this.#writer.write(this.#encoder!.row(row, isTombstone))
  }

  writeLine(line: string): Promise<void> | undefined {
    this.#isIdle = false
    return this.#writer.write(`${line}\n`)
  }

  end(ending: QueryEnding): void {
    this.#keepAlive?.cancel()
    this.#writer.end(this.#encoder?.end(ending))
  }

  /** Ends the response with an error. Returns false if nothing was sent yet, so that the error can have its own status. */
  fail(describeError: () => object): boolean {
    this.#keepAlive?.cancel()
    if (this.#writer.isClosed) return true
    if (this.#writer.hasStarted) this.#writer.end(this.#encoder!.error(describeError()))
    else this.#writer.abandon()
    return this.#writer.hasStarted
  }

  #sendKeepAlives(text: string): void {
    this.#keepAlive = this.#clock.setTimer(KEEP_ALIVE_MS, () => {
      if (this.#isIdle) void this.#writer.write(text)
      this.#isIdle = true
      this.#sendKeepAlives(text)
    })
  }
}
