import { once } from 'node:events'
import { connect as connectPlain } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { checkServerIdentity, connect } from 'node:tls'
import { listenerSettings, tlsSettings } from '@ottla/broker/testing'
import { TestAuthority, type TestCertificate } from '@ottla/platform/testing'
import { createDelegationTokenApi } from '@ottla/protocol/messages'
import { RawConnection } from '@ottla/rig'
import { readLines, Tally } from '../operating/recorded-lines.ts'
import { addressOf, Caller, differenceOf, startSecured } from './secured-broker.ts'

interface Line {
  readonly case: string
  readonly listener: string
  readonly client_certificate?: string | null
  readonly client_trusts?: string
  readonly client_expects_host?: string
  readonly tls?: string
  readonly handshake?: string
  readonly version?: string
  readonly principal?: string | null
  readonly client_sees?: string
  readonly send?: string
  readonly receive?: string
  readonly then?: string
}

type Address = { host: string; port: number }

const IN_2020 = { notBefore: new Date('2020-01-01'), notAfter: new Date('2020-12-31') }
const QUIET_MS = 1_500
const SSL_LISTENERS = ['NONE', 'REQUESTED', 'REQUIRED', 'ELSEWHERE', 'OLDSERVER', 'MAPCN', 'MAPSOME']
/** The row of docs/migrate/differences.md for failed handshakes in which the client sees a different TLS alert. */
const ALERTS = 'TLS alerts'

/** Replays `tls.jsonl`, using new certificates with the recorded subjects. */
export async function replayTls(file: string, only = ''): Promise<boolean> {
  const [good, other] = [new TestAuthority(), new TestAuthority('other')]
  const certificates = clientCertificates(good, other)
  const disk = await startSecured(settingsOf(good))
  const tally = new Tally()
  try {
    for (const line of readLines<Line>(file).filter((each) => new RegExp(only).test(each.case))) {
      const address = addressOf(disk, line.listener)
      if (line.send !== undefined) {
        const [answer, end] = await sendBytes(address, Buffer.from(line.send.replace(/\.+$/, ''), 'hex'))
        const ending = differenceOf(end, line.then)
        tally.add(line.case, ending ?? differenceOf(answer, line.receive), ending === undefined ? ALERTS : undefined)
        continue
      }
      const trusted = line.client_trusts === 'good-ca' ? good : other
      const seen = await shakeHands(line, address, trusted, certificates.get(line.client_certificate ?? ''))
      const recorded = line.principal?.startsWith('User:') ? `${line.version} ${line.principal}` : 'refused'
      const outcome = differenceOf(seen.outcome, recorded)
      const alert = line.client_sees?.includes('ALERT')
        ? differenceOf(seen.error?.endsWith(line.client_sees), true)
        : undefined
      tally.add(line.case, outcome ?? alert, outcome === undefined ? ALERTS : undefined)
    }
  } finally {
    await disk.stop()
  }
  return tally.finish()
}

function settingsOf(authority: TestAuthority): Record<string, string> {
  const keyOf = (listener: string, { key, certificate }: TestCertificate) => ({
    [`listener.name.${listener}.ssl.keystore.key`]: key,
    [`listener.name.${listener}.ssl.keystore.certificate.chain`]: certificate,
  })
  const required = ['required', 'mapcn', 'mapsome', 'saslssl'].map((name) => [
    `listener.name.${name}.ssl.client.auth`,
    'required',
  ])
  return {
    ...listenerSettings({
      INTERNAL: 'PLAINTEXT',
      SASLSSL: 'SASL_SSL',
      ...Object.fromEntries(SSL_LISTENERS.map((name) => [name, 'SSL'])),
    }),
    ...tlsSettings(authority),
    ...Object.fromEntries(required),
    ...keyOf('elsewhere', authority.issue({ name: 'elsewhere', hosts: ['elsewhere.example'] })),
    ...keyOf('oldserver', authority.issue({ name: 'localhost', hosts: ['localhost'], ...IN_2020 })),
    'listener.name.requested.ssl.client.auth': 'requested',
    'listener.name.mapcn.ssl.principal.mapping.rules': 'RULE:^.*CN=([^,]+).*$/$1/L,DEFAULT',
    'listener.name.mapsome.ssl.principal.mapping.rules':
      'RULE:^CN=([a-z]+),OU=shop,O=Golden.*$/$1@shop/U,RULE:^CN=Bob.*$/robert/',
  }
}

function clientCertificates(good: TestAuthority, other: TestAuthority): Map<string, TestCertificate> {
  return new Map([
    ['ann', good.issue({ name: 'ann', subject: { C: 'SE', O: 'Golden', OU: 'shop', CN: 'ann' } })],
    ['Bob', good.issue({ name: 'Bob', subject: { O: 'Golden', OU: 'Shop', CN: 'Bob' } })],
    ['odd', good.issue({ name: 'odd', subject: { O: 'Golden, Inc.', CN: 'a+b "c"' } })],
    ['mail', good.issue({ name: 'mail', subject: { CN: 'eve', emailAddress: 'eve@example.org' } })],
    ['server', good.issue({ name: 'localhost' })],
    ['stranger', other.issue({ name: 'stranger' })],
    ['expired', good.issue({ name: 'expired', ...IN_2020 })],
    ['future', good.issue({ name: 'future', notBefore: new Date('2090-01-01'), notAfter: new Date('2091-01-01') })],
  ])
}

/**
 * Performs a TLS handshake and reports the authenticated principal. It uses CreateDelegationToken, whose response names
 * the caller even if the request fails.
 */
async function shakeHands(
  line: Line,
  { host, port }: Address,
  trusted: TestAuthority,
  own: TestCertificate | undefined,
) {
  const version = line.tls === 'any' ? undefined : (`TLSv${line.tls}` as 'TLSv1.2')
  const socket = connect({
    host,
    port,
    ca: trusted.certificate,
    ...(own && { cert: own.certificate, key: own.key }),
    ...(version && { minVersion: version, maxVersion: version }),
    checkServerIdentity: (_host, peer) =>
      line.case.includes('not-checked') ? undefined : checkServerIdentity(line.client_expects_host!, peer),
  })
  let error: string | undefined
  socket.on('error', ({ code }: NodeJS.ErrnoException) => {
    error = code
  })
  try {
    const raw = new RawConnection(socket)
    await Promise.race([new Promise((resolve) => socket.once('secureConnect', resolve)), raw.closed])
    const protocol = socket.getProtocol()
    const caller = new Caller(raw)
    const isIn = line.listener !== 'SASLSSL' || (await caller.logIn('alice'))
    const response = isIn ? await caller.ask(createDelegationTokenApi, {}) : undefined
    return { outcome: response === undefined ? 'refused' : `${protocol} User:${response.principalName}`, error }
  } finally {
    socket.destroy()
  }
}

async function sendBytes({ host, port }: Address, bytes: Buffer): Promise<[answer: string, end: string]> {
  const socket = connectPlain({ host, port })
  let answer = ''
  socket.on('data', (chunk: Buffer) => {
    answer += chunk.toString('hex')
  })
  socket.write(bytes)
  const closed = once(socket, 'close').then(
    () => 'closed',
    () => 'closed',
  )
  const end = await Promise.race([closed, delay(QUIET_MS, 'stays open, says nothing more')])
  socket.destroy()
  return [answer, end]
}
