import { createLogger } from '@ottla/platform/node'
import { expect, it } from 'vitest'
import { readSystemProperties, reportJvmVariables, translateJvmVariables } from './jvm-variables.ts'

it('reads quoted and unquoted system properties', () => {
  const env = { KAFKA_OPTS: `-Xmx1G -Da.b=1\n -Dc="x y" '-Dd=2'`, JAVA_TOOL_OPTIONS: '-Da.b=0' }
  expect(Object.fromEntries(readSystemProperties(env))).toEqual({ 'a.b': '1', c: 'x y', d: '2' })
})

it('takes the root level of log4j unless OTTLA_LOG_LEVEL is set', () => {
  const env = { CONNECT_LOG4J_ROOT_LOGLEVEL: 'fatal' }
  expect(translateJvmVariables(env, 'CONNECT_')).toEqual({ OTTLA_LOG_LEVEL: 'error' })
  expect(translateJvmVariables(env, 'KAFKA_')).toEqual({})
  expect(translateJvmVariables({ ...env, OTTLA_LOG_LEVEL: 'debug' }, 'CONNECT_')).toEqual({ OTTLA_LOG_LEVEL: 'debug' })
})

it('lists the ignored variables in one line, without their values', () => {
  const lines: string[] = []
  const env = {
    KAFKA_OPTS: '-Dpassword=hunter2',
    KAFKA_JMX_PORT: '9101',
    KAFKA_LOG4J_ROOT_LOGLEVEL: 'INFO',
    MAVEN_OPTS: 'x',
  }
  reportJvmVariables(
    env,
    'KAFKA_',
    createLogger({ format: 'json', destination: { write: (line) => void lines.push(line) } }),
  )
  expect(lines.map((line) => JSON.parse(line).variables)).toEqual([['KAFKA_OPTS', 'KAFKA_JMX_PORT']])
  expect(lines[0]).not.toContain('hunter2')
})
