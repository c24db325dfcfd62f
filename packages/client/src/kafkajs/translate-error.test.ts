import { NetworkError } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { SecurityConfigError } from '@ottla/security'
import { expect, it } from 'vitest'
import { ConnectionError } from '../connection/connection-error.ts'
import { ClientError } from '../errors.ts'
import { kafkaJSErrorOf } from './translate-error.ts'

it("converts errors to KafkaJS's classes, names and codes", () => {
  const notLeader = new KafkaError('NOT_LEADER_OR_FOLLOWER')
  const rejected = new NetworkError('refused', { operation: 'connect', host: 'h', port: 1, cause: new Error('no') })
  expect(kafkaJSErrorOf(notLeader)).toMatchObject({
    name: 'KafkaJSProtocolError',
    type: 'NOT_LEADER_FOR_PARTITION',
    code: 6,
    retriable: true,
    cause: undefined,
  })
  expect(kafkaJSErrorOf(new ConnectionError('unreachable', 'no way', { cause: rejected }))).toMatchObject({
    name: 'KafkaJSConnectionError',
    broker: 'h:1',
    retriable: true,
  })
  // The broker's error is more specific than the client error that wraps it.
  const fenced = new ClientError('fenced', 'taken over', { cause: new KafkaError('PRODUCER_FENCED') })
  expect(kafkaJSErrorOf(fenced)).toMatchObject({ type: 'INVALID_PRODUCER_EPOCH', retriable: false })
  expect(kafkaJSErrorOf(new ClientError('invalid-argument', 'no'))).toMatchObject({ name: 'KafkaJSNonRetriableError' })
  expect(kafkaJSErrorOf(new SecurityConfigError('no password'))).toMatchObject({ name: 'KafkaJSNonRetriableError' })
  const own = new TypeError('of the program')
  expect(kafkaJSErrorOf(own)).toBe(own)
})
