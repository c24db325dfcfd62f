// @ts-nocheck
import { ClientError } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { HttpError } from '@ottla/http-server'
import { KafkaError } from '@ottla/protocol'
import { RegistryClientError } from '@ottla/serdes'
import { QueryError, StreamsError } from '@ottla/streams'
import { expect, test } from 'vitest'
import { SqlError } from '../../errors.ts'
import { ServiceError, StatementError } from '../service-error.ts'
import { toErrorBody, toHttpError } from './error-body.ts'

const denied = new KafkaError('GROUP_AUTHORIZATION_FAILED', 'x')

test.each([
  [new HttpError(405, 'x'), 40500],
  [new RegistryClientError('x'), 50200],
  [new ConnectionError('tls', 'x'), 50300],
  [new QueryError('migrated', 'x'), 50300],
  [new StreamsError('state', 'x'), 50000],
  [new StreamsError('state', 'x', { cause: denied }), 40301],
  [denied, 40301],
  [new KafkaError('NOT_ENOUGH_REPLICAS', 'x'), 50300],
  [new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', 'x'), 40001],
  [new KafkaError('POLICY_VIOLATION', 'x'), 40001],
  [new ClientError('record-too-large', 'x'), 41300],
  [new ClientError('fenced', 'x'), 50000],
  [new ClientError('fenced', 'x', { cause: denied }), 40301],
  [new ClientError('timeout', 'x', { recovery: 'retriable' }), 50300],
  [new ServiceError('requestTimeout', 'x'), 40800],
  [new ServiceError('notReady', 'x'), 50302],
  [new ServiceError('stopping', 'x'), 50303],
])('%s has the code %i', (error, code) => {
  const message = error.errorName ? `Kafka responded with ${error.errorName}: x` : 'x'
  expect(toHttpError(error).statusCode).toBe(Math.floor(code / 100))
  expect(toErrorBody(toHttpError(error))).toEqual({ '@type': 'generic_error', error_code: code, message })
})

test('a rejected statement has its code, its position and the earlier results', () => {
  const position = { line: 2, column: 3 }
  const error = new SqlError('syntax', 'x', { position })
  const common = { error_code: 40001, message: 'Line 2, column 3: x', code: 'syntax', position }
  expect(toErrorBody(toHttpError(error))).toEqual({ '@type': 'generic_error', ...common })
  expect(toErrorBody(toHttpError(new StatementError(error, 'A;', [{}])))).toEqual({
    '@type': 'statement_error',
    ...common,
    statementText: 'A;',
    entities: [{}],
  })
})

test('a bug is not explained to the client', () => {
  expect(toHttpError(new StatementError(new TypeError('x'), 'A;'))).toBeUndefined()
})
