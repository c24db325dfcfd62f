import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { parseJaasConfig } from '@ottla/security/server'
import { expect, it, onTestFinished } from 'vitest'
import { addJaasClientLogin, formatJaasLogin } from './jaas-login.ts'

it('writes logins that the JAAS parser reads back', () => {
  const options = new Map([
    ['password', 'a"b\\c;'],
    ['user_ann@example.com', 'x y'],
  ])
  expect(parseJaasConfig(formatJaasLogin('a.Module', options))).toEqual({ loginModule: 'a.Module', options })
})

it('gives the KafkaClient login to the SASL clients that have none, and fails if the file is missing', () => {
  const folder = temporaryDirectory(onTestFinished)
  const env = { KAFKA_OPTS: `-Djava.security.auth.login.config=${folder}/jaas.conf` }
  const settings = new Map([
    ['security.protocol', 'SASL_SSL'],
    ['producer.security.protocol', 'SASL_SSL'],
    ['producer.sasl.jaas.config', 'own'],
  ])
  const add = () => addJaasClientLogin(settings, ['', 'producer.', 'consumer.'], env)
  expect(add).toThrow('jaas.conf cannot be read')
  writeFileSync(join(folder, 'jaas.conf'), 'KafkaClient { a.Module required username="ann"; };')
  add()
  expect([...settings].filter(([name]) => name.endsWith('jaas.config'))).toEqual([
    ['producer.sasl.jaas.config', 'own'],
    ['sasl.jaas.config', 'a.Module required username="ann";'],
  ])
})
