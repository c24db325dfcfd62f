import { ClientError, KafkaError, TransientError } from '@ottla/client'
import { expect, test } from 'vitest'
import { StateFailure } from '../../disk/state-failure.ts'
import { isRecoverable } from './recoverable.ts'

const REPEATABLE = [
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'REBALANCE_IN_PROGRESS',
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'UNKNOWN_PRODUCER_ID',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'INVALID_TXN_STATE',
  'TRANSACTION_ABORTABLE',
  'NOT_ENOUGH_REPLICAS',
] as const

test.each<[Error, boolean]>([
  ...REPEATABLE.map((name): [Error, boolean] => [new KafkaError(name), true]),
  [new KafkaError('TOPIC_AUTHORIZATION_FAILED'), false],
  [new TransientError('no registry'), true],
  [new ClientError('fenced', 'fenced'), true],
  [new ClientError('record-too-large', 'too large', { cause: new TransientError('') }), false],
  [StateFailure.corrupt('/a', 'damaged'), true],
  [StateFailure.from(new Error('disk full')), false],
])('a rollback helps after %s: %s', (cause, expected) => {
  expect(isRecoverable(cause)).toBe(expected)
  for (const kind of ['transaction-aborted', 'partly-sent'] as const)
    expect(isRecoverable(new ClientError(kind, '', { cause }))).toBe(expected)
})
