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

it.each([
  [
    'a continued line',
    'Module required \\\n    user="ann" \\\r\n  password="s";\n',
    'Module required user="ann" password="s";',
  ],
  ['escapes', String.raw`RULE:^CN=(\\w+)$/$1/ caf\u00e9\n\:`, 'RULE:^CN=(\\w+)$/$1/ café\n:'],
  ['an escaped backslash before a line break', 'a\\\\\nb', 'a\\\nb'],
  ['a PEM block', '-----BEGIN-----\r\nMIIB\n# x=1\n-----END-----\n', '-----BEGIN-----\r\nMIIB\n# x=1\n-----END-----'],
  ['leading separators', ' =:a', '=:a'],
])('reads %s in a value as a properties file does', (_case, value, expected) => {
  expect([...readVariables({ KAFKA_A: value }, 'KAFKA_')]).toEqual([['a', expected]])
})

it('names a variable with a malformed escape, but not its value', () => {
  expect(() => readVariables({ KSQL_DIR: String.raw`C:\users` }, 'KSQL_')).toThrow(
    String.raw`KSQL_DIR has a \u without four hex digits after it; write a backslash as \\`,
  )
})

it("keeps the backslashes in Ottla's own variables", () => {
  expect(readVariables({ OTTLA_CONSOLE_MASK: String.raw`card\d` }, 'OTTLA_CONSOLE_').get('mask')).toBe(
    String.raw`card\d`,
  )
})
