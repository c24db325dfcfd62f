import type { Route } from '@ottla/http-server/api'
import { ServiceError } from '../service-error.ts'
import type { RowInserter } from '../statements/row-inserter.ts'
import { explainLateError, type SqlCall } from './endpoint.ts'
import { toErrorBody } from './error-body.ts'
import { parseJsonObject, readLines, readStrings } from './request-body.ts'
import { ResponseWriter } from './response-writer.ts'
import { chooseType, DELIMITED } from './result-formats.ts'

const FIRST_LINE_WITHIN_MS = 30_000

export const insertRoute: Route<SqlCall> = {
  method: 'POST',
  path: '/inserts-stream',
  isStreaming: true,
  handle: insertRows,
}

/** Writes the rows of the request body as they arrive. It reads more only after the brokers have acknowledged them. */
async function insertRows(call: SqlCall): Promise<void> {
  const { request, reply, clock, stallTimeoutMs, bodyBytesMax, logger } = call
  const type = chooseType([DELIMITED, 'application/json'], request.headers.accept)
  const writer = new ResponseWriter(reply.raw, { clock, stallTimeoutMs, type })
  let sequence = 0
  const acknowledge = (fields: object) => {
    const json = JSON.stringify({ ...fields, seq: sequence })
    return writer.write(type === DELIMITED ? `${json}\n` : `${sequence === 0 ? '[' : ','}${json}`)
  }
  const timer = clock.setTimer(FIRST_LINE_WITHIN_MS, () => reply.raw.destroy())
  let inserter: RowInserter | undefined
  try {
    // The request must survive an error, because destroying it would close the connection before the error is sent.
    for await (const lines of readLines(request.raw.iterator({ destroyOnReturn: false }), bodyBytesMax)) {
      if (inserter === undefined) {
        timer.cancel()
        inserter = await openInserter(call, lines.shift()!)
        writer.flush()
      }
      const { insertedCount, failure } = await inserter.insertJson(lines)
      let draining: Promise<void> | undefined
      for (const end = sequence + insertedCount; sequence < end; sequence++) draining = acknowledge({ status: 'ok' })
      if (failure !== undefined) throw failure.error
      await draining
    }
    if (inserter === undefined)
      throw new ServiceError('badRequest', 'The request body must start with a line such as {"target": "ORDERS"}.')
  } catch (error) {
    if (writer.isClosed || request.raw.errored) return
    if (inserter === undefined) throw error
    const { error_code, message } = toErrorBody(explainLateError(error, logger)) as {
      error_code: number
      message: string
    }
    void acknowledge({ status: 'error', error_code, message })
    sequence++
    request.raw.resume()
  } finally {
    timer.cancel()
  }
  writer.end(type === DELIMITED ? '' : sequence === 0 ? '[]' : ']')
}

function openInserter({ service, caller }: SqlCall, firstLine: string): Promise<RowInserter> {
  const body = parseJsonObject(firstLine)
  if (typeof body.target !== 'string')
    throw new ServiceError('badRequest', 'The first line needs a string in the field "target".')
  return service.openInserter(body.target, { properties: readStrings(body, 'properties') }, caller)
}
