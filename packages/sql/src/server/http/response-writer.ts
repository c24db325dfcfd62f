import type { OutgoingHttpHeaders, ServerResponse } from 'node:http'
import { Writable } from 'node:stream'
import type { Clock } from '@ottla/platform'

/** The number of characters after which the buffered text is written without waiting for the end of the turn. */
const CHUNK_LENGTH = 32 * 1024

interface ResponseOptions {
  readonly clock: Clock
  readonly type: string
  /** How long the client may leave the response unread before the connection is closed. */
  readonly stallTimeoutMs: number
  /** Sends each write as an HTTP/2 frame of its own, which is slower. */
  readonly isFramed?: boolean
}

/**
 * Writes a response of any length. It joins the writes of one turn of the event loop into one chunk, so a short response
 * leaves in one piece, and it makes the writer wait while the client does not read.
 */
export class ResponseWriter {
  /** Whether the client has closed the connection before the end of the response. */
  isClosed = false
  onClose: (() => void) | undefined
  readonly #response: ServerResponse
  readonly #options: ResponseOptions
  readonly #body: Writable
  #parts: string[] = []
  #length = 0
  #isFlushDue = false
  #isEnded = false
  #draining: Promise<void> | undefined
  #onDrain: (() => void) | undefined

  constructor(response: ServerResponse, options: ResponseOptions) {
    this.#response = response
    this.#options = options
    this.#body = options.isFramed ? writeOneAtATime(response) : response
    // An HTTP/2 response has no `destroyed` property, but the socket of its request stands for its stream.
    this.isClosed = response.req.socket.destroyed
    response.once('close', () => {
      this.#onDrain?.()
      if (this.#isEnded) return
      this.isClosed = true
      this.onClose?.()
    })
  }

  /** Whether the status has been sent, so that an error can only be reported in the body. */
  get hasStarted(): boolean {
    return this.#response.headersSent
  }

  /** Returns a promise if the caller must wait before it writes more. The promise never rejects. */
  write(text: string): Promise<void> | undefined {
    if (text !== '') this.#parts.push(text)
    this.#length += text.length
    if (this.#length >= CHUNK_LENGTH) this.flush()
    else if (!this.#isFlushDue) {
      this.#isFlushDue = true
      this.#options.clock.afterTurn(() => this.flush())
    }
    return this.#draining
  }

  flush(): void {
    const parts = this.#parts
    this.#parts = []
    this.#length = 0
    this.#isFlushDue = false
    if (this.#isEnded || this.isClosed) return
    if (!this.hasStarted) this.#response.writeHead(200, this.#headers).flushHeaders()
    for (const chunk of this.#options.isFramed || parts.length === 0 ? parts : [parts.join('')]) {
      if (!this.#body.write(chunk)) this.#draining ??= this.#waitForDrain()
    }
  }

  end(text = ''): void {
    if (this.#isEnded || this.isClosed) return
    if (this.#options.isFramed) {
      void this.write(text)
      this.flush()
    }
    const body = this.#options.isFramed ? undefined : this.#parts.join('') + text
    this.#isEnded = true
    if (!this.hasStarted)
      this.#response.writeHead(200, { ...this.#headers, 'content-length': Buffer.byteLength(body ?? '') })
    this.#body.end(body)
  }

  /** Discards the text that has not been sent, so that an error response can take its place. */
  abandon(): void {
    this.#isEnded = true
  }

  get #headers(): OutgoingHttpHeaders {
    return { 'content-type': this.#options.type, 'x-content-type-options': 'nosniff' }
  }

  #waitForDrain(): Promise<void> {
    const timer = this.#options.clock.setTimer(this.#options.stallTimeoutMs, () => this.#response.destroy())
    return new Promise((resolve) => {
      const onDrain = () => {
        timer.cancel()
        this.#body.off('drain', onDrain).off('finish', onDrain)
        this.#draining = undefined
        this.#onDrain = undefined
        resolve()
      }
      this.#onDrain = onDrain
      this.#body.on('drain', onDrain).on('finish', onDrain)
    })
  }
}

/** Node joins the writes that wait for an HTTP/2 stream into one frame, so each write must wait for the one before it. */
function writeOneAtATime(response: ServerResponse): Writable {
  const writable = new Writable({
    decodeStrings: false,
    write: (chunk: string, _encoding, done) => void response.write(chunk, done),
    final(done) {
      response.end()
      done()
    },
  })
  return writable.on('error', () => response.destroy())
}
