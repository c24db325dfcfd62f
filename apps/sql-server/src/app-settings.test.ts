import { readVariables } from '@ottla/app-kit/environment'
import { expect, it } from 'vitest'
import { parseAppSettings } from './app-settings.ts'

it("reads the variables of ksqlDB's image, and reports those that it does not act on", () => {
  const variables = {
    KSQL_BOOTSTRAP_SERVERS: 'PLAINTEXT://kafka:9092',
    KSQL_LISTENERS: 'http://0.0.0.0:8088',
    KSQL_HOST_NAME: 'sql-1',
    KSQL_KSQL_SERVICE_ID: 'orders_',
    KSQL_KSQL_SCHEMA_REGISTRY_URL: 'http://registry:8081',
    KSQL_CACHE_MAX_BYTES_BUFFERING: '0',
    KSQL_KSQL_STREAMS_STATE_DIR: '/var/lib/sql',
    KSQL_KSQL_STREAMS_PRODUCER_LINGER_MS: '20',
    KSQL_PRODUCER_INTERCEPTOR_CLASSES: 'io.confluent.Monitor',
    KSQL_KSQL_EXTENSION_DIR: '/opt/udfs',
  }
  const { server, registry } = parseAppSettings(readVariables(variables, 'KSQL_'))
  expect(server).toMatchObject({ listeners: [{ host: '0.0.0.0', port: 8088 }], hostName: 'sql-1' })
  expect(registry).toEqual(new Map([['schema.registry.url', 'http://registry:8081']]))
  expect(server.settings.get('ksql.service.id')).toBe('orders_')
  expect(server.settings.get('ksql.streams.statestore.cache.max.bytes')).toBe(0)
  expect(server.settings.kafka).toMatchObject({
    client: { 'bootstrap.servers': 'kafka:9092' },
    streams: { 'state.dir': '/var/lib/sql' },
    producer: { 'linger.ms': '20' },
  })
  expect(server.settings.ignored).toEqual(['producer.interceptor.classes', 'ksql.extension.dir'])
})

it.each([
  ['authentication.method', 'BASIC', 'restricts callers'],
  ['listeners', 'http://a:1,https://a:2', 'either http or https'],
  ['listeners', 'a:1', 'expected addresses'],
  ['ksql.max.push.queries', 'many', 'must be an integer'],
  ['ksql.streams.application.id', 'mine', 'the server chooses it'],
])('rejects %s=%s', (name, value, message) => {
  expect(() => parseAppSettings(new Map([[name, value]]))).toThrow(message)
})
