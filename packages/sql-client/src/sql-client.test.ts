import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import { listenLocally } from '@ottla/platform/testing'
import { expect, it, onTestFinished } from 'vitest'
import { SqlClient, SqlConnectionError } from './index.ts'

const START = '[{"header":{"queryId":"q","schema":"`ID` BIGINT KEY"}},\n{"row":{"columns":[1]}},\n'

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener)
  onTestFinished(() => void server.close().closeAllConnections())
  return `http://127.0.0.1:${await listenLocally(server)}`
}

it('sends the login, and reports a response that is not from a SQL server', async () => {
  const url = await serve((request, response) => response.writeHead(502).end(request.headers.authorization))
  const execute = (options: object) => new SqlClient({ url, ...options }).execute('SHOW STREAMS;')
  await expect(execute({ basic: { user: 'a', password: 'b' } })).rejects.toThrow('status 502: Basic YTpi')
  await expect(execute({ token: async () => 'abc' })).rejects.toThrow('Bearer abc')
})

it('rejects a result that is cut off or ends with an error', async () => {
  const endings = ['', '{"errorMessage":{"error_code":50000,"message":"failed"}}]']
  const sql = new SqlClient({ url: await serve((_request, response) => response.end(START + endings.shift())) })
  await expect(sql.query('')).rejects.toThrow(SqlConnectionError)
  await expect(sql.query('')).rejects.toMatchObject({ errorCode: 50000, message: 'failed' })
})

it('closes the connection when the loop is left', async () => {
  const closings: Promise<unknown>[] = []
  const url = await serve((_request, response) => {
    closings.push(once(response, 'close'))
    response.write(START)
  })
  for await (const row of await new SqlClient({ url }).stream('')) {
    expect(row).toEqual({ ID: 1n })
    break
  }
  expect(await Promise.all(closings)).toHaveLength(1)
})
