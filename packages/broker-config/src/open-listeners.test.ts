import { expect, it } from 'vitest'
import { applyIncremental } from './alter.ts'
import { parseBrokerConfig } from './parse-broker-config.ts'
import { singleNodeSettings } from './single-node.ts'
import { UNSECURED_VALIDATOR } from './values/security-classes.ts'

function parse(host: string, protocol: string, settings: Record<string, string> = {}) {
  const overrides = {
    listeners: `MAIN://${host}:9092,CONTROLLER://127.0.0.1:9093`,
    'listener.security.protocol.map': `MAIN:${protocol},CONTROLLER:PLAINTEXT`,
    'inter.broker.listener.name': 'MAIN',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
    ...settings,
  }
  return parseBrokerConfig(singleNodeSettings, { overrides: new Map(Object.entries(overrides)) })
}

const strict = { 'allow.insecure.listeners': 'false' }

it.each([
  ['', 'PLAINTEXT', {}],
  ['10.0.0.1', 'SSL', {}],
  ['10.0.0.1', 'SSL', { 'ssl.client.auth': 'required', 'listener.name.main.ssl.client.auth': 'requested' }],
  ['', 'SASL_SSL', { 'listener.name.main.oauthbearer.sasl.server.callback.handler.class': UNSECURED_VALIDATOR }],
])(
  'warns about an unauthenticated listener on "%s" with %s, and rejects it in strict mode',
  (host, protocol, settings) => {
    const warned = (more = {}) =>
      parse(host, protocol, { ...settings, ...more }).warnings.flatMap((each) => each.settings)
    expect(warned()).toContain(`MAIN://${host}:9092`)
    expect(warned({ 'allow.insecure.listeners': 'true' })).not.toContain(`MAIN://${host}:9092`)
    expect(parse(host, protocol, { ...settings, ...strict }).problems).toEqual([expect.stringContaining('MAIN://')])
  },
)

it.each([
  ['localhost', 'PLAINTEXT', {}],
  ['[::1]', 'PLAINTEXT', {}],
  ['', 'SASL_SSL', {}],
  ['', 'SSL', { 'ssl.client.auth': 'required' }],
])('accepts a listener on "%s" with %s', (host, protocol, settings) => {
  expect(parse(host, protocol, { ...settings, ...strict }).problems).toEqual([])
})

it('rejects a dynamic change that would leave a listener without authentication', () => {
  const broker = parse('', 'SSL', { 'ssl.client.auth': 'required', ...strict }).config!
  const change = { name: 'listener.name.main.ssl.client.auth', operation: 0, value: 'none' }
  expect(applyIncremental({ scope: 'broker', broker, current: new Map() }, [change])).toMatchObject({
    errorMessage: expect.stringContaining('allow.insecure.listeners=false'),
  })
})
