import type { RunningFlow } from '@ottla/connect-mirror'
import { HttpServer } from '@ottla/http-server'
import { World } from '@ottla/platform/simulated'
import { expect, it, onTestFinished } from 'vitest'
import { addGapRoutes } from './mirror-gap-routes.ts'

it('acknowledges a gap in the flow that has it, and only for a local program', async () => {
  const acknowledged: string[] = []
  const flows = ['a', 'b'].map((source) => {
    const herder = {
      gaps: async () => [{ connector: 'Source', id: '1' }],
      acknowledgeGap: async (name: string, id: string) => void acknowledged.push(`${source} ${name} ${id}`),
    }
    return { source, target: 'c', worker: { herder } } as unknown as RunningFlow
  })
  const { clock, logger } = new World(1).node('mirror').platform
  let app!: Parameters<typeof addGapRoutes>[0]
  const server = await HttpServer.start({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    clock,
    logger,
    routes(routed) {
      app = routed
      addGapRoutes(routed, flows)
    },
  })
  onTestFinished(() => server.stop())
  const post = async (name: string, request: { remoteAddress?: string; headers?: Record<string, string> } = {}) =>
    (
      await app.inject({
        method: 'POST',
        url: `/connectors/${encodeURIComponent(name)}/gaps/1/acknowledge`,
        ...request,
      })
    ).statusCode

  expect((await app.inject('/gaps')).json().gaps).toMatchObject([
    { connector: 'a:c:Source' },
    { connector: 'b:c:Source' },
  ])
  expect(await post('b:c:Source', { remoteAddress: '192.0.2.1' })).toBe(403)
  expect(await post('b:c:Source', { headers: { origin: 'https://page.example' } })).toBe(403)
  expect(await post('c:b:Source')).toBe(404)
  expect(
    await post('b:c:Source', { remoteAddress: '::ffff:127.0.0.1', headers: { 'content-type': 'application/json' } }),
  ).toBe(204)
  expect(acknowledged).toEqual(['b Source 1'])
})
