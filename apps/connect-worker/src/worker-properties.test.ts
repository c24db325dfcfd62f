import { tmpdir } from 'node:os'
import { readVariables } from '@ottla/app-kit/environment'
import { createLogger } from '@ottla/platform/node'
import { expect, it } from 'vitest'
import { completeWorkerSettings } from './worker-properties.ts'

const complete = (env: Record<string, string>) =>
  completeWorkerSettings({ settings: readVariables(env, 'CONNECT_'), env, logger: createLogger({ level: 'silent' }) })

it("keeps the variables of Confluent's image that apply to this worker", () => {
  const properties = complete({
    OTTLA_CONTAINER: '1',
    CONNECT_GROUP_ID: 'compose',
    CONNECT_REST_PORT: '18083',
    CONNECT_VALUE_CONVERTER: 'io.confluent.connect.avro.AvroConverter',
    CONNECT_INTERNAL_KEY_CONVERTER: 'org.apache.kafka.connect.json.JsonConverter',
    CONNECT_PRODUCER_INTERCEPTOR_CLASSES: 'io.confluent.monitoring.clients.interceptor.MonitoringProducerInterceptor',
    CONNECT_CONSUMER_INTERCEPTOR_CLASSES: 'com.example.Decrypt',
    CONNECT_PLUGIN_PATH: `/no/such/confluent-hub-components,${tmpdir()}`,
    CONNECT_LOG4J_LOGGERS: 'org.reflections=ERROR',
  })
  expect(properties).toEqual({
    'group.id': 'compose',
    listeners: 'http://0.0.0.0:18083',
    'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter': 'io.confluent.connect.avro.AvroConverter',
    'consumer.interceptor.classes': 'com.example.Decrypt',
    'plugin.path': tmpdir(),
  })
})

it("needs only one broker with Debezium's variables", () => {
  const env = { OTTLA_CONTAINER: '1', GROUP_ID: '1', CONFIG_STORAGE_TOPIC: 'configs', OFFSET_STORAGE_TOPIC: 'offsets' }
  expect(complete({ ...env, CONNECT_OFFSET_STORAGE_REPLICATION_FACTOR: '2' })).toMatchObject({
    'config.storage.topic': 'configs',
    'config.storage.replication.factor': '-1',
    'offset.storage.replication.factor': '2',
    'status.storage.topic': 'connect-status',
    'status.storage.replication.factor': '-1',
  })
})

it("reads the unprefixed variables of Debezium's image only in a container", () => {
  expect(complete({ GROUP_ID: '1', OTTLA_CONTAINER: '1' })['group.id']).toBe('1')
  expect(complete({ GROUP_ID: '1' })).toMatchObject({
    'group.id': 'connect-cluster',
    listeners: 'http://127.0.0.1:8083',
  })
})

it('listens on an IPv6 address from rest.host.name', () => {
  expect(complete({ CONNECT_REST_HOST_NAME: 'fd00::2' }).listeners).toBe('http://[fd00::2]:8083')
})
