import { HttpError } from '@ottla/http-server'
import type { Timer } from '@ottla/platform'
import { writableTopic } from '../records/writing.ts'
import { checked, parseBody } from '../routing/input.ts'
import { requireUnencoded, withoutByteOrderMark } from '../routing/request-body.ts'
import { protectiveHeaders, watchUnsent } from '../routing/responses.ts'
import type { Call } from '../routing/route.ts'
import { ObjectSplitter } from './object-splitter.ts'
import { type Failure, failureOf, type Prepared, prepare, recordShape, send } from './produced-record.ts'

/** Reading pauses while this many chunks or bytes are waiting for their delivery reports. */
const IN_FLIGHT_CHUNKS_MAX = 64
const IN_FLIGHT_BYTES_MAX = 1024 * 1024
/**
 * The size limit for delivery reports that have not been sent to the client, which is enough for about 100,000 records.
 * Many clients read nothing until they have sent their entire request body.
 */
const UNSENT_BYTES_MAX = 16 * 1024 * 1024
/**
 * The number of bytes that each unsent delivery report counts against the proxy's memory quota. Counting only request
 * bytes would not be enough, because a record can be as short as two bytes.
 */
const REPORT_BYTES = 200

/**
 * Produces the records of a request body as they arrive, and responds with one delivery report per record, in order.
 */
export class ProduceStream {
  readonly #call: Call
  readonly #splitter: ObjectSplitter
  /** One promise per in-flight chunk, which resolves when its reports and all earlier ones are written. */
  readonly #reported: Promise<void>[] = []
  #heldBytes = 0
  #silence: Timer | undefined

  constructor(call: Call) {
    this.#call = call
    this.#splitter = new ObjectSplitter(call.services.limits.bodyBytes)
  }

  async run(): Promise<void> {
    const { caller, params, request, response, services } = this.#call
    requireUnencoded(request)
    await writableTopic(caller, params.topic_name!)
    try {
      await this.#readAll()
    } catch (error) {
      if (request.destroyed && !request.complete) return
      if (this.#reported.length === 0) throw error
      this.#report([failureOf(error, this.#call)], 0)
    } finally {
      this.#silence?.cancel()
      await this.#reported.at(-1)
      this.#hold(-this.#heldBytes)
    }
    response.end()
    watchUnsent(response, services)
  }

  async #readAll(): Promise<void> {
    const { request, services } = this.#call
    let isFirst = true
    this.#endAfter(services.limits.bodyWithinMs)
    for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      this.#endAfter(services.limits.stallMs)
      await this.#take(isFirst ? withoutByteOrderMark(chunk) : chunk)
      isFirst = false
      await this.#waitForCapacity()
      if (services.stopping.aborted)
        throw new HttpError(503, 'the proxy is stopping; records without a report were not written')
      this.#endAfter(services.limits.bodyWithinMs)
    }
    if (this.#splitter.heldBytes > 0) throw new HttpError(400, 'the body ends in the middle of a record')
    if (this.#reported.length === 0) throw new HttpError(400, 'the body has no record')
  }

  async #take(chunk: Buffer): Promise<void> {
    const entries: (Prepared | Failure)[] = []
    const heldBefore = this.#splitter.heldBytes
    this.#hold(chunk.length)
    try {
      for (const object of this.#splitter.split(chunk)) {
        this.#hold(REPORT_BYTES)
        entries.push(await this.#prepare(object))
      }
    } finally {
      const doneBytes = heldBefore + chunk.length - this.#splitter.heldBytes
      if (entries.length > 0) this.#report(entries, doneBytes)
      else this.#hold(-doneBytes)
    }
  }

  async #prepare(object: Buffer): Promise<Prepared | Failure> {
    try {
      const given = checked(recordShape, parseBody(object), 'the record', 400)
      return await prepare(this.#call, given, object.toString('latin1'))
    } catch (error) {
      return failureOf(error, this.#call)
    }
  }

  #report(entries: readonly (Prepared | Failure)[], bytes: number): void {
    const { response } = this.#call
    const [before, sending] = [this.#reported.at(-1), send(this.#call, entries)]
    const write = async () => {
      await before
      const reports = await sending
      if (!response.headersSent) response.writeHead(200, { 'content-type': 'application/json', ...protectiveHeaders })
      const text = reports.map((report) => `${JSON.stringify({ error_code: 200, ...report })}\r\n`).join('')
      this.#hold(-bytes)
      if (!response.destroyed) response.write(text, () => this.#hold(-entries.length * REPORT_BYTES))
    }
    this.#reported.push(write())
  }

  async #waitForCapacity(): Promise<void> {
    const { response } = this.#call
    const isFull = () => this.#reported.length > IN_FLIGHT_CHUNKS_MAX || this.#heldBytes > IN_FLIGHT_BYTES_MAX
    while (this.#reported.length > 1 && isFull()) await this.#reported.shift()
    const unsentBytes = response.writableLength
    if (unsentBytes < UNSENT_BYTES_MAX || response.destroyed) return
    await new Promise<void>((resolve) => {
      const goOn = () => {
        response.off('drain', goOn).off('close', goOn)
        resolve()
      }
      response.on('drain', goOn).on('close', goOn)
    })
  }

  #hold(bytes: number): void {
    const { bodyBytes } = this.#call.services.quotas
    // Never release more bytes from the quota than this stream holds. All of its bytes are released when the request
    // ends, but the last delivery reports may be flushed after that.
    const change = Math.max(bytes, -this.#heldBytes)
    if (change > 0) bodyBytes.take(change)
    else bodyBytes.release(-change)
    this.#heldBytes += change
  }

  #endAfter(delayMs: number): void {
    const { request, services } = this.#call
    this.#silence?.cancel()
    this.#silence = services.clock.setTimer(delayMs, () => request.socket?.destroy())
  }
}
