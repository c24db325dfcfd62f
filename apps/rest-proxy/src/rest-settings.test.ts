import { expect, it } from 'vitest'
import { type RestOptions, restSettingsOf } from './rest-settings.ts'

const settingsOf = (file: Record<string, string>, options: RestOptions = {}) =>
  restSettingsOf(options, new Map(Object.entries(file)), new Map())

it("reads Confluent's settings file, and lists the settings that it ignores", () => {
  const { server, registry, keystore, ignored } = settingsOf({
    id: 'rest-1',
    'bootstrap.servers': 'SASL_SSL://a:9093,SASL_SSL://b:9093',
    listeners: 'https://0.0.0.0:8443',
    'host.name': 'rest.example',
    'ssl.keystore.location': 'rest.jks',
    'schema.registry.url': 'http://registry:8081',
    'client.security.protocol': 'SASL_SSL',
    'client.ssl.truststore.location': 'brokers.jks',
    'producer.acks': '1',
    'consumer.max.poll.records': '10',
    'consumer.instance.timeout.ms': '60000',
    'consumer.threads': '50',
    'access.control.allow.origin': 'https://a.example, https://b.example',
  })
  expect(server).toMatchObject({
    listener: { host: '0.0.0.0', port: 8443 },
    advertisedUrl: 'https://rest.example:8443',
    producer: { acks: '1' },
    consumer: { 'max.poll.records': '10' },
    allowedOrigins: ['https://a.example', 'https://b.example'],
    limits: { instanceIdleMs: 60_000 },
  })
  expect(server.client).toEqual({
    'bootstrap.servers': 'a:9093,b:9093',
    'security.protocol': 'SASL_SSL',
    'ssl.truststore.location': 'brokers.jks',
  })
  expect([registry.get('schema.registry.url'), keystore?.get('ssl.keystore.location')]).toEqual([
    'http://registry:8081',
    'rest.jks',
  ])
  expect(ignored).toEqual(['id', 'consumer.threads'])
})

it('lets options override the file', () => {
  const options = { bootstrapServer: 'c:9092', listen: ':0', limit: ['streams=5'] }
  expect(settingsOf({ 'bootstrap.servers': 'a:9092', listeners: 'http://0.0.0.0:8082' }, options).server).toMatchObject(
    {
      client: { 'bootstrap.servers': 'c:9092' },
      listener: { host: '', port: 0 },
      limits: { streams: 5 },
    },
  )
  expect(() => settingsOf({}, { limit: ['stream=5'] })).toThrow("'stream=5' is not a valid limit")
})

it('does not start with a restriction that it would not enforce', () => {
  expect(() => settingsOf({ 'authentication.method': 'BASIC' })).toThrow(
    'authentication.method=BASIC restricts callers',
  )
  expect(settingsOf({ 'authentication.method': 'NONE' }).ignored).toEqual([])
})

it('advertises an IPv6 address in brackets', () => {
  expect(settingsOf({ 'host.name': 'fd00::2' }).server.advertisedUrl).toBe('http://[fd00::2]:8082')
})
