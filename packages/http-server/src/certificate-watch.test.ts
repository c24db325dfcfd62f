import { once } from 'node:events'
import { connect } from 'node:tls'
import type { LogFields } from '@ottla/platform'
import { NodeClock } from '@ottla/platform/node'
import { TestAuthority } from '@ottla/platform/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { listCertificateLifetimes } from './certificate-watch.ts'
import { HttpServer } from './http-server.ts'

it('serves a replaced certificate, but not one that has expired or lacks its key', async () => {
  const authority = new TestAuthority()
  const issue = (name: string, validMs = 3_600_000) => {
    const { certificate, key } = authority.issue({
      name,
      hosts: ['127.0.0.1'],
      notAfter: new Date(Date.now() + validMs),
    })
    return { certificateChain: certificate, key }
  }
  let identity = issue('first')
  const reasons: unknown[] = []
  const clock = new NodeClock()
  vi.spyOn(clock, 'setTimer').mockImplementation((ms, run) => new NodeClock().setTimer(ms / 100, run))
  const server = await HttpServer.start({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    routes: () => undefined,
    tls: { ...identity, reload: async () => ({ identity }) },
    servesHttp2: true,
    clock,
    logger: { error: ({ reason }: LogFields) => void reasons.push(reason) },
  })
  onTestFinished(() => server.stop())
  const shakeHands = async () => {
    const socket = connect({ ...server.listeners[0]!, ca: authority.certificate, ALPNProtocols: ['h2'] })
    await once(socket, 'secureConnect')
    const result = `${socket.getPeerCertificate().subject.CN} ${socket.alpnProtocol}`
    socket.destroy()
    return result
  }
  for (const [index, unusable] of [{ ...issue('half'), key: identity.key }, issue('expired', -60_000)].entries()) {
    identity = unusable
    await expect.poll(() => reasons, { timeout: 20_000 }).toHaveLength(index + 1)
    expect(await shakeHands()).toBe('first h2')
  }
  identity = issue('second', 7_200_000)
  await expect.poll(shakeHands, { timeout: 20_000 }).toBe('second h2')
  expect(listCertificateLifetimes(Date.now())[0]!.remainingSeconds).toBeGreaterThan(3600)
  expect(reasons).toEqual([expect.stringContaining('does not belong'), expect.stringContaining('expired')])
})
