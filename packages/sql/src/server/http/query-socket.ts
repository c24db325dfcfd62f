import type { WebSocket } from '@ottla/http-server/websocket'
import type { Clock } from '@ottla/platform'
import type { Row } from '../../types/value.ts'
import type { QuerySink, ResultHeader } from '../queries/query-sink.ts'
import { ServiceError } from '../service-error.ts'
import { toFieldInfo } from '../statements/entity.ts'
import { layoutOf } from './result-formats.ts'

/** The number of unsent bytes at which the query has to wait. */
const BUFFER_BYTES = 256 * 1024

/** Sends the results of a query over a WebSocket, one frame for each row. */
export class QuerySocket implements QuerySink {
  readonly signal: AbortSignal
  readonly #socket: WebSocket
  readonly #options: { readonly clock: Clock; readonly stallTimeoutMs: number }
  #writeRow: ((row: Row) => string) | undefined

  constructor(socket: WebSocket, options: { readonly clock: Clock; readonly stallTimeoutMs: number }) {
    const abort = new AbortController()
    this.signal = abort.signal
    this.#socket = socket
    this.#options = options
    socket.once('close', () => abort.abort(new ServiceError('badRequest', 'The client has closed the connection.')))
  }

  start({ kind, columns }: ResultHeader): void {
    if (kind === 'print') return
    this.#writeRow = layoutOf(columns).writeRow
    this.#socket.send(JSON.stringify(columns.map(toFieldInfo)))
  }

  writeRow(row: Row, isTombstone: boolean): Promise<void> | undefined {
    return this.#send(`{"row":{"columns":${this.#writeRow!(row)}${isTombstone ? ',"tombstone":true' : ''}}}`)
  }

  writeLine(line: string): Promise<void> | undefined {
    return this.#send(JSON.stringify(line))
  }

  /** Sends the last frame. ksqlDB's clients expect the field `error` even after a success. */
  close(code: 1000 | 1003 | 1011, error: string): void {
    this.#socket.send(JSON.stringify({ error }))
    this.#socket.close(code, code === 1000 ? error : undefined)
  }

  #send(frame: string): Promise<void> | undefined {
    if (this.#socket.bufferedAmount < BUFFER_BYTES) return void this.#socket.send(frame)
    const timer = this.#options.clock.setTimer(this.#options.stallTimeoutMs, () => this.#socket.terminate())
    // The callback also runs if the socket closes first, and `signal` then ends the query.
    return new Promise<void>((resolve) => this.#socket.send(frame, () => resolve())).then(() => timer.cancel())
  }
}
