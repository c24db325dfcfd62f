import { createLogger, NodeClock } from '@ottla/platform/node'
import { expect, it } from 'vitest'
import { HttpServer } from './http-server.ts'

it("writes the lines of routes and Fastify's warnings to the server's logger, without queries", async () => {
  const lines: string[] = []
  const server = await HttpServer.start({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    clock: new NodeClock(),
    logger: createLogger({ level: 'trace', destination: { write: (line) => lines.push(line) } }),
    routes: (routed) =>
      void routed.get('/twice', (request, reply) => {
        request.log.child({ topic: 'orders' }).info({ partition: 3 }, 'responding')
        void reply.send('first').send('second')
      }),
  })
  await (await fetch(`http://127.0.0.1:${server.listeners[0]!.port}/twice?access_token=hunter2`)).text()
  await server.stop()
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    { level: 'info', topic: 'orders', partition: 3, msg: 'responding' },
    { level: 'warn', error: expect.stringContaining('Reply was already sent') },
  ])
  expect(lines.join()).not.toContain('hunter2')
})
