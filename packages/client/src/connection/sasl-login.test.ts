import { NodeClock, NodeNetwork, NodeRandom } from '@ottla/platform/node'
import { describeClusterApi, saslAuthenticateApi, saslHandshakeApi } from '@ottla/protocol/messages'
import type { SaslMechanism } from '@ottla/security'
import { afterEach, describe, expect, it } from 'vitest'
import { openConnection, ScriptedBroker } from '../testing/scripted-broker.ts'
import type { Connection } from './connection.ts'
import { type LoginOptions, saslLogin } from './sasl-login.ts'

/** A clock whose time advances only when the test sets it. Timers are real. */
class HeldClock extends NodeClock {
  nowMs = 0
  override monotonicMs(): number {
    return this.nowMs
  }
}

const network = new NodeNetwork()
const closables: { close(): unknown }[] = []

afterEach(async () => {
  for (const closable of closables.splice(0).reverse()) await closable.close()
})

const secret: SaslMechanism = {
  mechanism: 'PLAIN',
  advice: 'check the password',
  authenticate: async ({ send }) => void (await send(Buffer.from('secret'))),
}

async function begin(
  mechanism: SaslMechanism = secret,
  versions: [number, number, number][] = [[17, 1, 1]],
  options: LoginOptions = {},
) {
  const broker = new ScriptedBroker({ versions: [[18, 0, 4], [36, 0, 2], [60, 0, 1], ...versions] })
  closables.push(broker)
  const clock = new HeldClock()
  const authenticate = saslLogin(mechanism, new NodeRandom(), options)
  const address = await broker.listen(network)
  const opening = openConnection({ clock, network }, address, { authenticate })
  opening.then(
    (connection) => closables.push(connection),
    () => undefined,
  )
  return { broker, clock, opening, where: `127.0.0.1:${address.port}` }
}

/** Accepts a login and returns the token that the client sent. */
async function accept(broker: ScriptedBroker, sessionLifetimeMs = 0): Promise<string> {
  const handshake = await broker.next()
  expect(handshake.header.apiKey).toBe(saslHandshakeApi.key)
  handshake.answer(saslHandshakeApi, { mechanisms: ['PLAIN'] })
  const token = await broker.next()
  token.answer(saslAuthenticateApi, { sessionLifetimeMs })
  return Buffer.from(saslAuthenticateApi.request.read(token.body, token.header.apiVersion).authBytes).toString()
}

describe('SASL authentication', () => {
  it('precedes all other requests', async () => {
    const { broker, opening } = await begin()
    expect(await accept(broker)).toBe('secret')
    const answer = (await opening).send(describeClusterApi, {})
    const request = await broker.next()
    request.answer(describeClusterApi, { clusterId: 'one' })
    expect(await answer).toMatchObject({ clusterId: 'one' })
  })

  it('gives advice if the broker rejects the credentials', async () => {
    const { broker, opening, where } = await begin()
    const handshake = await broker.next()
    handshake.answer(saslHandshakeApi, { mechanisms: ['PLAIN'] })
    const token = await broker.next()
    token.answer(saslAuthenticateApi, { errorCode: 58, errorMessage: 'Authentication failed: Invalid username.' })
    await expect(opening).rejects.toMatchObject({
      errorName: 'SASL_AUTHENTICATION_FAILED',
      message: `${where} rejected the login with PLAIN: Authentication failed: Invalid username; check the password`,
    })
  })

  it("lists the broker's mechanisms, or reports a listener without SASL", async () => {
    const other = await begin()
    const handshake = await other.broker.next()
    handshake.answer(saslHandshakeApi, { errorCode: 33, mechanisms: ['SCRAM-SHA-256', 'OAUTHBEARER'] })
    await expect(other.opening).rejects.toMatchObject({
      errorName: 'UNSUPPORTED_SASL_MECHANISM',
      message: `${other.where} does not offer PLAIN; sasl.mechanism can be: SCRAM-SHA-256, OAUTHBEARER`,
    })
    const plain = await begin()
    const unexpected = await plain.broker.next()
    unexpected.answer(saslHandshakeApi, { errorCode: 34 })
    await expect(plain.opening).rejects.toThrow(`${plain.where} does not use SASL: set security.protocol=PLAINTEXT`)
    await expect((await begin(secret, [])).opening).rejects.toThrow('does not use SASL')
  })

  it('applies its own timeout to each response', async () => {
    const { broker, clock, opening } = await begin(secret, undefined, { timeoutMs: 1 })
    await broker.next()
    clock.nowMs = 2
    await expect(opening).rejects.toThrow('SaslHandshake to')
  })

  it('fails with a login error if the credentials cannot be obtained', async () => {
    const authenticate = () => Promise.reject(new Error('the vault is sealed'))
    const { broker, opening } = await begin({ mechanism: 'OWN', authenticate })
    const handshake = await broker.next()
    handshake.answer(saslHandshakeApi, {})
    await expect(opening).rejects.toMatchObject({ kind: 'login', message: expect.stringContaining('vault is sealed') })
  })
})

describe('an expiring SASL session', () => {
  async function connected() {
    const { broker, clock, opening } = await begin()
    await accept(broker, 1_000)
    return { broker, clock, connection: await opening }
  }
  const ask = (connection: Connection) => connection.send(describeClusterApi, {})

  it('is renewed after the requests in flight and before the next request', async () => {
    const { broker, clock, connection } = await connected()
    clock.nowMs = 800
    const before = ask(connection)
    const first = await broker.next()
    clock.nowMs = 960
    const after = [ask(connection), ask(connection)]
    expect(connection.pendingCount).toBe(4)
    first.answer(describeClusterApi, { clusterId: 'before' })
    expect(await before).toMatchObject({ clusterId: 'before' })
    await accept(broker, 1_000)
    for (const clusterId of ['a', 'b']) {
      const request = await broker.next()
      request.answer(describeClusterApi, { clusterId })
    }
    expect((await Promise.all(after)).map(({ clusterId }) => clusterId)).toEqual(['a', 'b'])
    expect(broker.requests).toEqual([])
  })

  it('is renewed renewBeforeMs before it expires', async () => {
    const { broker, clock, opening } = await begin(secret, undefined, { renewBeforeMs: 400 })
    await accept(broker, 1_000)
    const connection = await opening
    clock.nowMs = 599
    const before = ask(connection)
    const request = await broker.next()
    request.answer(describeClusterApi, { clusterId: 'one' })
    await before
    clock.nowMs = 601
    ask(connection).catch(() => undefined)
    expect((await broker.next()).header.apiKey).toBe(saslHandshakeApi.key)
  })

  it('rejects the waiting requests if reauthentication fails', async () => {
    const { broker, clock, connection } = await connected()
    clock.nowMs = 2_000
    const answers = [ask(connection), ask(connection)]
    const handshake = await broker.next()
    handshake.answer(saslHandshakeApi, { mechanisms: ['PLAIN'] })
    const token = await broker.next()
    token.answer(saslAuthenticateApi, { errorCode: 58, errorMessage: 'gone' })
    for (const answer of answers) {
      await expect(answer).rejects.toMatchObject({ errorName: 'SASL_AUTHENTICATION_FAILED' })
    }
    expect(connection.isOpen).toBe(false)
  })
})
