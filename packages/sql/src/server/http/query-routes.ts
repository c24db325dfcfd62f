import type { Route } from '@ottla/http-server/api'
import { ServiceError } from '../service-error.ts'
import { describeLateError, explainLateError, type SqlCall } from './endpoint.ts'
import { END_OF_ROWS, parseTableRead, TABLE_ROWS_PATH, toBase64 } from './peer-client.ts'
import { QueryResponse } from './query-response.ts'
import { QuerySocket } from './query-socket.ts'
import { parseJsonObject, toSqlRequest } from './request-body.ts'
import { ResponseWriter } from './response-writer.ts'
import { chooseFormat } from './result-formats.ts'

const PING_EVERY_MS = 30_000

export const queryRoutes: readonly Route<SqlCall>[] = [
  { method: 'POST', path: '/query', isStreaming: true, handle: (call) => runQuery(call, 'query') },
  { method: 'POST', path: '/query-stream', isStreaming: true, handle: (call) => runQuery(call, 'query-stream') },
  { method: 'GET', path: '/ws/query', isStreaming: true, handle: runSocketQuery },
  { method: 'POST', path: TABLE_ROWS_PATH, isStreaming: true, handle: sendTableRows },
  {
    method: 'POST',
    path: '/close-query',
    status: 200,
    async handle({ service, caller, readBody }) {
      const { queryId } = await readBody()
      if (typeof queryId === 'string' && service.closePushQuery(queryId, caller)) return
      throw new ServiceError(
        'badRequest',
        `This server runs no push query with the id ${String(queryId).slice(0, 200)}.`,
      )
    },
  },
]

async function runQuery(call: SqlCall, endpoint: 'query' | 'query-stream'): Promise<void> {
  const { service, caller, request, reply, logger } = call
  const format = chooseFormat(endpoint, request.headers.accept)
  const sqlRequest = toSqlRequest(await call.readBody(), endpoint === 'query' ? 'ksql' : 'sql')
  const response = new QueryResponse(reply.raw, format, call)
  try {
    response.end(await service.runQuery(sqlRequest, caller, response))
  } catch (error) {
    if (!response.fail(() => describeLateError(error, logger))) throw error
  }
}

async function runSocketQuery(call: SqlCall): Promise<void> {
  const { service, caller, query, reply, clock, logger } = call
  const { acceptWebSocket, closeWhenSilent } = await import('@ottla/http-server/websocket')
  await acceptWebSocket(reply.raw, { messageBytesMax: 1024 }, async (socket) => {
    const sink = new QuerySocket(socket, call)
    closeWhenSilent(socket, clock, Math.max(PING_EVERY_MS, call.stallTimeoutMs))
    try {
      const { request } = query as { request?: unknown }
      if (typeof request !== 'string') throw new ServiceError('badRequest', 'The URL needs the parameter "request".')
      await service.runQuery(toSqlRequest(parseJsonObject(request), 'ksql'), caller, sink)
      sink.close(1000, 'done')
    } catch (error) {
      if (sink.signal.aborted) return
      const { statusCode, message } = explainLateError(error, logger)
      sink.close(statusCode < 500 ? 1003 : 1011, message)
    }
  })
}

async function sendTableRows(call: SqlCall): Promise<void> {
  const { service, caller, reply, clock, stallTimeoutMs, logger } = call
  const batches = service.readLocalTable(parseTableRead(await call.readBody()), caller)
  const writer = new ResponseWriter(reply.raw, { clock, stallTimeoutMs, type: 'text/plain' })
  try {
    for await (const rows of batches) {
      if (writer.isClosed) return
      await writer.write(`${toBase64(rows)}\n`)
    }
    writer.end(`${END_OF_ROWS}\n`)
  } catch (error) {
    if (writer.hasStarted) return writer.end(`${JSON.stringify(describeLateError(error, logger))}\n`)
    writer.abandon()
    throw error
  }
}
