import { expect, it } from 'vitest'
import { readVariables } from './environment.ts'

it('maps one, two and three underscores to a dot, an underscore and a dash', () => {
  const env = { KAFKA_ABC_DEF: '1', KAFKA_ABC__DEF: '2', KAFKA_ABC___DEF: '', OTHER: '4' }
  expect(Object.fromEntries(readVariables(env, 'KAFKA_'))).toEqual({ 'abc.def': '1', abc_def: '2', 'abc-def': '' })
})

it('skips JVM variables and the variables that Kubernetes injects for Services', () => {
  const env = {
    KAFKA_PORT: 'tcp://10.0.0.1:9092',
    KAFKA_PORT_9092_TCP: 'tcp://10.0.0.1:9092',
    KAFKA_PORT_9092_TCP_ADDR: '10.0.0.1',
    KAFKA_SERVICE_HOST: '10.0.0.1',
    KAFKA_UI_SERVICE_PORT_HTTP: '80',
    KAFKA_HEAP_OPTS: '-Xmx1G',
    KAFKA_JMX_PORT: '9101',
    KAFKA_LOG4J_LOGGERS: 'kafka=WARN',
    KAFKA_SASL_KERBEROS_SERVICE_NAME: 'kafka',
    KAFKA_REST_PORT: '8082',
  }
  expect([...readVariables(env, 'KAFKA_').keys()]).toEqual(['sasl.kerberos.service.name', 'rest.port'])
})
