import { once } from 'node:events'
import { createServer } from 'node:net'
import { expect, it } from 'vitest'
import { freePort, freePortRange, freePorts } from './free-port.ts'

it('returns unique ports below the ephemeral range and keeps the next port free', async () => {
  const ports = (await Promise.all([freePorts(100), freePorts(100)])).flat()
  expect(new Set(ports.flatMap((port) => [port, port + 1])).size).toBe(400)
  expect(Math.max(...ports)).toBeLessThan(32_767)
})

it('skips a port that is in use', async () => {
  // This range fills a whole block, so the next range starts a new block and the following port is predictable.
  await freePortRange(127)
  const taken = (await freePortRange(100)) + 100
  const server = createServer().listen(taken, '127.0.0.1')
  await once(server, 'listening')
  try {
    expect(await freePort()).toBeGreaterThan(taken)
  } finally {
    server.close()
  }
})
